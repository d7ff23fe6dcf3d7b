// Runs the overlay networking of the source tree that its argument names. The parent process stands in for the manager and
// the engine.
import { createRequire } from "node:module";
import { join } from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import type { DeepPartial, EndpointsMessage, Task } from "../../../packages/proto/gen/types.ts";
import type * as proto from "../../../packages/proto/src/index.ts";
import type * as clocks from "../../../packages/swarmd/src/shell/base/clock.ts";
import type * as logs from "../../../packages/swarmd/src/shell/base/log.ts";
import type * as gossips from "../../../packages/swarmd/src/shell/gossip/swarm-gossip.ts";
import type * as overlays from "../../../packages/swarmd/src/shell/worker/network/overlay-networks.ts";

export interface Request {
  readonly task?: DeepPartial<Task>;
  readonly goneTaskId?: string;
  readonly endpoints?: DeepPartial<EndpointsMessage>;
  /** Starts to sample the event loop, which itself takes CPU time. */
  readonly samplesLoop?: true;
}

export interface Reply {
  /** CPU time of this process alone. */
  readonly cpuMs: number;
  readonly blockMsMax: number;
}

const load = (path: string) =>
  createRequire(import.meta.url)(join(process.argv[2] ?? "", "packages", path));
const { getCodec }: typeof proto = load("proto/src/index.ts");
const { systemClock: clock }: typeof clocks = load("swarmd/src/shell/base/clock.ts");
const { createLogger }: typeof logs = load("swarmd/src/shell/base/log.ts");
const { SwarmGossip }: typeof gossips = load("swarmd/src/shell/gossip/swarm-gossip.ts");
const { OverlayNetworks }: typeof overlays = load(
  "swarmd/src/shell/worker/network/overlay-networks.ts",
);

const log = createLogger({ level: "warn" });
const networks = new OverlayNetworks({
  clock,
  log,
  gossip: new SwarmGossip({ host: "127.0.0.1", clock, log }),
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
const stream = new TransformStream<EndpointsMessage, EndpointsMessage>();
const writer = stream.writable.getWriter();
await networks.isOffered();
networks.configure(getCodec("Node").create({ id: "here" }));
networks.follow(
  {
    followEndpoints: () => stream.readable,
    followGateway: () => {
      throw new Error("the benchmark has no gateway");
    },
    reportDrained: async () => undefined,
    awaitDrained: async () => undefined,
    attachNetwork: async () => ({ attachmentId: "" }),
    detachNetwork: async () => undefined,
    reportContainerNames: async () => undefined,
  },
  [],
);

const delays = monitorEventLoopDelay({ resolution: 1 });
function reply(): void {
  const { system, user } = process.cpuUsage();
  process.send?.({ cpuMs: (system + user) / 1000, blockMsMax: delays.max / 1e6 } satisfies Reply);
}

process.on("disconnect", () => process.exit());
process.on("message", async ({ endpoints, goneTaskId, samplesLoop, task }: Request) => {
  if (task) networks.meet(getCodec("Task").create(task));
  if (goneTaskId) networks.taskGone(goneTaskId);
  if (endpoints) await writer.write(getCodec("EndpointsMessage").create(endpoints));
  if (samplesLoop) delays.enable();
  reply();
});
reply();
