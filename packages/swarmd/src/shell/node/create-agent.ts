// Wires the agent to the node's other components: manager selection, certificate renewal and storage plugins.

import { join } from "node:path";
import { services } from "@swarmkit/proto";
import type { PulledImage } from "@swarmkit/proto/types";
import { usagePathPrefix } from "../../core/usage/usage.ts";
import { systemClock } from "../base/clock.ts";
import type { SwarmdError } from "../base/errors.ts";
import type { Logger } from "../base/log.ts";
import type { SwarmdFlags } from "../base/swarmd-flags.ts";
import type { SwarmGossip } from "../gossip/swarm-gossip.ts";
import { RpcClient } from "../grpc/client/client.ts";
import { fetchBlob } from "../grpc/client/fetch-blob.ts";
import { NodePlugins } from "../plugins/csi/node-plugins.ts";
import { Agent } from "../worker/agent/agent.ts";
import { type ExchangeTarget, readOnlyTarget } from "../worker/agent/exchange-target.ts";
import { forwardTarget } from "../worker/agent/forward-target.ts";
import { HostMonitor } from "../worker/agent/host-monitor.ts";
import { Journal } from "../worker/agent/journal.ts";
import type { LeaseRunner } from "../worker/agent/lease-runner.ts";
import type { ProbePace } from "../worker/agent/probe-pace.ts";
import { projectTarget } from "../worker/agent/project-target.ts";
import { pullAheadTarget } from "../worker/agent/pull-ahead-target.ts";
import { pullTarget } from "../worker/agent/pull-target.ts";
import { LogArchive } from "../worker/logs/log-archive.ts";
import type { UsageSampler } from "../worker/usage/usage-sampler.ts";
import { journalPath, type NodeParts } from "./assemble-node.ts";
import type { ConditionKeeper } from "./condition-keeper.ts";
import { describeNode } from "./describe-node.ts";
import type { ClientEntry } from "./floating-ip/client-entry.ts";
import { askInTurn, connectDispatcher, listBlobHolders, toDialTarget } from "./manager-calls.ts";
import { recoverRoot } from "./root-recovery.ts";

const timeoutMs = 15_000;

export interface NodeAgentOptions {
  readonly flags: SwarmdFlags;
  readonly log: Logger;
  readonly condition: ConditionKeeper;
  readonly gossip: SwarmGossip;
  readonly entry: ClientEntry;
  readonly pace: ProbePace;
  readonly usage: UsageSampler;
  /** Called on an unrecoverable error. The process must exit. */
  readonly fatal: (error: Error) => void;
}

/** Opens the task journal and creates the agent without starting it. */
export async function createAgent(parts: NodeParts, options: NodeAgentOptions): Promise<Agent> {
  const { executor, updates, paths, renewer, route, security, supervisor } = parts;
  const { entry, fatal, flags, gossip, log } = options;
  // With --join-addr there are no other managers to try, so the node exits if all of these belong to another swarm. A
  // manager can continue from its own log.
  let hasOtherWays = flags.join === undefined || security.identity.role === "swarm-manager";
  const candidates = new Set(flags.join?.addresses);
  const recovery = {
    keeper: parts.keeper,
    log,
    foreign: (error: SwarmdError, address: string) => {
      candidates.delete(address);
      if (hasOtherWays || candidates.size > 0) log.warn(error.message);
      else fatal(error);
    },
  };
  const storage = new NodePlugins(parts.storagePlugins, log);
  const host = createHostMonitor(parts, options);
  const connect = async (): ReturnType<typeof connectDispatcher> => {
    // Registering makes the node READY, and whoever sees that may use its control socket next.
    await supervisor.firstListen;
    const target = route.next();
    if (target !== undefined) return await connectDispatcher(target, security.identity);
    // The only manager may be the local one, which is still starting.
    await supervisor.firstStart;
    return await connectDispatcher(route.next(), security.identity);
  };
  executor.connectImages?.((request, signal) =>
    fetchBlob(listBlobHolders(route.renewalTargets(), security.identity), request, signal),
  );
  await executor.collectImages?.(join(paths.worker, "images.json"), (it) => judgeImages(parts, it));
  const directory = join(paths.worker, "logs");
  return new Agent({
    executor,
    journal: await Journal.open(journalPath(paths), log),
    logArchive: await LogArchive.open({ directory, clock: systemClock, wallNow: Date.now, log }),
    connect,
    clock: systemClock,
    prng: Math.random,
    host,
    describe: () =>
      describeNode(executor, {
        identity: security.identity,
        flags,
        storage,
        host,
        floatingIp: entry.report,
      }),
    handOver: () => entry.handOver(),
    exchangeTargets: await listTargets(parts, options),
    openRepository: supervisor.openRepository,
    links: parts.links,
    notesDirectory: join(paths.worker, "directories"),
    openLeases: () => openLeases(parts, log),
    callForVolume: (request) => storage.perform(request),
    log,
    observer: {
      sessionMessage: (message) => {
        gossip.hear(message);
        entry.observe(message);
        updates.observe(message);
      },
      registered: () => {
        hasOtherWays = true;
        route.reached();
      },
      sessionLost: ({ code }) => {
        if (code === "leader-lost") {
          route.leaderLost();
          return;
        }
        const { current } = route;
        route.lost();
        if (current?.kind === "remote") void recoverRoot(code, current.address, recovery);
        // Request a certificate to confirm the removal.
        if (code === "node-removed") renewer.force();
      },
    },
  });
}

async function openLeases(parts: NodeParts, log: Logger): Promise<LeaseRunner> {
  const { LeaseClient } = await import("./lease-client.ts");
  const { LeaseRunner } = await import("../worker/agent/lease-runner.ts");
  return new LeaseRunner({ source: new LeaseClient(parts), clock: systemClock, log });
}

async function listTargets(
  { executor, paths }: NodeParts,
  { usage }: NodeAgentOptions,
): Promise<readonly ExchangeTarget[]> {
  const projects = await executor.openProjects?.(join(paths.worker, "projects"), async (...parts) =>
    (await import("../worker/local-data/keep-files.ts")).keepFiles(...parts),
  );
  return [
    readOnlyTarget(usagePathPrefix, (query) => usage.serve(query)),
    pullTarget((taskName) => executor.findPull?.(taskName)),
    ...(executor.pullAhead ? [pullAheadTarget(executor.pullAhead.bind(executor))] : []),
    ...(executor.connectToTask ? [forwardTarget(executor.connectToTask)] : []),
    ...(projects ? [projectTarget(projects)] : []),
  ];
}

function createHostMonitor(
  { executor, paths }: NodeParts,
  { condition, log, pace }: NodeAgentOptions,
): HostMonitor {
  const host = new HostMonitor({
    executor,
    stateDirectory: paths.root,
    descriptionFile: join(paths.worker, "description.pb"),
    pace,
    clock: systemClock,
    log,
  });
  condition.follow(() => host.faults);
  return host;
}

/** Asks the leader, through any manager, for the IDs of the images that this node may remove. */
function judgeImages(
  { route, security }: NodeParts,
  images: readonly PulledImage[],
): Promise<readonly string[]> {
  return askInTurn(route.renewalTargets(), async (target) => {
    const { address, trust } = toDialTarget(target, security.identity);
    const client = new RpcClient(address, trust);
    try {
      return (await client.call(services.Leftovers.JudgeImages, { images }, { timeoutMs }))
        .removableIds;
    } finally {
      client.close();
    }
  });
}
