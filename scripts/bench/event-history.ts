// Measures the event history in isolation: recording the deployment of many tasks, and searching a full history.
import { randomBytes } from "node:crypto";
import { getCodec } from "../../packages/proto/src/index.ts";
import { toTimestamp } from "../../packages/swarmd/src/core/lib/time.ts";
import { systemClock } from "../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { EventApi } from "../../packages/swarmd/src/shell/manager/api/event-api.ts";
import { aNode, aTask } from "../../packages/swarmd/src/testing/builders.ts";
import { ControlCaller } from "../../packages/swarmd/src/testing/control-caller.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { summarize } from "./statistics.ts";

const nodeCount = 1000;
const taskCount = 20_000;
const tasksPerCommit = 200;
const states = ["PENDING", "ASSIGNED", "PREPARING", "STARTING", "RUNNING"] as const;

export async function measureEventHistory(
  { signal }: Place,
  rounds: number,
): Promise<readonly Figure[]> {
  const control = new ControlCaller();
  const nodeIds = Array.from({ length: nodeCount }, randomId);
  for (const [number, id] of nodeIds.entries())
    control.add("node", aNode({ id, description: { hostname: `worker-${number}` } }));
  const api = new EventApi({
    clock: systemClock,
    log: silentLogger,
    view: () => control.store.view(),
    isReplaying: () => false,
  });
  const tasks = Array.from({ length: taskCount }, (_, slot) =>
    aTask({ id: randomId(), slot, nodeId: nodeIds[slot % nodeCount] ?? "" }),
  );
  let index = 0;
  const deploy = (): void => {
    for (const state of states) {
      for (let first = 0; first < taskCount; first += tasksPerCommit) {
        index += 1;
        const updatedAt = toTimestamp(systemClock.now());
        const events = tasks.slice(first, first + tasksPerCommit).map((old) => {
          const object = {
            ...old,
            meta: { ...old.meta, updatedAt },
            status: { ...old.status, state },
          };
          return { table: "task", kind: "update", object, old } as const;
        });
        api.handle({ index, events });
      }
    }
  };
  const search = (node = "") =>
    api.list(getCodec("ListEventsRequest").create({ node, newest: 100 }));
  const cases = {
    [`record ${taskCount * states.length} task events`]: deploy,
    "newest 100 events": () => search(),
    "newest 100 events of a node": () => search(nodeIds[0]),
    "search without a match": () => search(randomId()),
    "encode for a snapshot": () => api.save(),
  };
  const figures: Figure[] = [];
  for (const [name, run] of Object.entries(cases)) {
    const samples: number[] = [];
    // The first round warms up the JIT compiler.
    for (let round = 0; round <= rounds; round += 1) {
      signal.throwIfAborted();
      const before = process.cpuUsage();
      await run();
      const { system, user } = process.cpuUsage(before);
      if (round > 0) samples.push((system + user) / 1000);
    }
    figures.push({ name: `${name}, CPU`, unit: "ms", summary: summarize(samples) });
  }
  return figures;
}

function randomId(): string {
  return BigInt(`0x${randomBytes(16).toString("hex")}`).toString(36);
}
