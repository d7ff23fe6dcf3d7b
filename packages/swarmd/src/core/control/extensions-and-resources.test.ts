import type { DeepPartial, Resource } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { refuse } from "../lib/outcome.ts";

const payload = { typeUrl: "example.com/Car", value: Uint8Array.of(1) };

function invalid(message: string) {
  return refuse("invalid-argument", message);
}

/** A swarm with the kinds `car` (id-1) and `Ship` (id-2). */
function aGarage(): ControlCaller {
  const api = new ControlCaller();
  for (const name of ["car", "Ship"]) api.resultOf("CreateExtension", { annotations: { name } });
  return api;
}

function add(api: ControlCaller, name: string, init: DeepPartial<Resource> = {}): string {
  const { labels = {} } = init.annotations ?? {};
  const request = { kind: "car", payload, ...init, annotations: { name, labels } };
  return api.resultOf("CreateResource", request).resource?.id ?? "";
}

test("an extension needs a unique name that is not a built-in kind", () => {
  const api = new ControlCaller();
  const create = (name: string) => api.call("CreateExtension", { annotations: { name } });
  const request = { annotations: { name: "car", labels: { a: "b" } }, description: "Cars." };
  const { extension } = api.resultOf("CreateExtension", request);
  expect(extension).toMatchObject({ ...request, id: "id-1", meta: { version: { index: 1 } } });
  expect(api.resultOf("GetExtension", { extensionId: "id-1" }).extension).toEqual(extension);
  expect([api.call("CreateExtension", {}), create(""), create("CAR"), create("task")]).toEqual([
    invalid("extension name must be provided"),
    invalid("extension name must be provided"),
    refuse("already-exists", "extension CAR already exists"),
    refuse("already-exists", "extension task already exists"),
  ]);
});

test("an extension with resources cannot be removed, and the error lists ten of them", () => {
  const api = aGarage();
  const remove = () => api.call("RemoveExtension", { extensionId: "id-1" });
  const first = add(api, "r0", { kind: "CAR" });
  expect(remove()).toEqual(invalid("extension 'car' is in use by the following resource: r0"));
  const others = Array.from({ length: 11 }, (_, index) => add(api, `r${index + 1}`));
  const refused = remove();
  expect(refused.ok ? "" : refused.message.split(", ")).toHaveLength(10);
  for (const resourceId of [first, ...others]) api.resultOf("RemoveResource", { resourceId });
  expect(remove()).toEqual({ ok: true, value: {} });
  expect([remove(), api.call("RemoveExtension", {})]).toEqual([
    refuse("not-found", "extension id-1 not found"),
    invalid("extension ID must be provided"),
  ]);
});

test("a resource requires a name and a registered kind", () => {
  const api = aGarage();
  const create = (init: object) =>
    api.call("CreateResource", { annotations: { name: "a" }, kind: "car", ...init });
  expect([
    create({ annotations: undefined }),
    create({ annotations: {} }),
    create({ kind: "" }),
    create({ kind: "plane" }),
  ]).toEqual([
    invalid("Resource must have a name"),
    invalid("Resource must have a name"),
    invalid("Resource must belong to an Extension"),
    invalid("Kind plane is not registered"),
  ]);
  add(api, "a", { kind: "ship" });
  // Names are one for all kinds.
  expect(create({})).toEqual(refuse("already-exists", "A resource with name a already exists"));
});

test("a resource update changes only the given fields, and requires the latest version", () => {
  const api = aGarage();
  const resourceId = add(api, "a");
  const update = (index: number, init: object) =>
    api.call("UpdateResource", { resourceId, resourceVersion: { index }, ...init });
  const annotations = { name: "a", labels: { colour: "red" } };
  expect(update(3, { annotations })).toMatchObject({
    value: { resource: { annotations, payload } },
  });
  const next = { ...payload, value: Uint8Array.of(2) };
  expect(update(4, { payload: next })).toMatchObject({
    value: { resource: { annotations, payload: next } },
  });
  expect([
    update(4, { payload }),
    update(5, { annotations: { name: "b" } }),
    api.call("UpdateResource", { resourceId }),
    api.call("UpdateResource", { resourceId: "x", resourceVersion: { index: 1 } }),
    api.call("RemoveResource", { resourceId: "x" }),
  ]).toEqual([
    invalid("update out of sequence"),
    invalid("cannot change resource name"),
    invalid("must include ID and version"),
    refuse("not-found", "resource x not found"),
    refuse("not-found", "resource x not found"),
  ]);
});

test("resources are listed by name or ID, then filtered by label and kind", () => {
  const api = aGarage();
  add(api, "red-car", { annotations: { labels: { colour: "red" } } });
  add(api, "blue-car", { annotations: { labels: { colour: "blue" } } });
  add(api, "red-ship", { kind: "ship", annotations: { labels: { colour: "red" } } });
  const list = (filters: object) =>
    api.resultOf("ListResources", { filters }).resources.map(({ annotations }) => annotations.name);
  expect([
    list({}),
    list({ kind: "car" }),
    list({ names: ["RED-car"], namePrefixes: ["blue"] }),
    list({ namePrefixes: ["red"], labels: { colour: "red" }, kind: "ship" }),
    list({ idPrefixes: ["id-4"], labels: { colour: "" } }),
  ]).toEqual([
    ["red-car", "blue-car", "red-ship"],
    ["red-car", "blue-car"],
    ["red-car", "blue-car"],
    ["red-ship"],
    ["blue-car"],
  ]);
});
