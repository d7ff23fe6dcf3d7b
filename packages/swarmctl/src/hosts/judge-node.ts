// What is wrong with a host as a node of its swarm: what only its swarmd, other managers and the swarm itself know. Pure.
import type { Node, Service } from "@swarmkit/proto/types";
import type { NodeStatus } from "../client/node-status.ts";
import { nameSome, nodeName } from "../format/names.ts";
import { findNetworkHealth } from "../format/network-health.ts";
import type { ManagerSight } from "../world.ts";
import type { Finding } from "./finding.ts";
import { setClock, showLog } from "./host-commands.ts";
import type { HostFacts } from "./host-facts.ts";

/** What a manager on this host says of the swarm. */
export type SwarmSight =
  | {
      readonly kind: "seen";
      readonly nodes: readonly Node[];
      readonly services: readonly Service[];
    }
  /** It cannot say, for most managers are needed for that. */
  | { readonly kind: "leaderless" }
  /** There is no manager here, or `denied`: this user may not ask it. */
  | { readonly kind: "unseen" | "denied" };

export interface NodeSight {
  readonly facts: HostFacts;
  readonly status: NodeStatus;
  /** Other managers, by address. */
  readonly managers: ReadonlyMap<string, ManagerSight>;
  readonly swarm: SwarmSight;
  /** This host's clock when it had looked at them. */
  readonly nowMs: number;
}

/** Who is this far off has wrong times in all that he reads. */
const skewMsMax = 30_000;
/** Certificates are dated back by an hour: whose clock is further behind takes none. */
const skewMsFatal = 50 * 60_000;

export function judgeNode(sight: NodeSight): readonly Finding[] {
  const { swarm } = sight;
  return [
    ...judgeClock(sight),
    ...judgeSession(sight),
    ...judgeReach(sight),
    ...(swarm.kind === "leaderless" ? [lostQuorum] : []),
    ...(swarm.kind === "seen" ? judgeSwarm(sight, swarm) : []),
  ];
}

function judgeClock({ facts, managers, nowMs }: NodeSight): readonly Finding[] {
  const skews = [...managers].flatMap(([address, manager]) =>
    manager.isReached && manager.clockMs !== undefined
      ? [{ address, skewMs: nowMs - manager.clockMs }]
      : [],
  );
  // One of several may be wrong itself.
  const wrong = skews.filter(({ skewMs }) => Math.abs(skewMs) > skewMsMax);
  const [first] = wrong;
  if (first === undefined || wrong.length * 2 <= skews.length) return [];
  const seconds = Math.round(Math.abs(first.skewMs) / 1000);
  const side = first.skewMs > 0 ? "ahead of" : "behind";
  return [
    {
      subject: "clock",
      weight: Math.abs(first.skewMs) > skewMsFatal ? "blocks" : "limits",
      what: `this host's clock is ${seconds} s ${side} that of manager ${first.address}`,
      why: "certificates hold from one time to another, and hosts have to agree on it",
      remedy: setClock(facts),
    },
  ];
}

function judgeSession({ facts, managers, status, swarm }: NodeSight): readonly Finding[] {
  const subject = "node";
  const hosts = nameSome([
    ...new Set([...managers.keys()].map((address) => address.replace(/:\d+$/, ""))),
  ]);
  const isAnyReached = [...managers.values()].some(({ isReached }) => isReached);
  if (status.state === "joining") {
    if (!isAnyReached) return [];
    return [
      {
        ...{ subject, weight: "blocks", what: "this node waits to be let into the swarm" },
        why: "it has joined without a token, and nobody has accepted it",
        remedy: `swarmctl node ls; swarmctl node accept ID   # on a manager (${hosts})`,
      },
    ];
  }
  const isWorker = status.state === "worker";
  // These are told of as the reason.
  const hasReason = isWorker ? !isAnyReached : swarm.kind === "leaderless";
  if (status.isRegistered !== false || hasReason) return [];
  return [
    {
      ...{ subject, weight: "blocks", what: "no manager has a session with this node" },
      why: "for the swarm it is DOWN, or soon will be, and its tasks start elsewhere",
      remedy: isWorker
        ? `swarmctl doctor   # on a manager (${hosts}), which may have no leader`
        : showLog(facts),
    },
  ];
}

