// Measures the CPU time from a key press until `swarmctl top` has written the new screen. It runs the built UI, in
// color, over the real view store. The swarm and the terminal are simulated, and tasks change before every key, so no
// key is answered from the row cache.
import { resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { getCodec } from "../../packages/proto/src/index.ts";
import {
  aNode,
  aService,
  aTask,
  secondsAgo,
  testNowMs,
} from "../../packages/swarmctl/src/testing/builders.ts";
import { FakeSession } from "../../packages/swarmctl/src/testing/fake-session.ts";
import { FakeTerminal } from "../../packages/swarmctl/src/testing/fake-terminal.ts";
import type { Figure } from "./report.ts";
import { summarize } from "./statistics.ts";

const nodesCount = 1000;
const servicesCount = 200;
const tasksCount = 20_000;
const changesPerKey = 100;
const keyIntervalMs = 100;
/** Ink ends each frame by leaving synchronized output mode. */
const frameEnd = "\u001b[?2026l";

/** Each key changes the screen. */
const keysByName: Readonly<Record<string, readonly string[]>> = {
  "switch views": [..."5354"],
  "move one row": [..."jjjk"],
  "move one page": ["\u001b[6~", "\u001b[6~", "G", "g"],
  sort: [..."AS>NCM"],
  filter: [..."/e-17\r"],
};

export async function measureTopKeys(
  { signal }: { readonly signal: AbortSignal },
  rounds: number,
): Promise<readonly Figure[]> {
  const { runTop } = await loadInColor();
  const session = createSession();
  const terminal = new FakeTerminal(160, 50);
  const { stdin, stdout } = terminal;
  const end = runTop(
    {
      session,
      stdin,
      stdout,
      target: "bench",
      isReadOnly: false,
      hasColor: true,
      now: () => testNowMs,
    },
    signal,
  );
  await terminal.waitFor("service-1");
  const samples: { readonly name: string; readonly cpuMs: number }[] = [];
  for (let round = 0; round < rounds; round += 1) {
    for (const [name, keys] of Object.entries(keysByName)) {
      for (const key of keys) {
        await setTimeout(keyIntervalMs, undefined, { signal });
        changeTasks(session, samples.length + 1);
        const before = process.threadCpuUsage();
        terminal.type(key);
        await Promise.race([terminal.waitFor(frameEnd), end]);
        const { user, system } = process.threadCpuUsage(before);
        samples.push({ name, cpuMs: (user + system) / 1000 });
      }
    }
  }
  terminal.type("q");
  await end;
  return [...Map.groupBy(samples, ({ name }) => name)].map(([name, group]) => ({
    name: `top with ${nodesCount} nodes and ${tasksCount} tasks, main-thread CPU per key: ${name}`,
    unit: "ms",
    summary: summarize(group.map(({ cpuMs }) => cpuMs)),
  }));
}

/** Ink detects color support from the real process when it loads. */
async function loadInColor(): Promise<{
  runTop(props: object, signal: AbortSignal): Promise<unknown>;
}> {
  const isForced = "FORCE_COLOR" in process.env;
  process.env["FORCE_COLOR"] ??= "1";
  const loaded = await import(resolve("packages/swarmctl/dist/swarmctl-ui.mjs"));
  if (!isForced) delete process.env["FORCE_COLOR"];
  return loaded;
}

/** A permutation of the task numbers, so that no column arrives sorted. */
function scatter(number: number): number {
  return (number * 7919) % tasksCount;
}

function taskAt(number: number, version = 0): ReturnType<typeof aTask> {
  return aTask(`service-${number % servicesCount}`, 1 + Math.floor(number / servicesCount), {
    id: `task${number}`.padEnd(25, "x"),
    meta: { version: { index: 100 + version } },
    nodeId: `nodehost-${Math.floor((scatter(number) * nodesCount) / tasksCount)}id`,
    status: { state: "RUNNING", timestamp: secondsAgo(scatter(number + version)) },
  });
}

function changeTasks(session: FakeSession, version: number): void {
  const events = Array.from({ length: changesPerKey }, (_, index) => ({
    action: "WATCH_ACTION_UPDATE" as const,
    object: { task: taskAt(scatter(version * changesPerKey + index), version) },
  }));
  session.store.apply(getCodec("WatchMessage").create({ events }));
  session.flush();
}

function createSession(): FakeSession {
  const nodes = Array.from({ length: nodesCount }, (_, number) => aNode(`host-${number}`));
  const services = Array.from({ length: servicesCount }, (_, number) => {
    const service = aService(`service-${number}`);
    return {
      ...service,
      spec: { ...service.spec, replicated: { replicas: tasksCount / servicesCount } },
    };
  });
  const tasks = Array.from({ length: tasksCount }, (_, number) => taskAt(scatter(number)));
  const sample = (number: number) => ({
    cpuCores: scatter(number) / tasksCount,
    memoryBytes: scatter(7 * number) * 2 ** 14,
  });
  const history = Array.from({ length: 12 }, (_, number) => sample(number));
  const usage = getCodec("GetUsageResponse").create({
    nodes: nodes.map(({ id = "" }, number) => ({
      nodeId: id,
      latest: sample(number),
      history,
      cpuCount: 1,
      memoryTotalBytes: 2 ** 30,
    })),
    services: services.map(({ id = "" }, number) => ({
      serviceId: id,
      latest: sample(number),
      history,
    })),
    tasks: tasks.map(({ id = "", nodeId = "" }, number) => ({
      taskId: id,
      nodeId,
      latest: sample(number),
      history,
    })),
  });
  const session = new FakeSession({ nodes, services, tasks });
  session.answers.usage = async ({ withTasks, nodeIds = [] }) => {
    // A manager's answer arrives after the frame of the key that asked for it.
    await setTimeout(keyIntervalMs / 5);
    const wanted = new Set(nodeIds);
    return {
      ...usage,
      tasks: withTasks
        ? usage.tasks.filter(({ nodeId }) => wanted.size === 0 || wanted.has(nodeId))
        : [],
    };
  };
  return session;
}
