// Conformance tests that every executor must pass. They use no test framework, so that they can be part of the package.
import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import type { DeepPartial, Node, Task, TaskSpec, Timestamp } from "@swarmkit/proto/types";
import { listTasksWithFiles } from "../shell/worker/executor/memory-files.ts";
import {
  type Controller,
  type Executor,
  ExecutorError,
  type OutputOptions,
  type OutputPiece,
  type TaskFile,
} from "../shell/worker/executor/port.ts";
import { aNode, aTask } from "./builders.ts";

/** The executor under test, and the task specs that the cases need. */
export interface ExecutorFixture {
  /** Opens an executor on the same host each time, to simulate a restart of swarmd. */
  open(): Promise<Executor>;
  /** Runs until it is stopped, and then exits promptly. */
  readonly lasting: DeepPartial<TaskSpec>;
  /** Exits immediately with code 3. */
  readonly failing: DeepPartial<TaskSpec>;
  /** Exits immediately with code 0. */
  readonly finishing: DeepPartial<TaskSpec>;
  /** Exits immediately, with code 0 if its secret `key` contains `hush`. */
  readonly reading: DeepPartial<TaskSpec>;
  /** Ignores the stop signal and has a short grace period. */
  readonly stubborn: DeepPartial<TaskSpec>;
  /** Resolves once the started `stubborn` task is ignoring the stop signal. */
  untilStubborn?(taskId: string): Promise<void>;
  /**
   * Writes the lines "one", "two" and "three" to stdout and "oops" to stderr, then runs until it is stopped. Writes
   * "bye" to stdout on shutdown.
   */
  readonly talking: DeepPartial<TaskSpec>;
  /** Fails to prepare, with an error that matches `reason`. */
  readonly impossible: { readonly spec: DeepPartial<TaskSpec>; readonly reason: RegExp };
}

export interface ContractCase {
  readonly name: string;
  run(fixture: ExecutorFixture): Promise<void>;
}

