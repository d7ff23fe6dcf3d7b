// The node's volume requests behave alike on the real disk, with tar and rsync, and on the simulations' disk in memory.
import * as fs from "node:fs";
import { dirname, join, relative } from "node:path";
import { buffer } from "node:stream/consumers";
import { describe, expect, onTestFinished, test } from "vitest";
import { fileEntry, toRequestName } from "../../packages/spec/src/local-data/directories.ts";
import { toKeptName } from "../../packages/spec/src/local-data/index.ts";
import { blankMarker, type CopyMarker } from "../../packages/spec/src/records/index.ts";
import { witnessPrefix } from "../../packages/swarmd/src/core/local-data/volume-request.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { NodeVolumes } from "../../packages/swarmd/src/shell/manager/local-data/node-volumes.ts";
import { VolumeTransfer } from "../../packages/swarmd/src/shell/manager/local-data/volume-transfer.ts";
import type { Disk } from "../../packages/swarmd/src/shell/worker/local-data/disk.ts";
import { hostDisk } from "../../packages/swarmd/src/shell/worker/local-data/host-disk.ts";
import { readMarker } from "../../packages/swarmd/src/shell/worker/local-data/marker-file.ts";
import { aTask } from "../../packages/swarmd/src/testing/builders.ts";
import { DirectoryEngine } from "../../packages/swarmd/src/testing/directory-engine.ts";
import { ManualClock } from "../../packages/swarmd/src/testing/manual-clock.ts";
import { createMemoryDisk } from "../sim/node/memory-disk.ts";
import { MemoryEngine } from "../sim/node/memory-engine.ts";
import { type Files, MemoryFiles } from "../sim/node/memory-files.ts";
import { NodeProcess } from "../sim/node/node-process.ts";
import { isPossible } from "./copier.ts";

interface Ground {
  readonly disk: Disk;
  readonly engine: DirectoryEngine | MemoryEngine;
  /** A directory for bind sources. */
  readonly root: string;
  read(path: string): Files;
  write(path: string, files: Files): void;
  /** Starts a container that writes to the volume. */
  use(name: string): void;
}

function onRealDisk(): Ground {
  const engine = new DirectoryEngine("/var/tmp");
  onTestFinished(() => engine.root.remove());
  const read = (path: string): Files => {
    if (!fs.existsSync(path)) return {};
    if (fs.statSync(path).isFile()) return { "": fs.readFileSync(path, "utf8") };
    const entries = fs.readdirSync(path, { recursive: true, withFileTypes: true });
    const files = entries.filter((it) => it.isFile()).map((it) => join(it.parentPath, it.name));
    return Object.fromEntries(files.map((it) => [relative(path, it), fs.readFileSync(it, "utf8")]));
  };
  const write = (path: string, files: Files): void => {
    for (const [name, text] of Object.entries(files)) {
      fs.mkdirSync(dirname(join(path, name)), { recursive: true });
      fs.writeFileSync(join(path, name), text);
    }
  };
  const use = (name: string) => void engine.mounted.set(name, true);
  return { disk: hostDisk, engine, root: `${engine.root.path}/srv`, read, write, use };
}

function inMemory(clock: ManualClock): Ground {
  const files = new MemoryFiles(() => clock.now());
  const engine = new MemoryEngine(files);
  const host = { hostname: "one", clock, keepsMarkers: true, moved: "", staleTaskIds: [] };
  return {
    disk: createMemoryDisk(files, host),
    engine,
    root: "/srv",
    read: (path) => (files.find(path) ? files.read(path) : {}),
    write: (path, texts) => files.write(path, texts),
    use(Name) {
      const Mounts = [{ Name, Destination: "/data", RW: true }];
      engine.addContainer({ Id: "1", Names: ["/db"], State: "running", Mounts });
    },
  };
}

