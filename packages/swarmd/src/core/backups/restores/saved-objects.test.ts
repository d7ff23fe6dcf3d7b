import { getCodec } from "@swarmkit/proto";
import { directoryRecords, homeRecords } from "@swarmkit/spec/directories";
import { imageRecords, tagRecords } from "@swarmkit/spec/images";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aService } from "../../../testing/builders.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { listClaims, putClaim } from "../../records/claims.ts";
import { listRecords, putRecord } from "../../records/records.ts";
import { listObjects, rebindSpec, recreateObject, recreateRecords } from "./saved-objects.ts";

const aConfig = (id, text) =>
  getCodec("Config").create({
    id,
    spec: { annotations: { name: "settings" }, data: new TextEncoder().encode(text) },
  });

const put = (tx, kind, key, fields) =>
  putRecord(tx, kind, key, { ...kind.read(getCodec("Resource").create({})), ...fields });

function saveWithConfig(text) {
  const configs = ["saved", "lost"].map((configId) => ({ configId }));
  const state = new ControlCaller().add("config", aConfig("saved", text)).store.view();
  return { service: aService({ spec: { task: { container: { configs } } } }), state };
}

test.each([
  [undefined, "id-1", /^settings$/],
  ["old", "present", /^settings$/],
  ["new", "id-1", /^settings-[\da-f]{12}$/],
])("a service gets its saved config back if the present one has %s data", (text, id, name) => {
  const api = new ControlCaller();
  if (text !== undefined) api.add("config", aConfig("present", text));
  const saved = saveWithConfig("old");
  const objects = listObjects(saved);
  expect(objects).toHaveLength(1);
  const recreate = () => api.write((tx) => recreateObject(objects[0], tx, api.context)).value;
  expect(recreate()).toEqual(text === "new" ? [expect.stringContaining("other data now")] : []);
  expect(recreate()).toEqual([]);
  const view = api.store.view();
  const [reference] = rebindSpec(view, saved).task.container.configs;
  expect(reference).toMatchObject({ configId: id, configName: expect.stringMatching(name) });
  expect(new TextDecoder().decode(view.get("config", id).spec.data)).toBe("old");
});

test("a saved config that is not valid is refused by its name", () => {
  const api = new ControlCaller();
  const [object] = listObjects(saveWithConfig(""));
  const outcome = api.write((tx) => recreateObject(object, tx, api.context));
  expect(outcome.message).toContain("cannot recreate config settings: ");
});

test("a service gets back its own records, unless newer ones exist", () => {
  const [before, now] = [new ControlCaller(), new ControlCaller()];
  before.change((tx) => {
    for (const stack of ["shop", "blog"]) put(tx, homeRecords, stack, { hostname: "old" });
    for (const key of ["web.1", "web.2", "db.1"])
      put(tx, directoryRecords, key, { service: key.split(".")[0], hostname: "old" });
  });
  const annotations = { name: "web", labels: { [stackLabel]: "shop" } };
  now.change((tx) => {
    put(tx, directoryRecords, "web.2", { hostname: "new" });
    recreateRecords(tx, {
      service: aService({ spec: { annotations } }),
      state: before.store.view(),
    });
  });
  const list = (kind) =>
    [...listRecords(now.store.view(), kind)].map(([key, it]) => `${key} ${it.hostname}`).sort();
  expect(list(homeRecords)).toEqual(["shop old"]);
  expect(list(directoryRecords)).toEqual(["web.1 old", "web.2 new"]);
});

test("a service gets back the records of its own pushed image", () => {
  const [before, now] = [new ControlCaller(), new ControlCaller()];
  const [own, other] = ["a", "b"].map((digit) => `sha256:${digit.repeat(64)}`);
  before.change((tx) => {
    for (const [name, digest] of Object.entries({ own, other })) {
      put(tx, imageRecords, digest, { name });
      put(tx, tagRecords, name, { name, digest });
    }
  });
  const container = { image: `swarm.localhost/web:1@${own}` };
  const service = aService({ spec: { task: { container } } });
  now.change((tx) => recreateRecords(tx, { service, state: before.store.view() }));
  for (const kind of [imageRecords, tagRecords])
    expect([...listRecords(now.store.view(), kind).values()]).toMatchObject([{ name: "own" }]);
});

test("a config that was lent to several stacks is lent again only to the restored one", () => {
  const [before, now] = [
    new ControlCaller().add("config", aConfig("saved", "old")),
    new ControlCaller(),
  ];
  before.change((tx) => {
    for (const stack of ["shop", "blog"])
      putClaim(tx, { kind: "config", name: "settings", stack, objectId: "saved", isLent: true });
  });
  const annotations = { name: "web", labels: { [stackLabel]: "shop" } };
  const task = { container: { configs: [{ configId: "saved" }] } };
  const [object] = listObjects({
    service: aService({ spec: { annotations, task } }),
    state: before.store.view(),
  });
  now.write((tx) => recreateObject(object, tx, now.context));
  expect(listClaims(now.store.view(), "config")).toMatchObject([
    { stack: "shop", objectId: "id-1", isLent: true },
  ]);
});

test("networks in the deprecated field of a spec are found again by their names", () => {
  const [state, view] = ["saved", "present"].map((id) => {
    const network = getCodec("Network").create({ id, spec: { annotations: { name: "back" } } });
    return new ControlCaller().add("network", network).store.view();
  });
  const service = aService({ spec: { networks: [{ target: "saved" }, { target: "lost" }] } });
  expect(rebindSpec(view, { service, state }).networks).toMatchObject([
    { target: "present" },
    { target: "lost" },
  ]);
});
