import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { getCodec } from "@swarmkit/proto";
import { expect, onTestFinished, test } from "vitest";
import { systemClock } from "../../../base/clock.ts";
import { silentLogger } from "../../../base/log.ts";
import type { KeptFiles, VolumeKeeper } from "../../executor/volume-engine.ts";
import type { Engine } from "../engine.ts";
import { DatabaseCopies } from "./database-copies.ts";

const { signal } = new AbortController();

function createHost() {
  const directory = mkdtempSync(`${tmpdir()}/database-copies-`);
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const volumes = new Map<string, KeptFiles>();
  const containers = new Map<string, object>();
  const host = { attempts: 0, isFull: false, now: 0 };
  const engine = {
    findContainer: async (id: string) => containers.get(id),
    listChanges: async () => [{ Path: "/dump.rdb" }],
    listVolumes: async (prefix: string) =>
      [...volumes.keys()].filter((it) => it.startsWith(prefix)),
    removeVolume: async (name: string) => volumes.delete(name),
  };
  const keeper: Partial<VolumeKeeper> = {
    without: (_name, remove) => remove(),
    update: async () => undefined,
    unguard: async () => undefined,
  };
  const copies = new DatabaseCopies({
    directory,
    engine: engine as unknown as Engine,
    keeper: keeper as VolumeKeeper,
    clock: { ...systemClock, now: () => host.now },
    log: silentLogger,
    async keepFiles(_engine, files) {
      host.attempts += 1;
      volumes.set(files.name, files);
      if (host.isFull) throw new Error("no space left on device");
    },
  });
  const end = async (id: string, { minutes = 1, path = "/db", Running = false, slot = 1 } = {}) => {
    const State = { Running, FinishedAt: new Date(minutes * 60_000).toISOString() };
    const Created = new Date(0).toISOString();
    containers.set(id, { Config: { Labels: {} }, Created, Name: `/${id}`, State });
    const task = getCodec("Task").create({ id, slot, serviceAnnotations: { name: "db" } });
    await copies.note(task, id, path);
    await copies.keep(id, signal);
  };
  const listKept = () => [...volumes.keys()].map((it) => it.split("-").at(-1));
  return { containers, copies, end, host, listKept, volumes };
}

test("a crash loop leaves each replica's first database, and those that have lived long", async () => {
  const { end, listKept } = createHost();
  for (const id of ["first", "loop1", "loop2"]) await end(id);
  await end("other", { slot: 2 });
  for (let count = 1; count < 9; count += 1) await end(`old${count}`, { minutes: 100_000 });
  expect(listKept()).toEqual(["first", "other", "old1", "old2", "old3", "old4"]);
});

test("a database is copied once, and only after its container has stopped", async () => {
  const { copies, end, host } = createHost();
  await end("running", { Running: true });
  await end("stopped");
  await copies.keep("stopped", signal);
  expect(host.attempts).toBe(1);
});

test("the root directory brings only its changes", async () => {
  const { end, volumes } = createHost();
  await end("redis", { path: "/" });
  expect([...volumes.values()]).toMatchObject([{ entries: ["dump.rdb"], isRecursive: false }]);
});

test("on a full disk, only the first container stays, until a later attempt succeeds", async () => {
  const { copies, end, host, listKept } = createHost();
  host.isFull = true;
  await expect(end("first")).rejects.toMatchObject({ retryable: true });
  await end("loop");
  await expect(copies.keep("first", signal)).rejects.toThrow("container first stays");
  expect([host.attempts, listKept()]).toEqual([1, []]);
  Object.assign(host, { isFull: false, now: 5 * 60_000 });
  await copies.keep("first", signal);
  expect(listKept()).toEqual(["first"]);
});

test("removing the container gives up a database that cannot be copied", async () => {
  const { containers, copies, end, host } = createHost();
  host.isFull = true;
  await expect(end("first")).rejects.toThrow();
  containers.clear();
  await copies.keep("first", signal);
});
