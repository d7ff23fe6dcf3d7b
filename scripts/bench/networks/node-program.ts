// Runs a node's overlay networking against a stub manager and engine, and measures how long it takes to apply endpoint
// updates to the kernel. Runs in its own network and mount namespaces.
import { join } from "node:path";
import type { EndpointsMessage } from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { systemClock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import { createLogger } from "../../../packages/swarmd/src/shell/base/log.ts";
import { SwarmGossip } from "../../../packages/swarmd/src/shell/gossip/swarm-gossip.ts";
import { OverlayNetworks } from "../../../packages/swarmd/src/shell/worker/network/overlay-networks.ts";
import { EndpointCrowd } from "../../../packages/swarmd/src/testing/endpoint-crowd.ts";
import { runOrThrow } from "../../lib/base/run.ts";

const askingMs = 1000;
const [endpointCount = 5000, changeCount = 20] = process.argv.slice(2).map(Number);
const crowd = new EndpointCrowd(endpointCount);
const told: EndpointsMessage[] = [];
let wake = (): void => undefined;
let reported: (taskIds: readonly string[]) => void = () => undefined;

const source = {
  async *followEndpoints(): AsyncGenerator<EndpointsMessage> {
    while (true) {
      for (let next = told.shift(); next !== undefined; next = told.shift()) yield next;
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  },
  followGateway: () => {
    throw new Error("the benchmark has no gateway");
  },
  reportDrained: async ({ taskIds }: { readonly taskIds: readonly string[] }): Promise<void> =>
    reported(taskIds),
  awaitDrained: async (): Promise<void> => undefined,
  attachNetwork: async (): Promise<{ readonly attachmentId: string }> => ({ attachmentId: "" }),
  detachNetwork: async (): Promise<void> => undefined,
  reportContainerNames: async (): Promise<void> => undefined,
};
const log = createLogger({ level: "warn" });
const networks = new OverlayNetworks({
  clock: systemClock,
  log,
  gossip: new SwarmGossip({ host: "127.0.0.1", clock: systemClock, log }),
  engine: {
    socketPath: "",
    findDriver: async () => undefined,
    removeUnused: async () => undefined,
    reconnect: async () => [],
    readHostAddresses: async () => new Map(),
    listSandboxes: async function* () {},
    readContainerNames: async () => undefined,
  },
});
await networks.isOffered();
networks.configure(getCodec("Node").create({ id: crowd.nodeId }));

/** Returns the milliseconds from sending an update until the node reports that the kernel has applied it. */
async function measure(message: EndpointsMessage, taskId: string): Promise<number> {
  const done = new Promise<void>((resolve) => {
    reported = (taskIds) => taskIds.includes(taskId) && resolve();
  });
  const start = performance.now();
  told.push(message);
  wake();
  await done;
  return performance.now() - start;
}

/** Measures DNS responses per second when a task on this node resolves a service name. */
async function measureAnswers(): Promise<number> {
  const { server, task, namespace } = crowd.nameServer;
  const inside = [`--net=/run/netns/${namespace}`, "--"];
  await runOrThrow("nsenter", [...inside, "ip", "addr", "add", `${task}/32`, "dev", "lo"]);
  const program = join(import.meta.dirname, "questions-program.ts");
  const words = [process.execPath, program, task, server, String(askingMs), "web-1"];
  return Number((await runOrThrow("nsenter", [...inside, ...words])).stdout);
}

const whole = crowd.whole();
const first = crowd.change(0);
const merged = new Map([...whole.endpoints, ...first.message.endpoints].map((e) => [e.id, e]));
networks.follow(source, []);
const allMs = await measure({ ...whole, endpoints: [...merged.values()] }, first.taskId);
const changesMs: number[] = [];
for (let count = 1; count <= changeCount; count += 1) {
  const { message, taskId } = crowd.change(count);
  changesMs.push(await measure(message, taskId));
}
const answersPerSecond = await measureAnswers();
process.stdout.write(`${JSON.stringify({ allMs, changesMs, answersPerSecond })}\n`, () =>
  process.exit(0),
);
