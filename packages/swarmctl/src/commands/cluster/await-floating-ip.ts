// Only the nodes can tell whether a floating IP works on their network, so a change is tried, and undone if it fails.
import type { Cluster, Node } from "@swarmkit/proto/types";
import { floatingIpPolicy, listReports, type NodeReport } from "@swarmkit/spec/floating-ip";
import { readPolicy, withPolicy } from "@swarmkit/spec/policies";
import { judgeFloatingIp } from "@swarmkit/spec/problems";
import { CliError } from "../../base/errors.ts";
import { ObjectTable } from "../../base/object-table.ts";
import { nodeName } from "../../format/names.ts";
import { changeCluster } from "../../operations/change-cluster.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { watchActions, watchSwarm } from "../../operations/watch-swarm.ts";

/** Longer than an election, so that a second holder has appeared. */
const settleMs = 4000;
/** Longer than an election and a run of the takeover executable. */
const waitMsMax = 45_000;
/** Longer than a node takes to stop keepalived and report. */
const releaseMs = 10_000;

export async function awaitFloatingIp(
  context: CommandContext,
  before: Cluster,
  after: Cluster,
): Promise<void> {
  const address = readPolicy(floatingIpPolicy, after.spec);
  if (address !== "") await awaitHolder(context, after, readPolicy(floatingIpPolicy, before.spec));
  // keepalived outlives swarmd, so a candidate that has missed the change elects itself.
  const isBehind = (it: NodeReport): boolean =>
    it.source !== "" && ![address, ""].includes(it.address);
  const nodes = await watchReports(context, releaseMs, (all) =>
    all.some(isBehind) ? releaseMs : 0,
  );
  for (const [old, behind] of Map.groupBy(
    listReports(nodes).filter(isBehind),
    (it) => it.address,
  )) {
    const names = behind.map(({ node }) => nodeName(node)).join(", ");
    context.tell(
      `Warning: ${names} did not confirm the release of ${old}, and may still claim it; before you reuse the address, make sure that swarmd runs there and reaches a manager, then repeat this command\n`,
    );
  }
}

async function awaitHolder(
  context: CommandContext,
  after: Cluster,
  previous: string,
): Promise<void> {
  const address = readPolicy(floatingIpPolicy, after.spec);
  context.tell(`Waiting for a node to take ${address}\n`);
  const nodes = await watchReports(context, waitMsMax, (all) => {
    const reports = all.filter((it) => it.address === address);
    const isHeld = reports.some(({ role }) => role === "holder");
    const isRefused = reports.length > 0 && reports.every(({ problem }) => problem !== "");
    return isHeld || isRefused ? settleMs : waitMsMax;
  });
  const found = judgeFloatingIp(address, nodes);
  if (found?.reasons[0] === undefined) return context.tell(`A node now holds ${address}\n`);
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

/** Returns the nodes once none has changed for `quietMs`, or after `limitMs`. */
function watchReports(
  context: CommandContext,
  limitMs: number,
  quietMs: (reports: readonly NodeReport[]) => number,
): Promise<readonly Node[]> {
  const { client, now, tell } = context;
  return watchSwarm(context, {
    entries: [{ kind: "node", action: watchActions.all }],
    say: (line) => tell(`${line}\n`),
    list: async () => new ObjectTable((await client.call("ListNodes", {})).nodes),
    follow: async (next, deadlineMs, nodes) => {
      const endMs = Math.min(deadlineMs, now() + limitMs);
      for (;;) {
        const message = await next(Math.min(endMs, now() + quietMs(listReports(nodes.all))));
        if (message === undefined || now() >= endMs) return nodes.all;
        for (const { action, object } of message.events) nodes.apply(action, object?.node);
      }
    },
  });
}
