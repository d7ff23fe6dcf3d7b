import { newRestore } from "@swarmkit/spec/backups";
import { reportedLabels } from "@swarmkit/spec/labels";
import { leaderFeatures } from "@swarmkit/spec/policies";
import { blankMarker, copyKey, copyRecords } from "@swarmkit/spec/records";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../../testing/builders.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { StatefulWorld, toPolicyLabels } from "../../../testing/stateful-world.ts";
import { withSidecar } from "../../../testing/with-sidecar.ts";
import { putRecord } from "../../records/records.ts";
import { describeReplacement } from "./restore-notes.ts";
import { describeLease, planRestore } from "./restore-plan.ts";

const volume = (source: string) => ({ type: "VOLUME", source, target: `/${source}` });
const bind = (source: string, readonly = false) => ({
  type: "BIND",
  source,
  target: source,
  readonly,
});
const archives = (...sources: string[]) => ({
  method: "live",
  files: sources.map((source) => ({ slot: 1, source, path: `/${source}.tar` })),
});

/** The only node supports backups of volumes, but not of bind mounts. */
function aRequest(mounts: readonly object[], restore: object = {}, replicas = 1) {
  const engine = { labels: { [reportedLabels.features]: leaderFeatures.join() } };
  const annotations = { name: "db", labels: toPolicyLabels({ "backup-method": "live" }) };
  const service = aService({
    spec: { annotations, replicated: { replicas }, task: { container: { mounts } } },
  });
  const api = new ControlCaller()
    .add("node", aNode({ description: { engine } }))
    .add("service", service)
    .add(
      "task",
      ...Array.from({ length: replicas }, (_, at) =>
        aTask({ id: `t${at}`, slot: at + 1, spec: service.spec.task }),
      ),
    );
  return { view: api.store.view(), service, restore: { ...newRestore, ...restore } };
}

test("a directory is not restored on a node that supports only volumes", () => {
  const plan = planRestore(aRequest([bind("/srv/db")]), archives("/srv/db"));
  expect(plan.message).toContain("node node-1 cannot restore bind mounts");
});

test.each([
  ["/srv/db.sqlite", "/srv/db.sqlite was skipped, so the copy reads the live one"],
  ["logs", "volume logs was skipped: the service does not write to it"],
])("a copy that has no volume for %s says so", (source, note) => {
  const mounts = [volume("drill_data"), bind("/srv/db.sqlite", true)];
  const plan = planRestore(aRequest(mounts, { volumePrefix: "drill_" }), archives("data", source));
  expect(plan.value.notes).toEqual([expect.stringContaining(note)]);
});

test("a restore with more volumes than its record can hold is refused", () => {
  const mounts = Array.from({ length: 76 }, (_, at) => volume(`data-${at}-{{.Task.Slot}}`));
  const files = Array.from({ length: 20 }, (_, at) => ({ slot: at + 1, path: "/dump" }));
  const dump = { method: "command", files };
  expect(planRestore(aRequest(mounts, { command: "load" }, files.length), dump).message).toContain(
    "a restore can replace 1500 volumes, and the service has 1520",
  );
});

test.each([
  ["postgres", "mariadb", true],
  ["mysql", "postgres", true],
  ["mysql", "mariadb", false],
])("whether a dump of %s is refused for the method %s is %s", (saved, own, isRefused) => {
  const request = aRequest([volume("data")]);
  const labels = toPolicyLabels({ "backup-method": own, "protect-data": "true" });
  const spec = { ...request.service.spec, annotations: { name: "db", labels } };
  const backup = { method: "command", files: [{ slot: 1, path: `/db.1.${saved}.sql` }] };
  const { message = "" } = planRestore(
    { ...request, service: { ...request.service, spec } },
    backup,
  );
  expect(message.includes(`the backup is a dump of ${saved}`)).toBe(isRefused);
});

test("an archive goes to no renamed mount if two containers have data at its path", () => {
  const request = aRequest(
    ["new_db", "new_cache"].map((it) => ({ ...volume(it), target: "/data" })),
    { isForced: true },
  );
  const service = withSidecar(request.service, ["new_cache"]);
  const files = archives("old_cache", "old_db").files.map((it) => ({ ...it, target: "/data" }));
  expect(planRestore({ ...request, service }, { method: "live", files }).message).toContain(
    "the backup has volume old_cache, old_db, which the service does not write to",
  );
});

test("the restore of a service that has been removed waits for no lease", () => {
  const { view, restore } = aRequest([volume("data")], { serviceId: "removed" });
  expect(describeLease(view, restore)).toBeUndefined();
});

test("a restore does not replace the volume of the same name that a job has on another node", () => {
  const world = new StatefulWorld(2);
  world.deploy(1, { task: { container: { mounts: [volume("data")] } } });
  const { harness } = world;
  const nodeId = world.tasks()[0].nodeId === "node-1" ? "node-2" : "node-1";
  const marker = {
    ...blankMarker,
    state: "current",
    dataId: "other",
    serviceId: "job",
    usedBy: "report",
  };
  const copy = {
    ...marker,
    name: "data",
    nodeId,
    hostname: nodeId,
    presence: "reported",
    basedOn: "",
  };
  harness.create(
    "service",
    aService({ id: "job", spec: { annotations: { name: "report" }, replicatedJob: {} } }),
  );
  harness.change((tx) => putRecord(tx, copyRecords, copyKey(copy), copy));
  const request = {
    view: harness.view,
    service: harness.get("service", "service-1"),
    restore: { ...newRestore, nodeId },
  };
  expect(planRestore(request, archives("data")).message).toBe(
    `node ${nodeId} has the data of report in volume data`,
  );
});

test("the notes say where the previous data stays, even if the target has left the swarm", () => {
  const world = new StatefulWorld(1);
  world.deploy(1, { task: { container: { mounts: [volume("data")] } } });
  const { view } = world.harness;
  const host = { slot: 1, nodeId: "removed", hostname: "removed" };
  const steps = [{ ...host, kind: "volume", name: "data", site: "removed", users: [host] }];
  const request = {
    view,
    service: view.get("service", "service-1"),
    restore: { ...newRestore, steps },
  };
  expect(describeReplacement(request)).toEqual([
    "the previous data of volume data stays on node-1",
    "to put that data back, run 'swarmctl volume revert data --node node-1'",
  ]);
});
