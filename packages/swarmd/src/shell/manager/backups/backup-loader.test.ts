import { once } from "node:events";
import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { resolveDumpCommands } from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../../testing/builders.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { BackupLoader } from "./backup-loader.ts";

test("a load fails once its reader has stopped reading, but not while it is slow", async () => {
  const clock = new ManualClock();
  const abort = new AbortController();
  const { signal } = abort;
  const called = Promise.withResolvers();
  const callNode = async (_nodeId, { body }) => {
    called.resolve(body[Symbol.asyncIterator]());
    await once(signal, "abort");
    throw new Error("canceled");
  };
  const restic = { read: () => Array(10).fill(Buffer.from("data")) };
  const loader = new BackupLoader({ callNode, clock, restic, signal }, abort, {});
  const loaded = loader.load({ fills: [{ name: "data", source: "data", archive: {} }] });
  const reader = await called.promise;
  for (const _ of [1, 2, 3]) {
    await reader.next();
    clock.advance(12 * 3_600_000);
    await setImmediate();
  }
  expect(signal.aborted).toBe(false);
  clock.advance(12 * 3_600_000);
  await expect(loaded).rejects.toThrow("not read for 12 hours");
});

test.each([
  ["/db.1.postgres.sql", 1],
  ["/db.1.dump", 3],
])("the failing command for %s runs %i times", async (path, expected) => {
  const clock = new ManualClock();
  const abort = new AbortController();
  const service = aService({ id: "loader" });
  const task = aTask({ serviceId: "loader", nodeId: "node-1", status: { state: "RUNNING" } });
  const idle = new ControlCaller().add("node", aNode());
  const loading = new ControlCaller()
    .add("node", aNode())
    .add("service", service)
    .add("task", task);
  let [current, attempts] = [idle, 0];
  const owner = {
    start: async () => {
      [current, attempts] = [loading, attempts + 1];
    },
    stop: async () => {
      current = idle;
    },
  };
  const callNode = async (_nodeId, call) => ({
    status: 200,
    body: Readable.from(call.path.endsWith("/start") ? [] : [Buffer.from('{"ExitCode":1}')]),
  });
  const store = { view: () => current.store.view() };
  const context = {
    callNode,
    clock,
    ids: () => "loader",
    restic: { read: () => [] },
    signal: abort.signal,
    store,
  };
  const { restore } = resolveDumpCommands(service.spec, path);
  const dump = { file: { path }, words: restore.length > 0 ? restore : ["load"], standIns: [] };
  let error = "";
  new BackupLoader(context, abort, owner)
    .load({ nodeId: "node-1", fills: [], dump })
    .catch((failure) => (error = failure.message));
  while (error === "") {
    await setImmediate();
    clock.advance(10_000);
  }
  expect([attempts, error]).toEqual([expected, "the restore command exited with status 1"]);
});
