import { getCodec } from "@swarmkit/proto";
import type { AnnounceShutdownResponse, Task } from "@swarmkit/proto/types";
import { endedTaskIdsOf, type StopReason, stopReasonOf } from "@swarmkit/spec/fitness";
import { beforeEach, expect, test } from "vitest";
import { drainMsMax, lingerMs } from "../../../core/agent/task-machine.ts";
import { aNode, aTask } from "../../../testing/builders.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import { DispatcherError } from "./dispatcher-connection.ts";
import { StopReporter } from "./stop-reporter.ts";

const networks = [
  { network: getCodec("Network").create({ id: "back" }), addresses: ["10.0.0.7/24"] },
];
const running = (id: string): Task => aTask({ id, networks, status: { state: "RUNNING" } });

let clock: ManualClock;
let tasks: readonly Task[];
let drained: PromiseWithResolvers<void>;
let reporter: StopReporter;

beforeEach(() => {
  clock = new ManualClock();
  tasks = [running("dead"), running("alive")];
  drained = Promise.withResolvers();
  reporter = new StopReporter({
    executor: { list: async () => [{ taskId: "alive", isRunning: true }] },
    tasks: () => tasks,
    drained: () => drained.promise,
    clock,
    log: silentLogger,
  });
});

function connect(announceShutdown: () => Promise<AnnounceShutdownResponse>): void {
  reporter.began({ announceShutdown });
}

const withdrawing = async () => ({ withdrawnTaskIds: ["alive"] });
const failing = (code: "unimplemented" | "leader-lost") => () =>
  Promise.reject(new DispatcherError(code, code));

/** Returns how long the announcement takes. `events` happen at their times. */
async function measureMs(reason: StopReason, events: Record<number, () => void> = {}) {
  let isDone = false;
  void reporter.announce(reason).then(() => {
    isDone = true;
  });
  for (let ms = 0; ; ms += 100) {
    events[ms]?.();
    await new Promise(setImmediate);
    if (isDone) return ms;
    clock.advance(100);
  }
}

test("a shutdown waits for the other nodes, and then for requests in progress", async () => {
  connect(withdrawing);
  expect(await measureMs("shutdown", { 700: drained.resolve })).toBe(700 + lingerMs);
});

test.each([
  { what: "nothing is withdrawn", answer: async () => ({ withdrawnTaskIds: [] }), ms: 0 },
  { what: "the leader is Docker's", answer: failing("unimplemented"), ms: 0 },
  { what: "a node does not confirm", answer: withdrawing, ms: drainMsMax },
  { what: "there is no quorum", answer: failing("leader-lost"), ms: drainMsMax },
])("a shutdown waits $ms ms if $what", async ({ answer, ms }) => {
  connect(answer);
  expect(await measureMs("shutdown")).toBe(ms);
});

test("a shutdown is announced again to the next leader", async () => {
  connect(failing("leader-lost"));
  drained.resolve();
  expect(await measureMs("shutdown", { 2000: () => connect(withdrawing) })).toBe(2000 + lingerMs);
});

test("a restart waits for a session that is being renewed, but not for a lost one", async () => {
  expect(await measureMs("restart")).toBe(0);
  reporter.renewing();
  const renew = () => connect(async () => ({ withdrawnTaskIds: [] }));
  expect(await measureMs("restart", { 300: renew })).toBe(300);
});

async function describeNode() {
  const description = getCodec("NodeDescription").create({ engine: {} });
  return aNode({ description: await reporter.complete(description) });
}

test("a stopping node that registers again repeats its reason", async () => {
  expect(stopReasonOf(await describeNode())).toBeUndefined();
  await measureMs("shutdown");
  expect(stopReasonOf(await describeNode())).toBe("shutdown");
});

test.each([
  { what: "has not been seen to exit", change: {}, ended: ["dead"] },
  { what: "has exited", change: { status: { state: "FAILED" } }, ended: ["dead"] },
  { what: "has been shut down", change: { desiredState: "SHUTDOWN" }, ended: [] },
  { what: "runs again", change: { status: { state: "RUNNING", message: "restarted" } }, ended: [] },
] as const)("ended tasks are $ended if the one without a container $what", async (row) => {
  reporter.resume(tasks);
  await describeNode();
  tasks = [aTask({ ...running("dead"), ...row.change }), running("alive")];
  expect(tasks.map((it) => reporter.noteRestart(it))).toEqual([row.what === "runs again", false]);
  expect(endedTaskIdsOf(await describeNode())).toEqual(row.ended);
});
