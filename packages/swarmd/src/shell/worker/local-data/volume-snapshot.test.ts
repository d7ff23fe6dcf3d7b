import { execFileSync, spawnSync } from "node:child_process";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { DirectoryEngine, volumesOf } from "../../../testing/directory-engine.ts";
import { hostDisk } from "./host-disk.ts";
import { VolumeConnection } from "./volume-connection.ts";

const canCopy =
  spawnSync("unshare", ["--mount", "--pid", "--fork", "rsync", "--version"]).status === 0;
const describeTree = `find . -printf '%p %y %m %n %l\\n' | sort; find . -type f -exec md5sum {} + | sort`;
const files = `mkdir a b; echo 1 > a/f; echo 2 > b/f; echo 3 > c; ln c d; touch -d @1000 a/f b/f c`;

/** Runs a script at the last moment before the container is paused. */
class WritingEngine extends DirectoryEngine {
  lastWrite = (): void => undefined;
  resumeFailures = 0;
  /** Returns another writer's state, given how often the containers have been listed during a pause. */
  stateOfJob = (_count: number): string => "created";
  #listCount = 0;

  override async listContainers() {
    const State = this.isPaused ? this.stateOfJob(++this.#listCount) : "created";
    return (await super.listContainers()).flatMap((it) => [it, { ...it, Id: "job", State }]);
  }

  override async setPaused(id: string, isPaused: boolean): Promise<void> {
    if (isPaused) this.lastWrite();
    if (this.mounted.size === 0) throw new Error("the container has stopped");
    if (!isPaused && this.resumeFailures-- > 0) throw new Error("the engine is busy");
    await super.setPaused(id, isPaused);
  }
}

let engine: WritingEngine;
let volumes: ReturnType<typeof volumesOf>;
const runIn = (volume: string, script: string) =>
  execFileSync("sh", ["-ec", script], { cwd: engine.pathOf(volume), encoding: "utf8" });

beforeEach(async () => {
  engine = new WritingEngine();
  volumes = volumesOf(engine, { disk: { ...hostDisk, sleep: () => hostDisk.sleep(0) } });
  for (const Name of ["data", "logs"]) {
    await engine.createVolume({ Name });
    runIn(Name, files);
  }
  engine.mounted.set("data", true);
});
afterEach(() => engine.root.remove());

async function snapshot(abort = new AbortController()) {
  const request = {
    volumes,
    name: "data",
    query: new URLSearchParams("also=logs"),
    signal: abort.signal,
  };
  const { output } = await new VolumeConnection("snapshot", request).response;
  return JSON.parse(await text(output));
}

describe.runIf(canCopy)("a snapshot", () => {
  test.each([
    ["new, removed and retyped files", "rm -r a c; echo 4 > a; mkdir c; ln -s /etc e"],
    ["a write that keeps the size and the mtime", "echo 9 > a/f; touch -d @1000 a/f"],
    ["a hard link that is broken", "rm d; echo 8 > d; touch -d @1000 d"],
    ["swapped directories", "mv a t; mv b a; mv t b"],
  ])("has all volumes as they were during the pause, after %s", async (name, script) => {
    // Only files whose ctime is older than the first pass can be mistaken for unchanged ones.
    if (name === "swapped directories") execFileSync("sleep", ["3"]);
    engine.lastWrite = () => ["data", "logs"].map((volume) => runIn(volume, script));
    const { stagings } = await snapshot();
    expect(stagings.map((it: string) => runIn(it, describeTree))).toEqual([
      runIn("data", describeTree),
      runIn("logs", describeTree),
    ]);
    expect(engine.isPaused).toBe(false);
  });

  test("resumes the container and removes its copies if the leader is lost", async () => {
    const abort = new AbortController();
    engine.lastWrite = () => abort.abort();
    expect(await snapshot(abort)).toHaveProperty("message");
    expect([engine.isPaused, Object.keys(engine.contents())]).toEqual([false, ["data", "logs"]]);
  });

  test("ignores a container that exits just before the pause", async () => {
    engine.lastWrite = () => engine.mounted.clear();
    expect(await snapshot()).toHaveProperty("stagings");
  });

  test("resumes the container before its copies go, however long the engine refuses", async () => {
    engine.resumeFailures = 50;
    expect(await snapshot()).toHaveProperty("stagings");
    await volumes.unstage(undefined);
    expect(engine.isPaused).toBe(false);
  });

  test.each([
    ["created", "running"],
    ["created", "exited"],
    ["paused", "exited"],
  ])("is repeated if a writer goes from %s to %s during the last pass", async (...states) => {
    engine.stateOfJob = (count) => {
      if (count === 2) runIn("data", "echo late > c");
      return states[count - 1] ?? "exited";
    };
    const { stagings } = await snapshot();
    expect(runIn(stagings[0], describeTree)).toBe(runIn("data", describeTree));
    expect(engine.isPaused).toBe(false);
  });

  test("fails, and leaves nothing behind, if every attempt is disturbed", async () => {
    engine.stateOfJob = () => "running";
    expect((await snapshot()).message).toContain("started or stopped");
    expect([engine.isPaused, Object.keys(engine.contents())]).toEqual([false, ["data", "logs"]]);
  });
});
