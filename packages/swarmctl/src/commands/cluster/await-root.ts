// Waits until every node has a certificate from the new root CA, and reports progress on stderr.
import type { Cluster, Node, WatchMessage } from "@swarmkit/proto/types";
import { CliError } from "../../base/errors.ts";
import { ObjectTable } from "../../base/object-table.ts";
import { TimedIterator } from "../../base/timed-iterator.ts";
import { interrupted } from "../../client/call-errors.ts";
import { RpcError } from "../../client/rpc-error.ts";
import type { CommandContext } from "../../framework/context.ts";
import { findCluster } from "../../operations/find-object.ts";
import { RetryBudget } from "../../operations/retry-budget.ts";
import { measureRootProgress } from "./root-progress.ts";

/** Minimum interval between progress lines, so that a large swarm does not flood the output. */
const lineMs = 1000;
const see = "run 'swarmctl cluster inspect default' to see the progress";

/** Resolves with the cluster object once the rotation is complete. Throws CliError on a timeout. */
export async function awaitRoot(
  context: CommandContext,
  { id }: Cluster,
  { isQuiet }: { readonly isQuiet: boolean },
): Promise<Cluster> {
  const deadlineMs = context.now() + (context.timeoutMs ?? Infinity);
  const say = (line: string): void => {
    if (!isQuiet) context.tell(`${line}\n`);
  };
  const retries = new RetryBudget(context, { deadlineMs, say });
  for (;;) {
    try {
      return await watch(context, id, { deadlineMs, say, succeeded: () => retries.succeeded() });
    } catch (error) {
      if (context.signal.aborted) throw stopped(interrupted());
      await retries.backOff(error);
    }
  }
}

interface Watching {
  readonly deadlineMs: number;
  readonly say: (line: string) => void;
  readonly succeeded: () => void;
}

async function watch(context: CommandContext, id: string, watching: Watching): Promise<Cluster> {
  const { client, pause } = context;
  const entries = ["cluster", "node"].map((kind) => ({ kind, action: 7 }));
  const messages = new TimedIterator(client.watch({ entries }), pause);
  try {
    // The first message confirms that the watch is established.
    await messages.next(Infinity);
    const cluster = await findCluster(context, id);
    const { nodes } = await client.call("ListNodes", {});
    watching.succeeded();
    return await follow(context, messages, {
      ...watching,
      clusters: new ObjectTable([cluster]),
      nodes: new ObjectTable(nodes),
    });
  } finally {
    messages.close();
  }
}

interface Seen extends Watching {
  readonly clusters: ObjectTable<Cluster>;
  readonly nodes: ObjectTable<Node>;
}

async function follow(
  { now }: CommandContext,
  messages: TimedIterator<WatchMessage>,
  { clusters, nodes, deadlineMs, say }: Seen,
): Promise<Cluster> {
  let [said, saidMs] = ["", -Infinity];
  for (;;) {
    const [cluster] = clusters.all;
    if (cluster === undefined)
      throw new RpcError("UNAVAILABLE", "the cluster object does not exist");
    const progress = measureRootProgress(cluster, nodes.all);
    if (progress === undefined) return cluster;
    const { nodeCount, waiting } = progress;
    const line = `${nodeCount - waiting.length} of ${nodeCount} nodes have new certificates`;
    if (line !== said && now() >= saidMs + lineMs) {
      say(line);
      [said, saidMs] = [line, now()];
    }
    if (now() >= deadlineMs) throw notYet(waiting);
    const result = await messages.next(deadlineMs - now());
    if (result?.done === true) throw new RpcError("UNAVAILABLE", "the watch stream closed");
    for (const { action, object } of result?.value.events ?? []) {
      clusters.apply(action, object?.cluster);
      nodes.apply(action, object?.node);
    }
  }
}

/** Maximum number of nodes named in the error. */
const namesMax = 5;

function notYet(waiting: readonly string[]): Error {
  const why = `still waiting for ${waiting.slice(0, namesMax).join(", ")}; the rotation continues in the background`;
  const what = "not all nodes have new certificates yet";
  return new CliError("timeout", { what, why, remedy: see });
}

function stopped({ kind }: CliError): CliError {
  const why = "the root CA rotation continues in the background";
  return new CliError(kind, { what: "stopped waiting", why, remedy: see });
}
