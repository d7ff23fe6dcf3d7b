import { expect, test } from "vitest";
import { writeJson } from "../template/index.ts";
import { parseJson, readServiceSpec } from "./index.ts";
import { readPluginSpec } from "./plugin-spec.ts";

test("a plugin spec is stored in Docker's encoding", () => {
  const privileges = [{ name: "p", description: "d", value: ["v"] }];
  const plugin = { name: "n", remote: "r", privileges, disabled: true, env: ["e"] };
  const json = parseJson(
    JSON.stringify({ TaskTemplate: { Runtime: "plugin", PluginSpec: plugin } }),
  );
  const spec = json.ok ? readServiceSpec(json.value, { apiVersion: 51 }) : json;
  const privilege = [10, 1, 112, 18, 1, 100, 26, 1, 118];
  const value = Uint8Array.of(10, 1, 110, 18, 1, 114, 26, 9, ...privilege, 32, 1, 42, 1, 101);
  expect(spec).toMatchObject({ value: { task: { generic: { payload: { value } } } } });
  expect(JSON.parse(writeJson(readPluginSpec(value)))).toEqual(plugin);
});

test("a truncated plugin spec is shown as empty", () => {
  expect(writeJson(readPluginSpec(Uint8Array.of(10, 5, 110)))).toBe("{}");
});
