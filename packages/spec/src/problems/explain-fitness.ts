// Names the fault that makes a node unfit, and its remedy.

import type { Node } from "@swarmkit/proto/types";
import { type HostFault, judgeFitness } from "../fitness/index.ts";
import { pathFaultsOf } from "../overlay/index.ts";
import { advise } from "../text/action.ts";
import { nodeName } from "../text/names.ts";
import type { Reason } from "./reason.ts";

export interface FaultExplanation extends Reason {
  /** Completes the sentence "Node X …". */
  readonly summary: string;
}

/** Returns undefined unless the node reports a fault of its host. */
export function explainFault(node: Node): FaultExplanation | undefined {
  const { fault, isCounted, isDisabled } = judgeFitness(node);
  if (fault === undefined) return undefined;
  const { remedy, summary, why } = describeFault(fault, nodeName(node));
  const placement = isDisabled ? "it gets no new tasks" : "new tasks avoid it";
  const effect = isCounted
    ? `${placement} until it recovers`
    : "its tasks may have stopped, and are not replaced until it responds";
  const isFull = fault.kind === "starts-failing" && /no space left/i.test(fault.detail);
  const prune = advise(
    { kind: "prune", name: nodeName(node) },
    (it) => `free disk space, for example with ${it}`,
  );
  return { summary, why: `${why}: ${effect}`, ...(isFull ? prune : { remedy }) };
}

/** The same as a list, for a task or a service. */
export function listFaults(node: Node | undefined): readonly Reason[] {
  const fault = node && explainFault(node);
  if (fault === undefined) return [];
  const { summary, ...reason } = fault;
  return [reason];
}

/** For a node that has not reported the fault itself. */
export function explainEngine(node: Node): Reason {
  const { remedy, why } = describeFault({ kind: "engine-stopped", detail: "" }, nodeName(node));
  return { why, remedy };
}

/** A node that drops large packets soon loses its session, so only its peers can report that. */
export function explainSilence(node: Node, nodes: Iterable<Node>): readonly Reason[] {
  const isSeen = [...nodes].some(
    (it) =>
      it.status.state === "READY" &&
      pathFaultsOf(it.description?.engine).get(node.id)?.kind === "large",
  );
  return isSeen ? [explainBlackHole(nodeName(node))] : [];
}

function explainBlackHole(name: string): Reason {
  return {
    why: `${name} answers small packets, but large ones are dropped on the way (an MTU black hole)`,
    remedy: `raise the MTU of the switches, tunnels and routers between ${name} and the other nodes ('ping -M do -s 1472 HOST' tests 1500 bytes); if you cannot, lower it on all machines of that subnet, and also recreate the overlay networks, including ingress, with --opt com.docker.network.driver.mtu set to 50 less (110 if encrypted), for which you must remove their services`,
  };
}

function describeFault({ detail, kind }: HostFault, name: string): FaultExplanation {
  const details = detail === "" ? "" : ` (${detail})`;
  switch (kind) {
    case "engine-stopped":
      return {
        summary: "cannot reach Docker Engine",
        why: `Docker Engine is not responding on ${name}`,
        remedy: `start Docker on ${name} ('systemctl start docker'), or check its log ('journalctl -u docker')`,
      };
    case "engine-hung":
      return {
        summary: "has a hung Docker Engine",
        why: `Docker Engine or containerd does not answer on ${name}`,
        remedy: `restart both on ${name} ('systemctl restart containerd docker'), which also restarts its containers unless live-restore is on`,
      };
    case "disk-hung":
      return {
        summary: "has a hung disk",
        why: `writes to a disk of ${name} do not complete${details}`,
        remedy: `check the disk or mount on ${name} ('dmesg'), and repair it`,
      };
    case "disk-unwritable":
      return {
        summary: "cannot write to its disk",
        why: `a disk of ${name} is read-only or failing${details}`,
        remedy: `save any data with 'swarmctl volume export', check 'dmesg' on ${name}, repair the file system, and mount it read-write`,
      };
    case "starts-failing":
      return {
        summary: "cannot start containers",
        why: `Docker Engine cannot start any container on ${name}${details}`,
        remedy: `check Docker's log on ${name} ('journalctl -u docker'), and repair its runtime`,
      };
    case "firewall-rules":
      return {
        summary: "has lost Docker's firewall rules",
        why: `Docker's firewall rules are missing on ${name}, which breaks outbound connections and host-mode ports`,
        remedy: `restart Docker on ${name} ('systemctl restart docker'), which recreates them, and also restarts its containers unless live-restore is on`,
      };
    case "unstable":
      return {
        summary: "keeps failing",
        why: `${name} works now, but its ${detail || "engine or disk"} has failed repeatedly`,
        remedy: `wait a minute if you have repaired it, or check the logs on ${name} ('dmesg', 'journalctl -u swarmd -u docker')`,
      };
    default:
      return describeNetworkFault(kind, detail, name);
  }
}

function describeNetworkFault(
  kind: "conntrack-full" | "data-path" | "mtu-black-hole" | "packet-loss",
  detail: string,
  name: string,
): FaultExplanation {
  switch (kind) {
    case "conntrack-full":
      return {
        summary: "has a nearly full conntrack table",
        why: `the connection tracking table of ${name} is over 90% full, and a full one drops new connections`,
        remedy: `raise its limit on ${name} ('sysctl -w net.netfilter.nf_conntrack_max=${2 * Number(detail) || "NUMBER"}', and in /etc/sysctl.d), and look for the source of the connections ('conntrack -L')`,
      };
    case "packet-loss":
      return {
        summary: "loses packets",
        why: `many packets are lost between ${name} and every other node that it measures`,
        remedy: `check the network link of ${name} for errors and overload ('ip -s link'), and its cable and switch port`,
      };
    case "mtu-black-hole":
      return { summary: "cannot exchange large packets", ...explainBlackHole(name) };
    case "data-path":
      return {
        summary: "is cut off from the overlay networks",
        why: `no other node answers ${name} over the overlay networks`,
        remedy: `allow ${detail || "overlay traffic"} between ${name} and the other nodes, and check with 'swarmctl network doctor'`,
      };
  }
}
