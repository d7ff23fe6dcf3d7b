import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { CreateBody } from "./create-body.ts";
import { createFields } from "./create-fields.ts";
import {
  expectsClientHost,
  hostPorts,
  sharedContainers,
  volumeNames,
} from "./host-dependencies.ts";
import { readFields } from "./read-fields.ts";

function read(body: object | string) {
  const outcome = readFields<CreateBody>(
    typeof body === "string" ? body : JSON.stringify(body),
    createFields,
  );
  if (!outcome.ok) throw new Error(outcome.message);
  return outcome.value;
}

test("names match in any case, null is omitted, and a command may be one string", () => {
  const { body } = read({ image: "a", CMD: "ls", User: null, hostconfig: { PRIVILEGED: true } });
  expect(body).toEqual({ Image: "a", Cmd: ["ls"], HostConfig: { Privileged: true } });
});

test("only fields that configure something count as used", () => {
  const HostConfig = { Privileged: false, MemorySwappiness: -1, Mounts: [{ Target: "/a" }] };
  const { used } = read({ Image: "a", AttachStdout: true, Env: [], HostConfig });
  expect(used).toEqual(["Image", "HostConfig.Mounts.Target"]);
});

test("an unknown field is reported by its path", () => {
  const { warnings } = read({ name: "db", Unset: "", HostConfig: { Priviledged: true } });
  expect(warnings).toEqual([
    "HostConfig.Priviledged is not a field of the Docker API, and was ignored",
  ]);
});

test("the field that needs the newest engine is found at any depth", () => {
  const Mounts = [{ VolumeOptions: { Subpath: "a" } }];
  const { newest } = read({ Healthcheck: { StartInterval: 1 }, HostConfig: { Mounts } });
  expect(newest).toEqual({ path: "HostConfig.Mounts.VolumeOptions.Subpath", since: 45 });
});

test("64-bit integers reach the engine unchanged", () => {
  const text =
    '{"HostConfig":{"PidsLimit":9223372036854775807,"Ulimits":[{"Soft":9223372036854775807}]}}';
  expect(JSON.stringify(read(text).body)).toBe(text);
});

test.each([
  ["{", "invalid JSON: expected an object"],
  ["[]", "invalid JSON: expected an object"],
  ['{"Env":{"A":"1"}}', "invalid JSON: Env must be a list of strings"],
  ['{"Tty":"yes"}', "invalid JSON: Tty must be true or false"],
  ['{"HostConfig":{"Memory":"1g"}}', "invalid JSON: HostConfig.Memory must be a number"],
  ['{"HostConfig":{"Mounts":[1]}}', "each item of HostConfig.Mounts must be an object"],
  [
    '{"HostConfig":{"CpuPercent":5}}',
    "HostConfig.CpuPercent is not supported: it requires Windows",
  ],
])("%s is rejected", (text, message) => {
  expect(() => read(text)).toThrow(message);
});

test("any JSON value in a field is either rejected or safe for placement to read", async () => {
  const names = Object.keys(createFields["HostConfig"]?.fields ?? {});
  const host = fc.dictionary(fc.constantFrom(...names, "__proto__"), fc.jsonValue(), {
    maxKeys: 2,
  });
  const property = fc.property(host, (HostConfig) => {
    const outcome = readFields<CreateBody>(JSON.stringify({ HostConfig }), createFields);
    if (!outcome.ok) return outcome.code === "invalid-argument";
    const readers = [expectsClientHost, hostPorts, sharedContainers, volumeNames];
    return readers.every((reader) => reader(outcome.value.body.HostConfig ?? {}) !== undefined);
  });
  await fc.assert(property, { numRuns: 2000 });
});
