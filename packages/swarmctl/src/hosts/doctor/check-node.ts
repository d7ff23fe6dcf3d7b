// Checks a host as a swarm node, using what its swarmd, other managers and the swarm state report. These functions are
// pure.

import type { Node } from "@swarmkit/proto/types";
import { resticDownloadAdvice } from "@swarmkit/spec/backups";
import { formatShellLine } from "@swarmkit/spec/parse";
import { defaultPort, portOf } from "../../base/parse/node-address.ts";
import type { NodeStatus } from "../../client/node-status.ts";
import { nameSome, nodeName } from "../../format/names.ts";
import { explainPublicPaths } from "../../format/networks/explain-public-paths.ts";
import { findNetworkHealth } from "../../format/networks/network-health.ts";
import type { ManagerProbe } from "../../operations/command/world.ts";
import type { HostFacts } from "../facts/host-facts.ts";
import { epelNote } from "../facts/installation-script.ts";
import { findHostPublicPath } from "../facts/public-path.ts";
import { checkSwarm, type SwarmReport } from "./check-swarm.ts";
import type { Finding } from "./finding.ts";
import { installPackages, setClock, showLog } from "./host-commands.ts";

/** The swarm state as reported by a manager on this host. */
export type SwarmSnapshot =
  | ({ readonly kind: "seen" } & SwarmReport)
  /** The manager cannot answer without a quorum. */
  | { readonly kind: "leaderless" }
  /** There is no manager on this host, or it has refused the request. */
  | { readonly kind: "unseen" };

export interface NodeSnapshot {
  readonly facts: HostFacts;
  readonly status: NodeStatus;
  readonly restic: "yes" | "no" | "old";
  /** The probe results of other managers, by address. */
  readonly managers: ReadonlyMap<string, ManagerProbe>;
  readonly swarm: SwarmSnapshot;
  /** This host's time when the probes finished. */
  readonly nowMs: number;
}

/** A larger clock skew makes every displayed time misleading. */
const skewMsMax = 30_000;
/** Certificates are backdated by an hour, so a host whose clock is further behind rejects new ones. */
const skewMsFatal = 50 * 60_000;

export function checkNode(snapshot: NodeSnapshot): readonly Finding[] {
  const { swarm } = snapshot;
  return [
    ...checkClock(snapshot),
    ...checkSession(snapshot),
    ...checkReach(snapshot),
    ...checkDataPath(snapshot),
    ...(swarm.kind === "leaderless" ? [lostQuorum] : []),
    ...(swarm.kind === "seen"
      ? [
          ...checkOwnNode(snapshot, swarm),
          ...checkSwarm(swarm, snapshot.nowMs),
          ...checkRestic(snapshot, swarm),
        ]
      : []),
  ];
}

function checkClock({ facts, managers, nowMs }: NodeSnapshot): readonly Finding[] {
  const skews = [...managers].flatMap(([address, manager]) =>
    manager.isReached && manager.clockMs !== undefined
      ? [{ address, skewMs: nowMs - manager.clockMs }]
      : [],
  );
  // Require a majority, because a single manager's clock may be the wrong one.
  const wrong = skews.filter(({ skewMs }) => Math.abs(skewMs) > skewMsMax);
  const [first] = wrong;
  if (first === undefined || wrong.length * 2 <= skews.length) return [];
  const seconds = Math.round(Math.abs(first.skewMs) / 1000);
  const side = first.skewMs > 0 ? "ahead of" : "behind";
  return [
    {
      subject: "clock",
      weight: Math.abs(first.skewMs) > skewMsFatal ? "blocks" : "limits",
      what: `this host's clock is ${seconds} s ${side} the clock of manager ${first.address}`,
      why: "certificates are valid for a fixed period, so hosts must agree on the time",
      remedy: setClock(facts),
    },
  ];
}