/** A manager that others do not reach is told of by the swarm, too, but a worker has only this. */
function judgeReach({ managers, status, swarm }: NodeSight): readonly Finding[] {
  const silent = [...managers].flatMap(([address, manager]) =>
    manager.isReached ? [] : [{ address, why: manager.why }],
  );
  const [first] = silent;
  if (first === undefined || swarm.kind === "seen") return [];
  const isCutOff = silent.length === managers.size && status.state !== "manager";
  return [
    {
      subject: isCutOff ? "node" : "managers",
      weight: isCutOff ? "blocks" : "limits",
      what: isCutOff
        ? `this node reaches no manager: ${nameSome(silent.map(({ address }) => address))}`
        : `managers are not reached: ${nameSome(silent.map(({ address }) => address))}`,
      why: first.why,
      remedy: `swarmctl doctor   # there; if all is well there, a firewall closes TCP port ${portOf(first.address)}`,
    },
  ];
}

function portOf(address: string): string {
  return /\d+$/.exec(address)?.[0] ?? "4242";
}

const lostQuorum: Finding = {
  ...{ subject: "managers", weight: "blocks", what: "the managers have no leader" },
  why: "more than half of them have to be up, and reach each other",
  remedy:
    "start swarmd on the other managers; if they are gone for good, see 'Recover from quorum loss' in docs/how-to/recover-quorum.md",
};

function judgeSwarm(
  { facts, status }: NodeSight,
  { nodes, services }: SwarmSight & { readonly kind: "seen" },
): readonly Finding[] {
  const node = nodes.find(({ id }) => id === status.nodeId);
  const networks =
    node === undefined || facts.needsNoEngine === true
      ? []
      : findNetworkHealth({ nodes, services }, node).findings;
  return [
    ...(node === undefined ? [] : judgeAvailability(node)),
    ...judgeManagers(nodes),
    ...networks.map(
      ({ remedy, why }): Finding => ({
        ...{ subject: "networks", weight: "limits" },
        ...splitReason(why),
        remedy,
      }),
    ),
  ];
}

/** What stands before the colon is what is wrong. */
function splitReason(text: string): Pick<Finding, "what" | "why"> {
  const index = text.indexOf(": ");
  if (index < 0) return { what: text, why: "swarmctl network doctor has found it" };
  return { what: text.slice(0, index), why: text.slice(index + 2) };
}

function judgeAvailability(node: Node): readonly Finding[] {
  const { availability } = node.spec;
  if (availability === "ACTIVE") return [];
  const isDrained = availability === "DRAIN";
  return [
    {
      ...{ subject: "node", weight: "note" },
      what: isDrained ? "this node is drained" : "this node is paused",
      why: isDrained ? "somebody wants no tasks on it" : "somebody wants no new tasks on it",
      remedy: `swarmctl node activate ${nodeName(node)}`,
    },
  ];
}

function judgeManagers(nodes: readonly Node[]): readonly Finding[] {
  const managers = nodes.filter(({ managerStatus }) => managerStatus !== undefined);
  const lost = managers.filter(({ managerStatus }) => managerStatus?.reachability !== "REACHABLE");
  const subject = "managers";
  const findings = lost.map((node): Finding => {
    const name = nodeName(node);
    return {
      ...{ subject, weight: "limits", what: `manager ${name} is not reached` },
      why: `of ${managers.length} managers ${Math.ceil(managers.length / 2) - 1} may be lost before nothing can be changed any more`,
      remedy: `swarmctl node demote ${name}   # if it is gone for good; else start swarmd there`,
    };
  });
  if (lost.length > 0 || managers.length % 2 === 1 || managers.length === 0) return findings;
  return [
    {
      ...{ subject, weight: "note", what: `there are ${managers.length} managers` },
      why: "an even number bears no more losses than one less",
      remedy: "swarmctl node promote NAME   # or demote one",
    },
  ];
}
