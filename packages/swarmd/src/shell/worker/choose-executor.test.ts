// What runs a node's tasks, by what the user says, what an engine answers, and what the node used before.
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getCodec } from "@swarmkit/proto";
import type { TaskState } from "@swarmkit/proto/types";
import { afterEach, beforeEach, expect, test } from "vitest";
import { silentLogger } from "../base/log.ts";
import type { ExecutorKind, SwarmdFlags } from "../base/swarmd-flags.ts";
import { openStateDir } from "../identity/state-dir/state-dir.ts";
import type { StatePaths } from "../identity/state-dir/state-paths.ts";
import { parseFlags } from "../node/flags.ts";
import { Journal } from "./agent/journal.ts";
import { chooseExecutor } from "./choose-executor.ts";
import type { Executor } from "./executor/port.ts";

let directory: string;
let paths: StatePaths;
/** Leftovers that were ended during the last choice. */
let removed: string[];
/** Whether the process executor was made to refuse images. */
let imagesAreOut: boolean;
/** The warnings of the last choice. */
let warnings: object[];

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "executor-"));
  const stateDir = await openStateDir(directory);
  paths = stateDir.paths;
  await stateDir.close();
});

afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** What a version wrote that took processes by itself. */
const noteProcesses = (): void => {
  mkdirSync(paths.worker, { recursive: true });
  writeFileSync(join(paths.worker, "executor"), "process\n");
};

function flags(...argv: readonly string[]): SwarmdFlags {
  const command = parseFlags(argv);
  if (command.kind !== "run") throw new Error("the flags only print");
  return command.flags;
}

async function choose(isEngineUp: boolean | "hangs", ...argv: readonly string[]): Promise<string> {
  removed = [];
  warnings = [];
  const anExecutor = (kind: ExecutorKind): Executor => ({
    kind,
    describe: () => {
      if (kind === "docker" && isEngineUp === "hangs") return new Promise(() => undefined);
      return kind === "docker" && !isEngineUp
        ? Promise.reject(new Error("nothing listens there"))
        : Promise.resolve({ hostname: "h" });
    },
    configure: () => Promise.resolve(),
    controller: () => {
      throw new Error("no task is run here");
    },
    list: () => Promise.resolve(kind === "process" ? [{ taskId: "t1", isRunning: true }] : []),
    removeOrphan: (taskId) => {
      removed.push(`${kind} ${taskId}`);
      return Promise.resolve();
    },
    logs: () => {
      throw new Error("no task is run here");
    },
    close: () => Promise.resolve(),
  });
  const factory = {
    docker: () => anExecutor("docker"),
    process: ({ keepsImagesOut }: { readonly keepsImagesOut: boolean }) => {
      imagesAreOut = keepsImagesOut;
      return anExecutor("process");
    },
    fake: () => anExecutor("fake"),
  };
  const warn = (message: string, fields?: object) => void warnings.push({ message, ...fields });
  const loadTasks = () => Journal.readTasks(join(paths.worker, "tasks"), silentLogger);
  const options = { paths, log: { ...silentLogger, warn }, loadTasks, answerLimitMs: 1 };
  return (await chooseExecutor(flags(...argv), factory, options)).kind;
}

test("a reachable engine is used", async () => {
  expect(await choose(true)).toBe("docker");
});

test("a host without an engine waits for one, and suggests --executor process", async () => {
  expect(await choose(false)).toBe("docker");
  expect(warnings).toEqual([
    {
      message: expect.stringContaining("start swarmd with --executor process"),
      reason: "nothing listens there",
    },
  ]);
  expect(await choose("hangs")).toBe("docker");
});

test("a Docker host keeps its executor while its engine is down", async () => {
  await choose(true);
  expect(await choose(false)).toBe("docker");
});

test("a hung engine does not block a Docker host from starting", async () => {
  await choose(true);
  expect(await choose("hangs")).toBe("docker");
});

test("a host keeps the process executor when restarted without the flag", async () => {
  await choose(true, "--executor", "process");
  expect(await choose(true)).toBe("process");
  expect(imagesAreOut).toBe(false);
  expect(removed).toEqual([]);
});

test("a host that fell back to processes switches to containers once an engine responds", async () => {
  noteProcesses();
  expect(await choose(true)).toBe("docker");
  expect(removed).toEqual(["process t1"]);
  expect(await choose(false)).toBe("docker");
});

test("until an engine responds, processes keep running and images are rejected", async () => {
  noteProcesses();
  expect(await choose(false)).toBe("process");
  expect(imagesAreOut).toBe(true);
  expect(removed).toEqual([]);
  expect(await choose(false, "--executor", "process")).toBe("process");
  expect(await choose(true)).toBe("process");
  expect(imagesAreOut).toBe(false);
});

test("an explicitly named engine that is unreachable is an error", async () => {
  const engine = ["--engine-addr", "unix:///no.sock"];
  await expect(choose(false, ...engine)).rejects.toMatchObject({ code: "engine-unreachable" });
});

test("a flag overrides the stored executor", async () => {
  await choose(true);
  expect(await choose(true, "--executor", "process")).toBe("process");
  expect(existsSync(join(paths.worker, "tasks"))).toBe(false);
});

async function recordTask(state: TaskState): Promise<void> {
  const journal = await Journal.open(join(paths.worker, "tasks"), silentLogger);
  const task = getCodec("Task").create({ id: "t1", spec: { container: {} }, status: { state } });
  journal.put({ task, isAssigned: true });
  await journal.flush();
}

test.each([
  ["docker", "process"],
  ["process", "docker"],
  ["docker", "fake"],
])("%s does not change to %s until its tasks have stopped", async (before, after) => {
  await choose(true, "--executor", before);
  await recordTask("RUNNING");
  const refusal = { code: "executor-in-use", message: expect.stringContaining("node drain") };
  await expect(choose(true, "--executor", after)).rejects.toMatchObject(refusal);
  expect(await choose(true)).toBe(before);
  expect(await choose(true, "--executor", before)).toBe(before);
  await recordTask("SHUTDOWN");
  expect(await choose(true, "--executor", after)).toBe(after);
});