function checkSession({ facts, managers, status, swarm }: NodeSnapshot): readonly Finding[] {
  const subject = "node";
  const hosts = nameSome([
    ...new Set([...managers.keys()].map((address) => address.replace(/:\d+$/, ""))),
  ]);
  const isAnyReached = [...managers.values()].some(({ isReached }) => isReached);
  if (status.state === "joining") {
    if (!isAnyReached) return [];
    return [
      {
        subject,
        weight: "blocks",
        what: "this node is waiting for approval to join the swarm",
        why: "it joined without a token and has not been accepted yet",
        remedy: `swarmctl node ls; swarmctl node accept ID   # on a manager (${hosts})`,
      },
    ];
  }
  const isWorker = status.state === "worker";
  // These causes are reported as findings of their own.
  const hasReason = isWorker ? !isAnyReached : swarm.kind === "leaderless";
  if (status.isRegistered !== false || hasReason) return [];
  return [
    {
      subject,
      weight: "blocks",
      what: "this node has no session with a manager",
      why: "the swarm marks a node without a session as DOWN and reschedules its tasks on other nodes",
      remedy: isWorker
        ? `swarmctl doctor   # on a manager (${hosts}), as there may be no leader`
        : showLog(facts),
    },
  ];
}

/** The swarm state also reports unreachable managers, but a worker has only these probes. */
function checkReach({ managers, status, swarm }: NodeSnapshot): readonly Finding[] {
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
        ? `this node cannot reach any manager: ${nameSome(silent.map(({ address }) => address))}`
        : `some managers are unreachable: ${nameSome(silent.map(({ address }) => address))}`,
      why: first.why,
      remedy: `swarmctl doctor   # on that manager; if it is healthy, a firewall is blocking TCP port ${portOf(first.address) ?? defaultPort}`,
    },
  ];
}

function checkDataPath({ facts, status }: NodeSnapshot): readonly Finding[] {
  const path = findHostPublicPath(facts, status.plaintextAddress ?? "");
  const reason = path && explainPublicPaths([{ ...path, name: facts.hostname ?? "this host" }]);
  if (reason === undefined) return [];
  return [
    { subject: "networks", weight: "limits", ...splitReason(reason.why), remedy: reason.remedy },
  ];
}

const lostQuorum: Finding = {
  subject: "managers",
  weight: "blocks",
  what: "this manager has no contact with a leader",
  why: "a majority of managers must be running and able to reach each other, and this manager's disk must respond",
  remedy:
    "run 'swarmctl node ls' here for the cause, and try another manager; start swarmd on any stopped managers; if most are permanently lost, see 'Recover a swarm' in docs/how-to/recover-quorum.md",
};

function checkOwnNode(
  { facts, status }: NodeSnapshot,
  { cluster, nodes, services }: SwarmSnapshot & { readonly kind: "seen" },
): readonly Finding[] {
  const node = nodes.find(({ id }) => id === status.nodeId);
  const networks =
    node === undefined || facts.needsNoEngine === true
      ? []
      : findNetworkHealth({ cluster, nodes, services }, node).findings;
  return [
    ...(node === undefined ? [] : checkAvailability(node)),
    ...networks.map(
      ({ remedy, why }): Finding => ({
        subject: "networks",
        weight: "limits",
        ...splitReason(why),
        remedy,
      }),
    ),
  ];
}

/** The text before the colon is the problem, and the rest is its cause. */
function splitReason(text: string): Pick<Finding, "what" | "why"> {
  const index = text.indexOf(": ");
  if (index < 0) return { what: text, why: "reported by swarmctl network doctor" };
  return { what: text.slice(0, index), why: text.slice(index + 2) };
}

function checkAvailability(node: Node): readonly Finding[] {
  const { availability } = node.spec;
  if (availability === "ACTIVE") return [];
  const isDrained = availability === "DRAIN";
  return [
    {
      subject: "node",
      weight: "note",
      what: isDrained ? "this node is drained" : "this node is paused",
      why: isDrained
        ? "its availability is drain, so it runs no tasks"
        : "its availability is pause, so it gets no new tasks",
      remedy: `swarmctl node activate ${formatShellLine([nodeName(node)])}`,
    },
  ];
}

function checkRestic({ facts, restic }: NodeSnapshot, swarm: SwarmReport): readonly Finding[] {
  if (restic === "yes" || !swarm.hasRepository) return [];
  const why = "every backup and restore fails while this manager is the leader";
  const note = ["dnf", "yum"].includes(facts.installer ?? "") ? ` # ${epelNote}` : "";
  const what = restic === "old" ? "restic is older than 0.14" : "restic is not installed";
  const remedy =
    restic === "old" ? resticDownloadAdvice : installPackages(facts, ["restic"]) + note;
  return [{ subject: "backups", weight: "blocks", what, why, remedy }];
}
