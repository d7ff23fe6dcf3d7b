import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statfsSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { isOnOwnDisk } from "@swarmkit/spec/directories";
import { taskMarkers } from "@swarmkit/spec/labels";
import { expect, onTestFinished, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { DirectoryEngine } from "../../../testing/directory-engine.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { DirectoryGuard } from "./directory-guard.ts";
import { hostDisk } from "./host-disk.ts";
import { identifyDirectory } from "./host-paths.ts";

const cases = [false, true].flatMap((isOther) => [false, true].map((it) => [isOther, it]));

test.each(cases)(
  "after a reboot, the directory is another: %s, and empty: %s",
  async (isOther, isEmpty) => {
    const engine = new DirectoryEngine();
    onTestFinished(() => engine.root.remove());
    // `/tmp` may be a tmpfs, whose directories have no lasting identity.
    const disk = mkdtempSync("/var/tmp/swarmkit-");
    onTestFinished(() => rmSync(disk, { recursive: true }));
    const source = `${disk}/data`;
    mkdirSync(source);
    const spec = { container: { mounts: [{ type: "BIND", source, target: "/data" }] } };
    const boot = () =>
      new DirectoryGuard({ engine, disk: hostDisk, clock: new ManualClock(), changed() {} });
    const first = boot();
    const exit = Promise.withResolvers();
    const watched = first.watch(aTask({ spec }), exit.promise);
    await first.watch(aTask({ spec }), Promise.resolve());
    expect(first.identities).toEqual({});
    writeFileSync(`${source}/file`, "");
    exit.resolve();
    await watched;
    if (isOther) {
      renameSync(source, `${source}.away`);
      mkdirSync(source);
      writeFileSync(`${source}/file`, "");
    }
    if (isEmpty) rmSync(`${source}/file`);
    const labels = { [taskMarkers.directoryClaims]: JSON.stringify(first.identities) };
    const admitted = boot().admit(aTask({ spec, annotations: { labels } }));
    await (isOther && isEmpty ? expect(admitted).rejects.toThrow("path is empty") : admitted);
    const strict = {
      ...labels,
      [taskMarkers.strictDirectoryClaims]: labels[taskMarkers.directoryClaims],
    };
    const guard = boot();
    const protectedStart = guard.admit(aTask({ spec, annotations: { labels: strict } }));
    await (isOther
      ? expect(protectedStart).rejects.toThrow("is not the directory")
      : protectedStart);
    expect((await guard.describe()).empty).toEqual(isEmpty ? [source] : []);
    expect(readdirSync(source)).toEqual(isEmpty ? [] : ["file"]);
  },
);

test("a single file keeps its identity through an editor's rename, and behind a link", async () => {
  const root = mkdtempSync("/var/tmp/swarmkit-");
  onTestFinished(() => rmSync(root, { recursive: true }));
  const identify = (name) => identifyDirectory(hostDisk, `${root}/${name}`);
  mkdirSync(`${root}/clone`);
  for (const name of ["db", "other", "clone/db"]) writeFileSync(`${root}/${name}`, "");
  const identity = await identify("db");
  for (const name of ["other", "clone/db", "."]) expect(await identify(name)).not.toBe(identity);
  renameSync(`${root}/other`, `${root}/db`);
  symlinkSync("../db", `${root}/clone/link`);
  for (const name of ["db", "clone/link"]) expect(await identify(name)).toBe(identity);
});

test("a link may come to name another file of its directory, as for a renewed certificate", async () => {
  const engine = new DirectoryEngine();
  onTestFinished(() => engine.root.remove());
  const root = mkdtempSync("/var/tmp/swarmkit-");
  onTestFinished(() => rmSync(root, { recursive: true }));
  const source = `${root}/cert.pem`;
  const link = (name) => {
    writeFileSync(`${root}/${name}`, "key");
    rmSync(source, { force: true });
    symlinkSync(name, source);
  };
  for (const name of ["archive", "clone"]) mkdirSync(`${root}/${name}`);
  link("archive/cert1.pem");
  const claims = JSON.stringify({ [source]: await identifyDirectory(hostDisk, source) });
  const task = aTask({ annotations: { labels: { [taskMarkers.strictDirectoryClaims]: claims } } });
  const guard = new DirectoryGuard({
    engine,
    disk: hostDisk,
    clock: new ManualClock(),
    changed() {},
  });
  link("archive/cert2.pem");
  await guard.admit(task);
  link("clone/cert1.pem");
  await expect(guard.admit(task)).rejects.toThrow("is not the file");
});

test("a file system of an unknown type does not count as shared storage", async () => {
  const engine = new DirectoryEngine();
  onTestFinished(() => engine.root.remove());
  const disk = mkdtempSync("/var/tmp/swarmkit-");
  onTestFinished(() => rmSync(disk, { recursive: true }));
  const source = `${disk}/data`;
  // Every Linux host has procfs, which is in neither list of types.
  symlinkSync("/proc/sys/kernel", source);
  const spec = { container: { mounts: [{ type: "BIND", source, target: "/data" }] } };
  const guard = new DirectoryGuard({
    engine,
    disk: hostDisk,
    clock: new ManualClock(),
    changed() {},
  });
  await guard.watch(aTask({ spec }), Promise.resolve());
  expect(isOnOwnDisk({ identity: guard.identities[source] })).toBe(true);
});

test("an empty directory matches the claim of a release that recorded only its type", async () => {
  const engine = new DirectoryEngine();
  onTestFinished(() => engine.root.remove());
  const [disk, memory] = ["/var/tmp", "/dev/shm"].map((it) => mkdtempSync(`${it}/directory-`));
  onTestFinished(() => [disk, memory].forEach((it) => void rmSync(it, { recursive: true })));
  const source = `${disk}/data`;
  symlinkSync(memory, source);
  const spec = { container: { mounts: [{ type: "BIND", source, target: "/data" }] } };
  const guard = new DirectoryGuard({
    engine,
    disk: hostDisk,
    clock: new ManualClock(),
    changed() {},
  });
  const admit = (claim) => {
    const labels = { [taskMarkers.directoryClaims]: JSON.stringify({ [source]: claim }) };
    return guard.admit(aTask({ spec, annotations: { labels } }));
  };
  const type = `type:${statfsSync(memory).type}`;
  await admit(type);
  await expect(admit(`local:another-host:${type}`)).rejects.toThrow("path is empty");
});

test.each([1, 5])("%i hung shares admit no task, and leave local paths checked", async (count) => {
  const engine = new DirectoryEngine();
  onTestFinished(() => engine.root.remove());
  const disk = mkdtempSync("/var/tmp/swarmkit-");
  onTestFinished(() => rmSync(disk, { recursive: true }));
  let isHung = true;
  let hungCount = 0;
  // Each probe begins with this call.
  const setup = () => (isHung ? new Promise(() => (hungCount += 1)) : engine.setup());
  const clock = new ManualClock();
  const guard = new DirectoryGuard({ engine: { setup }, disk: hostDisk, clock, changed() {} });
  const admit = (source, claim) => {
    const labels = { [taskMarkers.directoryClaims]: JSON.stringify({ [source]: claim }) };
    const spec = { container: { mounts: [{ type: "BIND", source, target: "/data" }] } };
    return guard.admit(aTask({ spec, annotations: { labels } })).catch(({ code }) => code);
  };
  for (let attempt = 0; attempt < 10; attempt += 1) {
    const answer = admit(`${disk}/${attempt % count}`, "type:1");
    await clock.advance(5000);
    expect(await answer).toBe("unavailable");
  }
  expect(hungCount).toBe(Math.min(count, 2));
  isHung = false;
  expect(await admit(disk, "local:other")).toBe("rejected");
});

test.each([false, true])(
  "a link is retargeted under a task that has written: %s",
  async (writes) => {
    const engine = new DirectoryEngine();
    onTestFinished(() => engine.root.remove());
    const root = mkdtempSync("/var/tmp/swarmkit-");
    onTestFinished(() => rmSync(root, { recursive: true }));
    const source = `${root}/current`;
    for (const name of ["one", "two"]) mkdirSync(`${root}/${name}`);
    writeFileSync(`${root}/two/other`, "");
    symlinkSync("one", source);
    const task = aTask({
      annotations: { labels: { [taskMarkers.keepsVolumes]: "" } },
      spec: { container: { mounts: [{ type: "BIND", source, target: "/data" }] } },
    });
    const clock = new ManualClock();
    const guard = new DirectoryGuard({
      engine,
      disk: hostDisk,
      clock,
      changed() {},
      tasks: () => [task],
    });
    await guard.noteStart(task);
    if (writes) writeFileSync(`${source}/file`, "");
    rmSync(source);
    symlinkSync("two", source);
    await guard.watch(task, Promise.resolve());
    const admitted = guard.admit(task);
    await (writes ? expect(admitted).rejects.toThrow("is not the directory") : admitted);
    const first = await identifyDirectory(hostDisk, `${root}/one`);
    const report = await guard.describe();
    expect(report.directories[source] === first).toBe(writes);
    // From now on, only a task that was assigned before the report can lack the managers' claim.
    guard.confirm(report);
    await guard.admit({ ...task, id: "later" });
    if (writes) await expect(guard.admit(task)).rejects.toThrow("is not the directory");
  },
);