const { signal } = new AbortController();
const restored: CopyMarker = {
  ...blankMarker,
  dataId: "restored",
  generation: 1,
  state: "current",
};
const [previous, saved] = [
  { old: "1", both: "old" },
  { "new/file": "2", both: "new" },
];

class TestNode {
  readonly clock = new ManualClock();
  readonly ground: Ground;
  readonly client: NodeVolumes;
  tasks = [];
  changesUntilCrash = Infinity;
  #process: NodeProcess;

  constructor(createGround: (clock: ManualClock) => Ground) {
    this.ground = createGround(this.clock);
    const call = (_, request, aborted) => this.#process.call(request, aborted);
    this.client = new NodeVolumes(call, { nodeId: "one", hostname: "one" });
    this.restart();
    onTestFinished(() => this.#process.crash());
  }

  restart(): void {
    this.#process?.crash();
    const { disk, engine } = this.ground;
    // A copy is the one change that a crash can leave half done.
    const copy: Disk["copy"] = async (from, to, aborted) => {
      if (to.file === undefined) this.ground.write(to.directory, { partial: "" });
      if (this.#crashes()) await new Promise(() => undefined);
      await disk.copy(from, to, aborted);
    };
    const options = { disk: { ...disk, copy }, engine, clock: this.clock, tasks: () => this.tasks };
    this.#process = new NodeProcess({ ...options, beforeChange: () => this.#crashes() });
    const response = {
      changes: [],
      kept: [],
      released: [],
      stacks: {},
      leftPaths: [],
      departed: [],
    };
    void this.#process.volumes.reporter.connected({ reportCopies: async () => response });
  }

  /** A leading slash stands for the directory of the bind sources. */
  sourceOf(name: string): string {
    return name.startsWith("/") ? this.ground.root + name : name;
  }

  read(source: string): Files {
    return this.ground.read(source.startsWith("/") ? source : this.ground.engine.pathOf(source));
  }

  async write(source: string, files: Files): Promise<void> {
    const { engine } = this.ground;
    if (source.startsWith("/")) return this.ground.write(source, files);
    if (!(await engine.findVolume(source))) await engine.createVolume({ Name: source });
    this.ground.write(engine.pathOf(source), files);
  }

  ask(operation, volume: string, query = {}, archive?: Uint8Array) {
    return this.client.ask({ operation, volume, query, body: archive && [archive] }, signal);
  }

  export(volume: string, query = {}): Promise<Buffer> {
    return buffer(this.client.stream({ volume, operation: "export", query }, signal));
  }

  /** Returns the activation's query. */
  async load(source: string, files: Files) {
    const original = "" in files ? this.sourceOf("/original") : "original";
    await this.write(original, files);
    const { staging } = await this.ask(
      "restore",
      source,
      { archive: true },
      await this.export(original),
    );
    return { staging, marker: restored };
  }

  #crashes(): boolean {
    if (--this.changesUntilCrash !== 0) return false;
    this.restart();
    return true;
  }
}

const swaps: readonly (readonly [what: string, name: string, old: Files, wanted: Files])[] = [
  ["a volume", "data", previous, saved],
  ["a new volume", "data", {}, saved],
  ["a volume with an empty backup", "data", previous, {}],
  ["a directory", "/data", previous, saved],
  ["a new directory", "/data", {}, saved],
  ["a single file", "/data", { "": "old" }, { "": "new" }],
];

const grounds = [
  ...(isPossible ? [["real disk", onRealDisk] as const] : []),
  ["disk in memory", inMemory] as const,
];
const cases = grounds.flatMap(([disk, createGround]) =>
  swaps.map(
    ([what, name, old, wanted]) => [disk, what, { createGround, name, old, wanted }] as const,
  ),
);

describe.each(cases)(
  "%s: the activation of %s",
  (_disk, _what, { createGround, name, old, wanted }) => {
    async function prepare() {
      const node = new TestNode(createGround);
      const source = node.sourceOf(name);
      const hasOld = Object.keys(old).length > 0;
      if (hasOld) await node.write(source, old);
      const query = await node.load(source, wanted);
      const keptName = toKeptName(source, query.staging);
      const keptFiles = "" in old ? { data: old[""] } : old;
      const activate = () => node.ask("activate", source, query);
      const expectOneSwap = async (...replies) => {
        for (const reply of replies) expect(reply).toEqual(hasOld ? { keptAs: keptName } : {});
        expect([node.read(source), node.read(keptName)]).toEqual([wanted, keptFiles]);
        if (name === "data")
          expect(await readMarker(node.ground.disk, node.ground.engine.pathOf(name))).toEqual(
            restored,
          );
      };
      return { node, source, query, keptName, keptFiles, activate, expectOneSwap };
    }

    test("happens once, even if it is repeated at the same time, later, and after a restart", async () => {
      const { node, activate, expectOneSwap } = await prepare();
      await expectOneSwap(...(await Promise.all([activate(), activate()])));
      node.clock.advance(3_600_000);
      await expectOneSwap(await activate());
      node.restart();
      await expectOneSwap(await activate());
    });

    test("is finished by a repetition, wherever swarmd crashes", async () => {
      for (let count = 1; ; count += 1) {
        const { node, source, keptName, keptFiles, activate, expectOneSwap } = await prepare();
        node.changesUntilCrash = count;
        const reply = await activate().catch(() => undefined);
        if (node.changesUntilCrash > 0) return await expectOneSwap(reply);
        expect([{}, keptFiles]).toContainEqual(node.read(keptName));
        const directory = node.ground.engine.pathOf("data");
        const marker = await readMarker(node.ground.disk, directory).catch(() => blankMarker);
        if (marker.dataId === restored.dataId) expect(node.read(source)).toEqual(wanted);
        const repeated = await activate().catch((error) => error);
        if (repeated.status !== 404) await expectOneSwap(repeated);
        // The restart has removed a staging volume whose activation had not begun.
        else expect([node.read(source), node.read(keptName)]).toEqual([old, {}]);
      }
    });

    test("is known after `unstage` only if a marker proves it", async () => {
      const { node, source, activate, expectOneSwap } = await prepare();
      const [reply] = await Promise.all([activate(), node.ask("unstage", source)]);
      const repeated = await activate().catch((error) => error);
      if (name === "data") await expectOneSwap(reply, repeated);
      else expect(repeated).toMatchObject({ status: 404 });
      await expectOneSwap(reply);
    });
  },
);

test.each(grounds)(
  "%s: a staging volume that is gone is not mistaken for one that was activated",
  async (_, createGround) => {
    const node = new TestNode(createGround);
    await node.ask("activate", "data", await node.load("data", saved));
    const { staging } = await node.load("data", previous);
    await node.ask("unstage", "data");
    for (const marker of [
      { ...restored, generation: 2 },
      { ...restored, dataId: "other" },
      blankMarker,
    ])
      await expect(node.ask("activate", "data", { staging, marker })).rejects.toMatchObject({
        status: 404,
      });
  },
);

test.each(grounds)(
  "%s: a repeated activation leaves later writes alone",
  async (_, createGround) => {
    const node = new TestNode(createGround);
    for (const source of ["data", node.sourceOf("/data")]) {
      const query = await node.load(source, saved);
      await node.ask("activate", source, query);
      await node.write(source, { later: "3" });
      node.ground.use("data");
      expect(await node.ask("activate", source, query)).toEqual({});
      expect(node.read(source)).toEqual({ ...saved, later: "3" });
    }
  },
);

test.each(grounds)(
  "%s: a directory is not replaced by a file, and nothing is kept",
  async (_, createGround) => {
    const node = new TestNode(createGround);
    const path = node.sourceOf("/data");
    await node.write(path, previous);
    const query = await node.load(path, { "": "text" });
    await expect(node.ask("activate", path, query)).rejects.toMatchObject({ status: 409 });
    expect([node.read(path), node.read(toKeptName(path, query.staging))]).toEqual([previous, {}]);
  },
);

test.each(grounds)(
  "%s: a restore's staging volume outlasts the held task of an unrelated move",
  async (_, createGround) => {
    const node = new TestNode(createGround);
    const annotations = { labels: { "swarmkit.ts.move": "planned" } };
    node.tasks = [aTask({ desiredState: "READY", annotations })];
    const query = await node.load("data", saved);
    const { staging } = await node.ask("stage", "moved");
    node.tasks = [];
    node.clock.advance(60_000);
    await expect.poll(() => node.ground.engine.findVolume(staging)).toBeUndefined();
    await node.ask("activate", "data", query);
    expect(node.read("data")).toEqual(saved);
  },
);

test.each(grounds)(
  "%s: an import takes an export, and only a complete one",
  async (_, createGround) => {
    const node = new TestNode(createGround);
    await Promise.all([node.write("original", saved), node.write("data", previous)]);
    const archive = await node.export("original");
    const load = (query, bytes = archive) => node.ask("import", "data", query, bytes);
    expect(String(await node.export("original", { trailer: "end", report: true }))).toBe(
      `${archive}end`,
    );
    await expect(node.export("missing")).rejects.toMatchObject({ status: 404 });
    await expect(load({})).rejects.toMatchObject({ status: 409 });
    await expect(load({ replace: true }, archive.subarray(0, 20))).rejects.toThrow("tar");
    const { keptAs } = await load({ replace: true });
    expect([node.read("data"), node.read(keptAs)]).toEqual([saved, previous]);
    expect(await node.ground.engine.listVolumes("data")).toEqual(["data", keptAs]);
  },
);

test.each(grounds)(
  "%s: a path is inspected, and shows only the latest witness file, which is not data",
  async (_, createGround) => {
    const node = new TestNode(createGround);
    const path = node.sourceOf("/data");
    const inspect = (rest = "") => node.ask("inspect", path + rest);
    expect(await inspect()).toMatchObject({ pathType: "missing", hasFiles: false, isLocal: true });
    await node.write(path, { [`${witnessPrefix}a`]: "" });
    await node.ask("witness", path, { token: "b" });
    expect(await inspect()).toMatchObject({ pathType: "directory", hasFiles: false });
    expect(await inspect(`/${witnessPrefix}b`)).toMatchObject({ pathType: "file" });
    await node.ask("inert", path);
    await node.ask("witness", path);
    expect(node.read(path)).toEqual({});
  },
);

test.each(grounds)(
  "%s: a snapshot copies volumes, directories and single files, and resumes their writers",
  async (_, createGround) => {
    const node = new TestNode(createGround);
    const [directory, file] = [node.sourceOf("/data"), node.sourceOf("/file")];
    await node.write("data", saved);
    await node.write(directory, previous);
    await node.write(file, { "": "text" });
    node.ground.use("data");
    const { stagings } = await node.ask("snapshot", "data", {
      also: [directory, file].map(toRequestName),
    });
    expect(stagings.map((it) => node.read(it))).toEqual([saved, previous, { [fileEntry]: "text" }]);
    expect(await node.ground.engine.listContainers()).toMatchObject([{ State: "running" }]);
  },
);

test.each(grounds)(
  "%s: `changes` lists the files that were written since a checkpoint",
  async (_, createGround) => {
    const node = new TestNode(createGround);
    await node.write("data", {});
    const { seconds } = await node.ask("checkpoint", "data");
    await node.write("data", { file: "" });
    const list = (since) =>
      buffer(
        node.client.stream({ volume: "data", operation: "changes", query: { since } }, signal),
      );
    expect([await list(seconds), await list(seconds + 3600)].map(String)).toEqual(["./file\0", ""]);
  },
);

test.each(grounds)(
  "%s: a move brings the last writes, and needs a source that nothing writes to",
  async (_, createGround) => {
    const nodes = [new TestNode(createGround), new TestNode(createGround)];
    const [source, target] = nodes.map((it) => ({
      node: it.client,
      hostname: "one",
      volume: "data",
    }));
    const transfer = new VolumeTransfer({ source, target, signal, log: silentLogger });
    await Promise.all([nodes[0].write("data", saved), nodes[1].write("data", previous)]);
    await transfer.prepare(0);
    await transfer.copy();
    await nodes[0].write("data", { both: "NEW" });
    await transfer.finish();
    const incoming = { ...restored, state: "incoming", moveId: "move" };
    const keptAs = await transfer.activate(incoming);
    expect(await transfer.activate(incoming)).toBe(keptAs);
    expect([nodes[1].read("data"), nodes[1].read(keptAs)]).toEqual([
      { ...saved, both: "NEW" },
      previous,
    ]);
    nodes[0].ground.use("data");
    await expect(transfer.prepare(0)).rejects.toThrow("in use by container db");
  },
);

test.each(grounds)("on the %s, a node lists the files outside some patterns", async (_, ground) => {
  const node = new TestNode(ground);
  const names = ["18/docker/a", "a/docker/b", "p[1]/c", "p1/d", ".history", "e/.f", "lost+found/g"];
  names.push("18/docker/PG");
  const except = ["[0-9]*/docker/[!P]*", "p\\[1]", ".*", "lost+found"];
  for (const source of ["data", node.sourceOf("/data")]) {
    await node.write(source, { ...Object.fromEntries(names.map((it) => [it, "1"])), empty: "" });
    const { otherFiles } = await node.ask("inspect", source, { except });
    expect(otherFiles.toSorted()).toEqual(["18/docker/PG", "a/docker/b", "e/.f", "p1/d"]);
  }
});

test.each(grounds)("on the %s, digests tell a copy from other files", async (_, ground) => {
  const node = new TestNode(ground);
  const whole = { "new/a": "1", "odd\n  name\\": "22" };
  let count = 0;
  const digest = async (files: Files, source = node.sourceOf(`/data${++count}`)) => {
    await node.write(source, files);
    const query = { digest: true, contents: true, ignore: ["/p[1]"] };
    return (await node.ask("inspect", source, query)).digests ?? expect.fail("no digests");
  };
  const original = await digest(whole);
  expect(await digest(whole, "data")).toEqual(original);
  expect(await digest({ ...whole, "lost+found/1": "3", "p[1]/a": "4" })).toEqual(original);
  const changed = await digest({ ...whole, "new/a": "2" });
  expect([changed.layout === original.layout, changed.files === original.files]).toEqual([
    true,
    false,
  ]);
  for (const other of [{ "new/a": "11" }, { p1: "" }, { "new/b": "1" }])
    expect((await digest({ ...whole, ...other })).layout).not.toBe(original.layout);
  expect(await digest({ "": "1" })).toEqual(await digest({ "": "1" }));
  expect(await digest({ "": "1" })).not.toEqual(await digest({ "": "2" }));
});

test("without contents, a digest covers each file's mtime in whole seconds", async () => {
  const node = new TestNode(onRealDisk);
  const path = node.sourceOf("/data");
  await node.write(path, { a: "1", z: "2" });
  const digest = async (seconds: number) => {
    fs.utimesSync(`${path}/a`, seconds, seconds);
    return (await node.ask("inspect", path, { digest: true })).digests;
  };
  expect(await digest(1000.5)).toEqual(await digest(1000));
  expect(await digest(1001)).not.toEqual(await digest(1000));
});

test.each(grounds)("on the %s, a restored directory keeps its lost+found", async (_, ground) => {
  const node = new TestNode(ground);
  const path = node.sourceOf("/data");
  await node.write(path, { ...previous, "lost+found/#12": "3", "new/lost+found/a": "4" });
  await node.ask("activate", path, await node.load(path, saved));
  expect(node.read(path)).toEqual({ ...saved, "lost+found/#12": "3" });
});