export const executorContract: readonly ContractCase[] = [
  {
    name: "a task is prepared, started, stopped and removed, leaving nothing",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const controller = executor.controller(theTask(fixture.lasting));
        await controller.prepare(unaborted);
        await controller.start(unaborted);
        const exit = controller.wait(unaborted);
        await controller.shutdown(unaborted);
        ok((await exit).exitCode !== undefined);
        await controller.remove(unaborted);
        deepEqual(await executor.list(), []);
      }),
  },
  {
    name: "wait returns the exit code of a task that failed",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const controller = await startTask(executor, theTask(fixture.failing));
        equal((await controller.wait(unaborted)).exitCode, 3);
      }),
  },
  {
    name: "wait returns exit code 0 for a task that completed",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const controller = await startTask(executor, theTask(fixture.finishing));
        equal((await controller.wait(unaborted)).exitCode, 0);
      }),
  },
  {
    name: "the exit code of a task that exited long ago can be read again",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const controller = await startTask(executor, theTask(fixture.failing));
        await controller.wait(unaborted);
        await controller.start(unaborted);
        equal((await controller.wait(unaborted)).exitCode, 3);
      }),
  },
  {
    name: "restart runs a task that has exited again, with the files that it is given",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const task = theTask(withKey(fixture.reading));
        const first = executor.controller(task);
        await first.prepare(unaborted, [{ ...keyFile, data: Buffer.from("wrong") }]);
        await first.start(unaborted);
        ok((await first.wait(unaborted)).exitCode !== 0);
        const second = executor.controller(task);
        await second.restart?.(unaborted, [keyFile]);
        equal((await second.wait(unaborted)).exitCode, 0);
        deepEqual(listTasksWithFiles(contractNodeId), []);
      }),
  },
  {
    name: "a task that cannot be prepared is rejected with the reason",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const controller = executor.controller(theTask(fixture.impossible.spec));
        await rejects(controller.prepare(unaborted, [keyFile]), (error: unknown) => {
          ok(error instanceof ExecutorError);
          ok(!error.retryable, `"${error.message}" must not be retryable`);
          ok(fixture.impossible.reason.test(error.message), error.message);
          return true;
        });
        deepEqual(listTasksWithFiles(contractNodeId), []);
        await controller.shutdown(unaborted);
        await controller.remove(unaborted);
      }),
  },
  {
    name: "prepare and start are idempotent",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const controller = executor.controller(theTask(fixture.lasting));
        await controller.prepare(unaborted);
        await controller.prepare(unaborted);
        await controller.start(unaborted);
        const before = await controller.containerStatus();
        await controller.prepare(unaborted);
        await controller.start(unaborted);
        deepEqual(await controller.containerStatus(), before);
        equal((await executor.list()).length, 1);
      }),
  },
  {
    name: "stopping and removing a task that never existed succeeds",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const controller = executor.controller(theTask(fixture.lasting));
        await controller.shutdown(unaborted);
        await controller.terminate(unaborted);
        await controller.remove(unaborted);
        await executor.removeOrphan("no-such-task");
      }),
  },
  {
    name: "a task that ignores the stop is killed after its grace period",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const task = theTask(fixture.stubborn);
        const controller = await startTask(executor, task);
        await fixture.untilStubborn?.(task.id);
        await controller.shutdown(unaborted);
        equal((await controller.wait(unaborted)).exitCode, 137);
      }),
  },
  {
    name: "terminate kills at once",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const controller = await startTask(executor, theTask(fixture.lasting));
        await controller.terminate(unaborted);
        equal((await controller.wait(unaborted)).exitCode, 137);
      }),
  },
  {
    name: "an aborted wait rejects and leaves the task running",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const controller = await startTask(executor, theTask(fixture.lasting));
        const abort = new AbortController();
        const wait = controller.wait(abort.signal);
        abort.abort();
        await rejects(wait);
        await controller.shutdown(unaborted);
        ok((await controller.wait(unaborted)).exitCode !== 0);
      }),
  },
  {
    name: "a running task is adopted by the executor that comes after a restart",
    run: async (fixture) => {
      const task = theTask(fixture.lasting);
      const before = await open(fixture);
      const status = await (await startTask(before, task)).containerStatus();
      await before.close();
      await withExecutor(fixture, async (after) => {
        const controller = after.controller(task);
        await controller.prepare(unaborted);
        await controller.start(unaborted);
        deepEqual(await controller.containerStatus(), status);
        const wait = controller.wait(unaborted);
        await controller.shutdown(unaborted);
        ok((await wait).exitCode !== 0);
      });
    },
  },
  {
    name: "a task that exited while swarmd was down still reports its exit code",
    run: async (fixture) => {
      const task = theTask(fixture.failing);
      const before = await open(fixture);
      const controller = await startTask(before, task);
      await controller.wait(unaborted);
      controller.close();
      await before.close();
      await withExecutor(fixture, async (after) => {
        equal((await after.controller(task).wait(unaborted)).exitCode, 3);
      });
    },
  },
  {
    name: "a task reads its files, and leaves none when it has ended",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const controller = executor.controller(theTask(withKey(fixture.reading)));
        await controller.prepare(unaborted, [keyFile]);
        await controller.start(unaborted);
        equal((await controller.wait(unaborted)).exitCode, 0);
        deepEqual(listTasksWithFiles(contractNodeId), []);
      }),
  },
  {
    name: "a prepared task's files survive a restart, and are removed even if it never ran",
    run: async (fixture) => {
      const [reader, idler] = [withKey(fixture.reading), withKey(fixture.lasting)].map(theTask);
      ok(reader !== undefined && idler !== undefined);
      const before = await open(fixture);
      for (const task of [reader, idler]) {
        await before.controller(task).prepare(unaborted, [keyFile]);
      }
      await before.close();
      await withExecutor(fixture, async (after) => {
        const controller = after.controller(reader);
        await controller.start(unaborted);
        equal((await controller.wait(unaborted)).exitCode, 0);
        await after.controller(idler).remove(unaborted);
        deepEqual(listTasksWithFiles(contractNodeId), []);
      });
    },
  },
  {
    name: "an orphaned container of an unknown task is listed and can be removed",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const task = theTask(fixture.lasting);
        await startTask(executor, task);
        deepEqual(await executor.list(), [{ taskId: task.id, isRunning: true }]);
        await executor.removeOrphan(task.id);
        deepEqual(await executor.list(), []);
      }),
  },
  {
    name: "waiting for a task whose container is gone fails permanently",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const controller = executor.controller(theTask(fixture.lasting));
        await rejects(controller.wait(unaborted), (error: unknown) => {
          ok(error instanceof ExecutorError && !error.retryable);
          return true;
        });
      }),
  },
  {
    name: "output can be followed until the task ends, and read again in parts until it is removed",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const task = theTask(fixture.talking);
        const controller = await startTask(executor, task);
        const followed = new Output();
        for await (const pieces of executor.logs(task, everything(true), unaborted)) {
          followed.add(pieces);
          if (followed.lines.length === 4) void controller.shutdown(unaborted);
        }
        deepEqual(followed.of("LOG_STREAM_STDOUT"), ["one", "two", "three", "bye"]);
        deepEqual(followed.of("LOG_STREAM_STDERR"), ["oops"]);
        const read = async (options: Partial<OutputOptions>): Promise<readonly string[]> => {
          const output = new Output();
          const wanted = { ...everything(false), ...options };
          for await (const pieces of executor.logs(task, wanted, unaborted)) output.add(pieces);
          return output.lines.map(({ text }) => text);
        };
        const streams = ["LOG_STREAM_STDOUT"] as const;
        deepEqual(await read({ streams }), ["one", "two", "three", "bye"]);
        deepEqual(await read({ streams: ["LOG_STREAM_STDERR"] }), ["oops"]);
        equal((await read({ linesMax: 3 })).length, 3);
        deepEqual(await read({ linesMax: 1 }), ["bye"]);
        deepEqual(await read({ linesMax: 0 }), []);
        const since = followed.lines.find(({ text }) => text === "bye")?.timestamp;
        deepEqual(await read({ since }), ["bye"]);
      }),
  },
  {
    name: "following output stops when it is aborted",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const task = theTask(fixture.talking);
        await startTask(executor, task);
        const abort = new AbortController();
        for await (const _ of executor.logs(task, everything(true), abort.signal)) abort.abort();
        // Skip the existing output. The task writes nothing more.
        const quiet = new AbortController();
        const wanted = { ...everything(true), linesMax: 0 };
        const reading = (async () => {
          for await (const _ of executor.logs(task, wanted, quiet.signal))
            throw new Error("output");
        })();
        quiet.abort();
        await reading;
      }),
  },
  {
    name: "reading the output of a task that no longer exists fails with the reason",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const output = executor.logs(theTask(fixture.talking), everything(false), unaborted);
        await rejects(output[Symbol.asyncIterator]().next(), (error: unknown) => {
          ok(error instanceof ExecutorError && /has been removed/.test(error.message));
          return true;
        });
      }),
  },
  {
    name: "describe returns the node description",
    run: (fixture) =>
      withExecutor(fixture, async (executor) => {
        const { hostname, platform, resources } = await executor.describe();
        ok(hostname !== "" && platform?.os !== "" && platform?.architecture !== "");
        ok((resources?.nanoCpus ?? 0) > 0 && (resources?.memoryBytes ?? 0) > 0);
      }),
  },
];

