// Only the nodes can tell whether a floating IP works on their network, so a change is tried, and undone if it fails.
import type { Cluster, Node } from "@swarmkit/proto/types";
import { floatingIpPolicy, listReports } from "@swarmkit/spec/floating-ip";
import { readPolicy, withPolicy } from "@swarmkit/spec/policies";
import { judgeFloatingIp } from "@swarmkit/spec/problems";
import { CliError } from "../../base/errors.ts";
import { ObjectTable } from "../../base/object-table.ts";
import { changeCluster } from "../../operations/change-cluster.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { watchActions, watchSwarm } from "../../operations/watch-swarm.ts";

/** Longer than an election, so that a second holder has appeared. */
const settleMs = 4000;
/** Longer than an election and a run of the takeover executable. */
const waitMsMax = 45_000;

export async function awaitFloatingIp(
  context: CommandContext,
  before: Cluster,
  after: Cluster,
): Promise<void> {
  const address = readPolicy(floatingIpPolicy, after.spec);
  const previous = readPolicy(floatingIpPolicy, before.spec);
  context.tell(`Waiting for a node to take ${address}\n`);
  const found = judgeFloatingIp(address, await awaitElection(context, address));
  if (found?.reasons[0] === undefined) return;
  const { remedy, why } = found.reasons[0];
  if (found.severity === "warning")
    return context.tell(`Warning: ${found.title}: ${why}; ${remedy}\n`);
  if (address === previous)
    throw new CliError("failed", { what: `the floating IP ${address} does not work`, why, remedy });
  await changeCluster(context, after, {
    change: (spec) =>
      readPolicy(floatingIpPolicy, spec) === address
        ? withPolicy(spec, floatingIpPolicy, previous)
        : spec,
  });
  throw new CliError("failed", { what: `the floating IP was not set to ${address}`, why, remedy });
}

function awaitElection(context: CommandContext, address: string): Promise<readonly Node[]> {
  const { client, now, tell } = context;
  return watchSwarm(context, {
    entries: [{ kind: "node", action: watchActions.all }],
    say: (line) => tell(`${line}\n`),
    list: async () => new ObjectTable((await client.call("ListNodes", {})).nodes),
    follow: async (next, deadlineMs, nodes) => {
      const endMs = Math.min(deadlineMs, now() + waitMsMax);
      for (;;) {
        const reports = listReports(nodes.all).filter((it) => it.address === address);
        const isHeld = reports.some(({ role }) => role === "holder");
        const isRefused = reports.length > 0 && reports.every(({ problem }) => problem !== "");
        const message = await next(isHeld || isRefused ? Math.min(endMs, now() + settleMs) : endMs);
        if (message === undefined || now() >= endMs) return nodes.all;
        for (const { action, object } of message.events) nodes.apply(action, object?.node);
      }
    },
  });
}
