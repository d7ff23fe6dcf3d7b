import { newRestore } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { aService, aTask } from "../../../testing/builders.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { StatefulWorld, toPolicyLabels } from "../../../testing/stateful-world.ts";
import { withSidecar } from "../../../testing/with-sidecar.ts";
import { adviseOnLoader, matchDump, selectLoaded } from "./restore-dumps.ts";

const names = ["data", "logs"];

test.each([
  [[], [], { message: "the restore command has not changed any volume" }],
  [["data"], [], { value: [{ name: "data" }] }],
  [names, [], { message: expect.stringContaining("add --volume for each one") }],
  [["logs"], ["logs"], { value: [{ name: "logs" }] }],
])(
  "what a load replaces if it has changed %j, and %j is chosen",
  (changed, chosenVolumes, outcome) => {
    const world = new StatefulWorld(1);
    const mounts = names.map((source) => ({ type: "VOLUME", source, target: `/${source}` }));
    world.deploy(1, { task: { container: { mounts } } });
    const service = world.harness.get("service", "service-1");
    const request = {
      view: world.harness.view,
      service,
      restore: { ...newRestore, chosenVolumes },
    };
    const staged = names.map((name) => ({
      name,
      source: name,
      isEmptied: true,
      isUnfilled: !changed.includes(name),
    }));
    expect(selectLoaded(request, { slot: 1, nodeId: "node-1", fills: [] }, staged)).toMatchObject(
      outcome,
    );
  },
);

const dump = { slot: 1, path: "/db.1.dump" };
const paths = ["/srv/data", "/srv/logs"];

function aRequest(sources: readonly string[], restore: object, ofSidecar?: readonly string[]) {
  const mounts = sources.map((source, at) => ({
    type: source.startsWith("/") ? "BIND" : "VOLUME",
    source,
    target: `/${at}`,
  }));
  const annotations = { name: "db", labels: toPolicyLabels({ "backup-command": "dump" }) };
  const plain = aService({ spec: { annotations, task: { container: { mounts } } } });
  const service = ofSidecar ? withSidecar(plain, ofSidecar) : plain;
  const view = new ControlCaller().add("service", service).store.view();
  return { view, service, restore: { ...newRestore, ...restore } };
}

test.each([
  [["logs"], ["data"], undefined],
  [["logs"], ["logs"], "only a sidecar writes to volume logs"],
  [names, [], "only a sidecar writes to volume data"],
])(
  "if a sidecar has %j and %j is chosen, the refusal of a dump is: %s",
  (ofSidecar, chosenVolumes, message) => {
    const outcome = matchDump(aRequest(names, { chosenVolumes }, ofSidecar), dump, []);
    expect(outcome.message).toEqual(message && expect.stringContaining(message));
  },
);

test.each([
  [[], paths],
  [["/srv/logs"], ["/srv/logs"]],
])("if %j is chosen, a dump is loaded into the directories %j", (chosenVolumes, loaded) => {
  const { value } = matchDump(aRequest(paths, { chosenVolumes }), dump, []);
  expect(value.map(({ name }) => name)).toEqual(loaded);
});

test.each([
  [false, { message: expect.stringContaining("add --volume for each one") }],
  [true, { value: paths.map((name) => ({ name })) }],
])("a load replaces several directories unasked only in a recovery (%s)", (isRecovery, outcome) => {
  const staged = paths.map((name) => ({ name, source: name, isEmptied: true, isUnfilled: false }));
  const request = aRequest(paths, { isRecovery });
  expect(selectLoaded(request, { slot: 1, nodeId: "node-1", fills: [] }, staged)).toMatchObject(
    outcome,
  );
});

test("only the loader of a pod gets advice on pre_start steps", () => {
  const { task } = withSidecar(aService(), []).spec;
  expect(adviseOnLoader(aTask({ spec: task }))).toContain("pre_start steps run without");
  expect(adviseOnLoader(aTask())).toBe("");
});
