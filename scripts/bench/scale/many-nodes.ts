// Runs many nodes in one process, for benchmarks such as `mass-join`. Each node joins with the token, using its own
// connections and certificate, and then runs an agent with a fake executor. The process reports when the request is
// complete. Each later message is a manager's address, to which it replies with the state of its nodes.
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { systemClock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../../packages/swarmd/src/shell/base/log.ts";
import { fetchRoot, joinSwarm } from "../../../packages/swarmd/src/shell/identity/join/join.ts";
import { JoinAddresses } from "../../../packages/swarmd/src/shell/identity/join/join-addresses.ts";
import {
  type NodeIdentity,
  toNodeIdentity,
} from "../../../packages/swarmd/src/shell/identity/node-identity.ts";
import { describeNode } from "../../../packages/swarmd/src/shell/node/describe-node.ts";
import { parseFlags } from "../../../packages/swarmd/src/shell/node/flags.ts";
import { connectDispatcher } from "../../../packages/swarmd/src/shell/node/manager-calls.ts";
import { Remotes } from "../../../packages/swarmd/src/shell/node/remotes.ts";
import { tuneCollector } from "../../../packages/swarmd/src/shell/node/tune-collector.ts";
import { Agent } from "../../../packages/swarmd/src/shell/worker/agent/agent.ts";
import type { AgentJournal } from "../../../packages/swarmd/src/shell/worker/agent/journal.ts";
import { FakeExecutor, FakeHost } from "../../../packages/swarmd/src/shell/worker/executor/fake.ts";
import { describeError, say } from "../../lib/base/run.ts";
import { paceAssignments } from "./pace-assignments.ts";
import { simulateUsage } from "./simulated-usage.ts";

/** The request from the parent process. */
export interface ManyNodes {
  /** What to create: running agents, certificates only, or connections that make one call each. */
  readonly as: "agents" | "certificates" | "connections";
  readonly count: number;
  /** Whether agents serve usage reports. */
  readonly hasUsage?: boolean;
  /** The number of nodes that start concurrently. */
  readonly atOnce: number;
  /** Manager addresses. A node connects to one of them and fails over to another. */
  readonly addresses: readonly string[];
  readonly token: string;
}

/** The reply sent when the request is complete. */
export interface ManyNodesResult {
  /** The number of joins that failed and were retried. */
  readonly retries: number;
  readonly error?: string;
}

/** The state of the nodes, as seen by their agents. */
export interface CrowdState {
  /** The number of running tasks. */
  readonly running: number;
  /** The number of nodes that have a session. */
  readonly inSession: number;
  /** The number of sessions lost since startup. */
  readonly lostSessions: number;
  /** The number of sessions with the specified manager. */
  readonly withManager: number;
}

/** The delay before retrying a failed join, as a service manager would by restarting swarmd. */
const retryDelayMs = 1000;
const triesMax = 20;

/** Stores nothing: these agents never restart, and must not compete with the manager for the disk. */
const forgetful: AgentJournal = {
  load: async () => [],
  put: () => {},
  delete: () => {},
  flush: async () => {},
};

/** The number of lost sessions, by reason. */
const lostSessions = new Map<string, number>();
/**
 * Cached counts of running tasks by host, undefined after a change. Recounting would take CPU time from the manager.
 */
const runningCounts = new Map<FakeHost, number | undefined>();
/** The address of each node's manager, by node number. */
const inSession = new Map<number, string>();
let retries = 0;

async function run(request: ManyNodes): Promise<void> {
  let begun = 0;
  const runOneByOne = async (): Promise<void> => {
    while (begun < request.count) {
      begun += 1;
      await runOne(request, begun);
    }
  };
  await Promise.all(Array.from({ length: request.atOnce }, runOneByOne));
}

async function runOne(request: ManyNodes, number: number): Promise<void> {
  if (request.as === "connections") {
    await fetchRoot(request.addresses[0] ?? "");
    return;
  }
  const identity = await joinUntilIn(request);
  if (request.as === "agents") await startAgent(request, { number, identity });
}

async function joinUntilIn({ addresses, token }: ManyNodes): Promise<NodeIdentity> {
  const managers = new JoinAddresses(addresses);
  for (let tries = 1; ; tries += 1) {
    try {
      const files = await joinSwarm({ managers, token, mustBeManager: false });
      return toNodeIdentity(files, "the manager's response");
    } catch (error) {
      if (tries >= triesMax) throw error;
      retries += 1;
      await new Promise((resolve) => setTimeout(resolve, retryDelayMs));
    }
  }
}

/** Resolves when the manager has registered the node. */
async function startAgent(
  { addresses, hasUsage }: ManyNodes,
  { number, identity }: { readonly number: number; readonly identity: NodeIdentity },
): Promise<void> {
  const hostname = `node-${number}`;
  const host = new FakeHost();
  host.watch(() => runningCounts.set(host, undefined));
  const executor = new FakeExecutor({ clock: systemClock, hostname, host });
  const command = parseFlags(["--hostname", hostname]);
  if (command.kind !== "run") throw new Error("the flags did not parse as a run command");
  const { flags } = command;
  const { promise, resolve } = Promise.withResolvers<void>();
  const prng = createPrng(number);
  const remotes = await Remotes.open("", addresses);
  let address = "";
  // A description has the host's addresses. If one changed, every agent would open a new session during a measurement.
  const description = await describeNode(executor, { identity, flags });
  const agent: Agent = new Agent({
    ...(hasUsage && { exchangeTargets: simulateUsage(() => agent.tasks()) }),
    executor,
    journal: forgetful,
    connect: async () => {
      address = remotes.pick(prng) ?? "";
      return paceAssignments(await connectDispatcher({ kind: "remote", address }, identity));
    },
    clock: systemClock,
    prng,
    describe: async () => description,
    log: silentLogger,
    observer: {
      sessionMessage: ({ managers }) => remotes.weigh(managers),
      registered: () => {
        inSession.set(number, address);
        remotes.markReached();
        resolve();
      },
      sessionLost: ({ code, message }) => {
        inSession.delete(number);
        if (code !== "leader-lost") remotes.markFailed(address);
        lostSessions.set(message, (lostSessions.get(message) ?? 0) + 1);
      },
    },
  });
  await agent.start();
  await promise;
}

function look(manager: unknown): CrowdState {
  let running = 0;
  for (const [host, known] of runningCounts) {
    const count = known ?? host.taskIds.filter((id) => host.find(id)?.state === "running").length;
    runningCounts.set(host, count);
    running += count;
  }
  return {
    running,
    inSession: inSession.size,
    withManager: [...inSession.values()].filter((address) => address === manager).length,
    lostSessions: [...lostSessions.values()].reduce((sum, count) => sum + count, 0),
  };
}

function answer(result: ManyNodesResult | CrowdState): void {
  process.send?.(result);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  process.on("disconnect", () => {
    for (const [reason, count] of lostSessions) say(`${count} sessions were lost: ${reason}`);
    process.exit();
  });
  tuneCollector();
  const [request] = await once(process, "message");
  try {
    await run(request as ManyNodes);
    process.on("message", (manager) => answer(look(manager)));
    answer({ retries });
  } catch (error) {
    answer({ retries, error: describeError(error) });
  }
}
