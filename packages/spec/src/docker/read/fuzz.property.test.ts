// Whatever a client sends is read or refused, and what was read can be stored.
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, MessageTypes } from "@swarmkit/proto/types";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { messageArbitrary } from "../../../../../test/lib/specs/random-message.ts";
import type { Parsed } from "../../template/parsed.ts";
import type { TemplateFields } from "../../template/template-values.ts";
import { writeJson } from "../../template/write-json.ts";
import { toNodeSpec } from "../node.ts";
import { toConfigSpec, toSecretSpec } from "../secret-and-config.ts";
import { toServiceSpec } from "../service-spec.ts";
import { toSwarmSpec } from "../swarm.ts";
import type { JsonValue } from "./json-value.ts";
import { readNetworkSpec } from "./network-spec.ts";
import { readNodeSpec } from "./node-spec.ts";
import { parseJson } from "./parse-json.ts";
import type { SpecRequest } from "./read-spec.ts";
import { readConfigSpec, readSecretSpec } from "./secret-and-config-spec.ts";
import { readServiceSpec } from "./service-spec.ts";
import { readSwarmSpec } from "./swarm-spec.ts";
import { readVolumeSpec } from "./volume-spec.ts";

const newest = { apiVersion: 52 };

test("the JSON parser agrees with JSON.parse", async () => {
  await fc.assert(
    fc.property(fc.json(), (text) => {
      const result = parseJson(text);
      expect(result.ok && toNumbers(result.value)).toEqual(JSON.parse(text));
    }),
    { seed: 1, numRuns: 500 },
  );
});

test("invalid JSON is rejected", async () => {
  const characters = [...'{}[]:,"\\ \n0123456789.-+eEunltrfasx\u0001é', "null", "true", '"a"'];
  const texts = fc.array(fc.constantFrom(...characters), { minLength: 1, maxLength: 9 });
  await fc.assert(
    fc.property(texts, (parts) => {
      const text = parts.join("");
      // Go does not mind brackets that close nothing.
      const isValid = [...text].some(
        (character, at) => "]}".includes(character) && isJson(text.slice(0, at)),
      );
      expect(parseJson(text).ok).toBe(isValid || isJson(text));
    }),
    { seed: 2, numRuns: 5000 },
  );
});

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function toNumbers(json: JsonValue): unknown {
  return JSON.parse(
    JSON.stringify(json, (_, value: unknown) =>
      typeof value === "bigint" ? Number(value) : value,
    ),
  );
}

type Name = keyof MessageTypes;
type Reader<Key extends Name> = (
  json: JsonValue,
  request: SpecRequest<MessageTypes[Key]>,
) => Parsed<DeepPartial<MessageTypes[Key]>>;

function checkStorable<Key extends Name>(name: Key, read: Reader<Key>, json: JsonValue): void {
  const result = read(json, newest);
  if (!result.ok) expect(result.message).not.toBe("");
  else getCodec(name).encode(getCodec(name).create(result.value));
}

/** Puts a value somewhere into another one; the choices say where. */
function damage(json: unknown, [choice, ...rest]: readonly number[], value: unknown): unknown {
  if (choice === undefined || typeof json !== "object" || json === null) return value;
  const keys = Object.keys(json);
  const key = keys[choice % Math.max(keys.length, 1)];
  if (key === undefined) return value;
  const inner = damage((json as Record<string, unknown>)[key], rest, value);
  if (Array.isArray(json)) return json.with(Number(key), inner);
  return { ...json, [key]: inner };
}

/** One value within a spec's JSON is another one, often of another type. */
function damaged<Key extends Name>(
  name: Key,
  write: (spec: MessageTypes[Key]) => TemplateFields,
): fc.Arbitrary<JsonValue> {
  const values = fc.oneof(
    fc.jsonValue({ maxDepth: 1 }),
    fc.constantFrom(-1, 2 ** 31, 2 ** 32, 1e19, 1e30, 0.5, "", "x", "a===", [null], {}),
  );
  const where = fc.array(fc.nat(50), { minLength: 1, maxLength: 6 });
  const specs = messageArbitrary(name, { depthMax: 5, exact: true, named: true });
  return fc.tuple(specs, where, values).map(([parts, choices, value]) => {
    const spec = getCodec(name).create(parts as DeepPartial<MessageTypes[Key]>);
    const json: unknown = JSON.parse(writeJson(write(spec)));
    const result = parseJson(JSON.stringify(damage(json, choices, value)));
    return result.ok ? result.value : null;
  });
}

test.each([
  ["a service", damaged("ServiceSpec", toServiceSpec)],
  ["a node", damaged("NodeSpec", toNodeSpec)],
  ["a secret", damaged("SecretSpec", toSecretSpec)],
  ["a config", damaged("ConfigSpec", toConfigSpec)],
  ["a swarm", damaged("ClusterSpec", toSwarmSpec)],
])("corrupt JSON of %s is parsed or rejected", async (_, arbitrary) => {
  await fc.assert(
    fc.property(arbitrary, (json) => {
      checkStorable("ServiceSpec", readServiceSpec, json);
      checkStorable("NodeSpec", readNodeSpec, json);
      checkStorable("SecretSpec", readSecretSpec, json);
      checkStorable("ConfigSpec", readConfigSpec, json);
      checkStorable("NetworkSpec", readNetworkSpec, json);
      checkStorable("VolumeSpec", readVolumeSpec, json);
      checkStorable("ClusterSpec", readSwarmSpec, json);
    }),
    { seed: 3, numRuns: 150 },
  );
});
