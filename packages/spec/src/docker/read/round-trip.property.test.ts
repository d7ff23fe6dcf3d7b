// Whatever is stored, a client that posts what it was shown changes nothing.
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, MessageTypes, Mount, ServiceSpec } from "@swarmkit/proto/types";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { messageArbitrary } from "../../../../../test/lib/specs/random-message.ts";
import type { Parsed } from "../../template/parsed.ts";
import type { TemplateFields } from "../../template/template-values.ts";
import { writeJson } from "../../template/write-json.ts";
import { toNodeSpec } from "../node.ts";
import { toConfigSpec, toSecretSpec } from "../secret-and-config.ts";
import { toServiceSpec } from "../service-spec.ts";
import { toSwarmSpec } from "../swarm.ts";
import { isJsonList, isJsonObject, type JsonObject, type JsonValue } from "./json-value.ts";
import { readNodeSpec } from "./node-spec.ts";
import { parseJson } from "./parse-json.ts";
import type { SpecRequest } from "./read-spec.ts";
import { readConfigSpec, readSecretSpec } from "./secret-and-config-spec.ts";
import { readServiceSpec } from "./service-spec.ts";
import { readSwarmSpec } from "./swarm-spec.ts";

const options = { seed: 19, numRuns: 100 };
const apiVersions = fc.constantFrom(24, 30, 39, 40, 41, 43, 44, 45, 46, 51, 52);

function toJson(fields: TemplateFields): JsonValue {
  const result = parseJson(writeJson(fields));
  if (!result.ok) throw new Error(result.message);
  return result.value;
}

/** As other clients write it: fields in another order, and of another case. */
function reorder(json: JsonValue): JsonValue {
  if (isJsonList(json)) return json.map(reorder);
  if (!isJsonObject(json)) return json;
  const entries = Object.entries(json).map(([key, value]) => [key, reorder(value)] as const);
  return Object.fromEntries(entries.reverse());
}

async function checkUnchanged<Name extends keyof MessageTypes>(
  name: Name,
  write: (spec: MessageTypes[Name]) => TemplateFields,
  read: (
    json: JsonValue,
    request: SpecRequest<MessageTypes[Name]>,
  ) => Parsed<DeepPartial<MessageTypes[Name]>>,
): Promise<void> {
  const codec = getCodec(name);
  const specs = messageArbitrary(name, { depthMax: 6, exact: true });
  await fc.assert(
    fc.property(specs, apiVersions, (parts, apiVersion) => {
      const stored = codec.create(parts as DeepPartial<MessageTypes[Name]>);
      const result = read(reorder(toJson(write(stored))), { apiVersion, stored });
      // Not only an equal one.
      expect(result.ok && result.value).toBe(stored);
    }),
    options,
  );
}

describe("posting the inspected JSON back changes nothing in", () => {
  test("a service", () => checkUnchanged("ServiceSpec", toServiceSpec, readServiceSpec));
  test("a node", () => checkUnchanged("NodeSpec", toNodeSpec, readNodeSpec));
  test("a secret", () => checkUnchanged("SecretSpec", toSecretSpec, readSecretSpec));
  test("a config", () => checkUnchanged("ConfigSpec", toConfigSpec, readConfigSpec));
  test("a swarm", () => checkUnchanged("ClusterSpec", toSwarmSpec, readSwarmSpec));
});

const services = messageArbitrary("ServiceSpec", { depthMax: 6, exact: true }).map((parts) =>
  getCodec("ServiceSpec").create(parts as DeepPartial<ServiceSpec>),
);

/** The spec after an update by a client that sets one field of the task or its container. */
function update(stored: ServiceSpec, path: readonly string[], value: JsonValue): unknown {
  const json = setAt(toJson(toServiceSpec(stored)), path, value);
  const result = readServiceSpec(json, { apiVersion: 51, stored });
  return result.ok ? getCodec("ServiceSpec").create(result.value) : result.message;
}

function setAt(
  json: JsonValue,
  [name = "", ...rest]: readonly string[],
  value: JsonValue,
): JsonValue {
  const fields = json as JsonObject;
  return { ...fields, [name]: rest.length === 0 ? value : setAt(fields[name] ?? {}, rest, value) };
}

test("changing one field of a service changes no other", async () => {
  await fc.assert(
    fc.property(services, fc.stringMatching(/^[a-z]{9}$/), (stored, word) => {
      const { task } = stored;
      fc.pre(task.container !== undefined);
      const { container } = task;
      expect(update(stored, ["Labels"], { [word]: "1" })).toEqual({
        ...stored,
        annotations: { ...stored.annotations, labels: { [word]: "1" } },
      });
      expect(update(stored, ["TaskTemplate", "ContainerSpec", "Hostname"], word)).toEqual({
        ...stored,
        task: { ...task, container: { ...container, hostname: word } },
      });
      const mount = { target: word, type: "VOLUME" };
      const withMount = update(
        stored,
        ["TaskTemplate", "ContainerSpec", "Mounts"],
        [{ Target: word, Type: "volume" }, ...shownMounts(stored)],
      );
      const mounts = [getCodec("Mount").create(mount as DeepPartial<Mount>), ...container.mounts];
      expect(withMount).toEqual({
        ...stored,
        task: { ...task, container: { ...container, mounts } },
      });
    }),
    options,
  );
});

function shownMounts(stored: ServiceSpec): readonly JsonValue[] {
  const { TaskTemplate: task } = toJson(toServiceSpec(stored)) as JsonObject;
  const { ContainerSpec: container } = task as JsonObject;
  return ((container as JsonObject)["Mounts"] ?? []) as readonly JsonValue[];
}

test("a parsed spec round-trips through its own JSON", async () => {
  const read = (spec: ServiceSpec): Parsed<DeepPartial<ServiceSpec>> =>
    readServiceSpec(toJson(toServiceSpec(spec)), { apiVersion: 52 });
  const codec = getCodec("ServiceSpec");
  let readable = 0;
  await fc.assert(
    fc.property(
      messageArbitrary("ServiceSpec", { depthMax: 6, exact: true, named: true }),
      (parts) => {
        const first = read(codec.create(parts as DeepPartial<ServiceSpec>));
        // Docker refuses many combinations.
        if (!first.ok) return;
        readable += 1;
        const spec = codec.create(first.value);
        const second = read(spec);
        expect(second.ok && codec.create(second.value)).toEqual(spec);
      },
    ),
    { seed: 19, numRuns: 500 },
  );
  expect(readable).toBeGreaterThan(50);
});
