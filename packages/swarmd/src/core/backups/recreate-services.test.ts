import { getCodec } from "@swarmkit/proto";
import { restoreRecords } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { aCluster, aService, aTask } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { findRecord } from "../records/records.ts";
import { Recreation } from "./recreate-services.ts";

const withPassword = (password: string) =>
  getCodec("Service").create({
    id: "db",
    meta: { version: { index: 0 } },
    spec: {
      annotations: { name: "db" },
      task: { container: { env: [`POSTGRES_PASSWORD=${password}`] } },
    },
  });

test.each([
  ["/db.1.data.tar", "hunter2", true],
  ["/db.1.dump", "hunter2", true],
  ["/db.1.data.tar", "hunter1", false],
  ["/db.1.postgres.sql", "hunter2", false],
])("restoring %s, saved with hunter1, under %s warns: %s", (path, password, warns) => {
  const api = new ControlCaller();
  const data = getCodec("BackupEntry").create({ id: "first", files: [{ path }] });
  const member = { service: withPassword("hunter1"), state: api.store.view(), data };
  const request = getCodec("RecreateServicesRequest").create({ name: "db", backupId: "first" });
  api.change((tx) => {
    tx.create("service", withPassword(password));
    const { warnings } = new Recreation(request, tx).run([member]).value;
    expect(warnings).toEqual(warns ? [expect.stringContaining("POSTGRES_PASSWORD of db")] : []);
    expect(warnings.join()).not.toContain("hunter");
  });
});

/** Recreates `web`, whose volume is lost and has no backup. */
function recreateUnsaved(force, ...tasks) {
  const api = new ControlCaller().add("cluster", aCluster());
  const container = { image: "web", mounts: [{ type: "VOLUME", source: "data", target: "/data" }] };
  const member = {
    service: aService({ spec: { task: { container } } }),
    state: new ControlCaller().add("task", ...tasks).store.view(),
    source: { timeMs: api.context.now },
    context: api.context,
  };
  const request = getCodec("RecreateServicesRequest").create({ name: "web", force });
  const { value } = api.write((tx) => new Recreation(request, tx).run([member]));
  return { ...value, held: findRecord(api.store.view(), restoreRecords, "web")?.heldVolumes };
}

test.each([
  [false, { held: ["data"], restoring: ["web"] }],
  [true, { held: undefined, warnings: [expect.stringContaining("web starts empty: volume data")] }],
])("a service starts without its lost volume only by force (%s)", (force, expected) => {
  expect(recreateUnsaved(force)).toMatchObject({ created: ["web"], ...expected });
});

test.each([
  ["SHUTDOWN", "COMPLETE", []],
  ["SHUTDOWN", "FAILED", ["web"]],
  ["RUNNING", "COMPLETE", ["web"]],
])("a service whose task was %s and %s is recreated as %j", (desiredState, state, created) => {
  const task = aTask({ desiredState, status: { state } });
  expect(recreateUnsaved(false, task).created).toEqual(created);
});
