import { getCodec } from "@swarmkit/proto";
import { newRestore, restoreRecords } from "@swarmkit/spec/backups";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aCluster, aService, aTask } from "../../../testing/builders.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { findRecord, putRecord } from "../../records/records.ts";
import { putKit } from "../repository.ts";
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

/** Recreates `web`, whose volume is lost. `data` is its backup. */
function recreateLost({
  force = false,
  tasks = [],
  mode = {},
  data = undefined,
  acceptedRisks = [],
}) {
  const api = new ControlCaller().add("cluster", aCluster());
  api.change((tx) => putKit(tx, { RESTIC_REPOSITORY: "/backups" }, 1));
  const container = { image: "web", mounts: [{ type: "VOLUME", source: "data", target: "/data" }] };
  const member = {
    service: aService({ spec: { ...mode, task: { container } } }),
    data,
    state: new ControlCaller().add("task", ...tasks).store.view(),
    source: { timeMs: api.context.now },
    context: api.context,
  };
  const request = getCodec("RecreateServicesRequest").create({ name: "web", force, acceptedRisks });
  const { value } = api.write((tx) => new Recreation(request, tx).run([member]));
  const restore = findRecord(api.store.view(), restoreRecords, "web");
  return { ...value, restore, held: restore?.heldVolumes, required: restore?.lostVolumes };
}

test.each([
  [false, { held: ["data"], restoring: ["web"] }],
  [true, { held: undefined, warnings: [expect.stringContaining("web starts empty: volume data")] }],
])("a service starts without its lost volume only by force (%s)", (force, expected) => {
  expect(recreateLost({ force })).toMatchObject({ created: ["web"], ...expected });
});

test("the restore of a recreated service knows the accepted risks", () => {
  const data = getCodec("BackupEntry").create({ id: "first", service: "web" });
  const acceptedRisks = ["replace:web:/data"];
  const mode = { replicated: { replicas: 1 } };
  expect(recreateLost({ acceptedRisks, data, mode }).restore).toMatchObject({ acceptedRisks });
});

test("a global service, which cannot be restored, starts without its lost volume", () => {
  expect(recreateLost({ mode: { global: {} } })).toMatchObject({
    held: undefined,
    warnings: [expect.stringContaining("web starts empty: volume data")],
  });
});

test.each([
  [false, ["data"]],
  [true, []],
])("with force (%s), the restore of a recreated service must fill %j", (force, required) => {
  const data = getCodec("BackupEntry").create({ id: "first", service: "web" });
  expect(recreateLost({ force, data })).toMatchObject({ held: ["data"], required });
});

test.each([
  ["SHUTDOWN", "COMPLETE", []],
  ["SHUTDOWN", "FAILED", ["web"]],
  ["RUNNING", "COMPLETE", ["web"]],
])("a service whose task was %s and %s is recreated as %j", (desiredState, state, created) => {
  const task = aTask({ desiredState, status: { state } });
  expect(recreateLost({ tasks: [task] }).created).toEqual(created);
});

/** Repeats the restore of the stack `shop`, whose service exists and has an earlier restore. */
function repeat(fields, earlier, data) {
  const container = { mounts: [{ type: "VOLUME", source: "data", target: "/data" }] };
  const annotations = { name: "shop_db", labels: { [stackLabel]: "shop" } };
  const service = aService({ spec: { annotations, task: { container } } });
  const api = new ControlCaller().add("service", service);
  api.change((tx) => {
    putKit(tx, { RESTIC_REPOSITORY: "/backups" }, 1);
    putRecord(tx, restoreRecords, "shop_db", { ...newRestore, serviceId: service.id, ...earlier });
  });
  const member = { service, state: api.store.view(), context: api.context, data };
  const request = getCodec("RecreateServicesRequest").create({ name: "shop", ...fields });
  const outcome = api.write((tx) => new Recreation(request, tx).run([member]));
  return { ...outcome, restore: findRecord(api.store.view(), restoreRecords, "shop_db") };
}

const latest = getCodec("BackupEntry").create({ id: "latest", service: "shop_db", timeMs: 1000 });

test.each([
  [{ copyName: "drill" }, "done", "--as needs one service that has a backup"],
  [{ keepsData: true }, "replacing", "a restore is already replacing the data of shop_db"],
  [{ keepsData: true }, "loading", "run 'swarmctl backup restore shop --stack --cancel'"],
  [
    { keepsData: true, name: "shop_db" },
    "loading",
    "run 'swarmctl backup restore shop_db --cancel'",
  ],
  [{ backupId: "latest" }, "loading", "service shop_db is already being restored"],
])("the refusal of %o after a restore that is %s is: %s", (fields, phase, message) => {
  expect(repeat(fields, { phase }, latest)).toMatchObject({
    message: expect.stringContaining(message),
    restore: { phase, backupId: "" },
  });
});

test("a restore that failed before it had found its backup is repeated with the same one", () => {
  const failed = { phase: "failed", isIncomplete: true, backupId: "first" };
  expect(repeat({}, failed, latest)).toMatchObject({
    value: { notes: ["shop_db: restoring backup first again"] },
    restore: { phase: "waiting", backupId: "first" },
  });
});

test("a service that has no backup at the chosen time keeps its data", () => {
  expect(repeat({ untilMs: 1 }, { phase: "done", backupId: "first" }, undefined)).toMatchObject({
    value: { restoring: [], notes: ["shop_db: exists, and keeps its spec and data"] },
  });
});