const unaborted: AbortSignal = new AbortController().signal;
/** Unique per process, because tests of several executors may run concurrently on this host. */
const contractNodeId = `node-contract-${process.pid}`;
const keyFile: TaskFile = {
  path: "/run/secrets/key",
  data: new TextEncoder().encode("hush"),
  mode: 0o444,
  uid: 0,
  gid: 0,
};

/** Selects stdout and stderr from the beginning. */
function everything(isFollowed: boolean): OutputOptions {
  const streams = ["LOG_STREAM_STDOUT", "LOG_STREAM_STDERR"] as const;
  return { streams, isFollowed, linesMax: Infinity, since: undefined };
}

/** Collects output lines in the order received. */
class Output {
  readonly lines: {
    readonly stream: string;
    readonly text: string;
    readonly timestamp: Timestamp | undefined;
  }[] = [];

  add(pieces: readonly OutputPiece[]): void {
    for (const { stream, data, timestamp } of pieces) {
      const line = new TextDecoder().decode(data);
      ok(line.endsWith("\n"), `unterminated line: ${line}`);
      this.lines.push({ stream, text: line.slice(0, -1), timestamp });
    }
  }

  of(stream: string): readonly string[] {
    return this.lines.filter((line) => line.stream === stream).map(({ text }) => text);
  }
}

let taskCount = 0;

/** Creates a unique task, so that a failing case does not affect the others. */
function theTask(spec: DeepPartial<TaskSpec>): Task {
  taskCount += 1;
  const id = `contract-${process.pid}-${taskCount}`;
  return aTask({ id, nodeId: contractNodeId, slot: taskCount, spec });
}

/** Adds a reference to the secret `key` to a spec. */
function withKey(spec: DeepPartial<TaskSpec>): DeepPartial<TaskSpec> {
  const secrets = [{ secretId: "key-id", secretName: "key", file: { name: "key" } }];
  return { ...spec, container: { ...spec.container, secrets } };
}

async function startTask(executor: Executor, task: Task): Promise<Controller> {
  const controller = executor.controller(task);
  await controller.prepare(unaborted);
  await controller.start(unaborted);
  return controller;
}

async function open(fixture: ExecutorFixture): Promise<Executor> {
  const executor = await fixture.open();
  const node: Node = aNode({ id: contractNodeId });
  await executor.configure(node);
  return executor;
}

/** Runs `body` with an executor, then removes any tasks left on the host. */
async function withExecutor(
  fixture: ExecutorFixture,
  body: (executor: Executor) => Promise<void>,
): Promise<void> {
  const executor = await open(fixture);
  try {
    await body(executor);
  } finally {
    for (const { taskId } of await executor.list()) await executor.removeOrphan(taskId);
    await executor.close();
  }
}
