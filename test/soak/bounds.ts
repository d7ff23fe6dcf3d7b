// Which requests each fault may fail, and for how long. The source of a bound is "Time bounds" or "Floating IP" in
// docs/reference/host-faults.md, unless its comment names another.
import { floatingIp, type Outage, type RequestKind, requestKinds } from "./requests.ts";

/** In seconds. */
export const limits = {
  /** The other nodes skip the tasks of a node that does not answer. */
  reroute: 5,
  /** Another node takes the floating IP over. */
  takeover: 3,
  /** A node notices that its engine has begun to shut down. */
  engineShutdown: 2,
  /** The holder keeps the address while its swarmd is stopped. */
  silentHolder: 30,
  /** Three missing heartbeats. */
  nodeDown: 15,
  /** Replaces `nodeDown` for the leader: an election, and the six heartbeat periods in which nodes must find the winner. */
  leaderDown: 35,
  /** cli/service.md: the default of --restart-delay. */
  restartDelay: 5,
  /** deployments.md: the history shows that a deployment was interrupted. */
  interruption: 60,
  /** A request to a manager that times out after 5 s, the longest back-off of 8 s, and a registration. */
  reconnect: 15,
  /** Not a timeout of the product: the time that this lab allows a daemon or a container to start and become healthy. */
  start: 20,
} as const;

/** What the faulty host does for a request. */
export type Role =
  /** The client has sent the request to the host's own address. */
  | "entry"
  /** It holds the floating IP, or could. */
  | "holder"
  | "candidate"
  /** It runs one of several replicas, a single one that can start elsewhere, or one that waits for the host. */
  | "replica"
  | "singleton"
  | "store";

interface Bound {
  /** A fault has its onset before it is fully in effect. A bound that counts from the repair also covers the whole fault. */
  readonly from: "onset" | "fault" | "repair";
  readonly seconds: number;
  readonly only?: readonly RequestKind[];
  /** Nothing is excused for this long after the start of the fault, or at all if the fault is shorter. */
  readonly delaySeconds?: number;
}

const within = (seconds: number): Bound => ({ from: "fault", seconds });
const afterRepair = (seconds: number): Bound => ({ from: "repair", seconds });
/** dns.md: lookups of swarm names wait for swarmd. Other traffic does not need it. */
const lookups = (bound: Bound): Bound => ({ ...bound, only: ["order", "status"] });
/** Live tasks keep their traffic until their node is down, which takes at least two heartbeat periods, less their jitter. */
const onceDown = (bound: Bound): Bound => ({ ...bound, delaySeconds: 8 });

export type FaultKind =
  | "task-killed"
  | "swarmd-down"
  | "no-quorum"
  | "power-off"
  | "partition"
  | "data-path"
  | "new-address"
  | "rejoin"
  | "engine-stopped"
  | "engine-hung"
  | "disk-hung"
  | "disk-unwritable";

type Row = Readonly<Partial<Record<Role, Bound>>>;

/** A role that a row does not name excuses nothing. `down` is the time until the managers mark the node as down. */
function tabulate(down: number): Readonly<Record<FaultKind, Row>> {
  const { reroute, takeover, engineShutdown, silentHolder, restartDelay, reconnect, start } =
    limits;
  const restart = restartDelay + start;
  const reconnected = afterRepair(reconnect);
  const swarmdIsBack = afterRepair(start);
  const tasksAreBack = afterRepair(start + restart);
  const rerouted = within(reroute);
  const replaced = within(down + restart);
  const yielded = within(reroute + takeover);
  const noticed = (then: number): Bound => ({ from: "onset", seconds: engineShutdown + then });
  // biome-ignore format: one line for each fault
  return {
    "task-killed": { replica: rerouted, singleton: within(restart), store: within(restart) },
    "swarmd-down": { entry: lookups(swarmdIsBack), holder: lookups(within(silentHolder + takeover)), replica: lookups(within(down + reroute)), singleton: onceDown(replaced), store: onceDown(swarmdIsBack) },
    "no-quorum": { replica: lookups(swarmdIsBack) },
    "power-off": { entry: tasksAreBack, holder: within(takeover), replica: rerouted, singleton: replaced, store: tasksAreBack },
    partition: { entry: reconnected, candidate: yielded, replica: rerouted, singleton: replaced, store: reconnected },
    "data-path": { entry: reconnected, holder: yielded, replica: rerouted, singleton: reconnected, store: reconnected },
    "new-address": { entry: reconnected, replica: rerouted, singleton: replaced, store: reconnected },
    rejoin: { entry: tasksAreBack, holder: within(takeover), store: tasksAreBack },
    "engine-stopped": { entry: tasksAreBack, holder: noticed(takeover), replica: noticed(reroute), singleton: within(restart), store: tasksAreBack },
    "engine-hung": {},
    "disk-hung": { store: afterRepair(restart) },
    "disk-unwritable": { store: tasksAreBack },
  };
}

const services: Readonly<Record<string, readonly [Role, readonly RequestKind[]]>> = {
  shop_web: ["replica", ["health", "order", "status"]],
  shop_redis: ["singleton", ["status"]],
  shop_db: ["store", ["order", "status"]],
  shop_uploads: ["store", ["file"]],
};

/** The faulty host, as it was just before the fault. */
export interface Victim {
  readonly address: string;
  readonly services: readonly string[];
  readonly isLeader: boolean;
  readonly isCandidate: boolean;
  readonly isHolder: boolean;
}

export interface Fault {
  readonly kind: FaultKind;
  readonly victim: Victim;
  /** The fault took effect between these two times. */
  readonly startMs: number;
  readonly injectedMs: number;
  /** Infinite while the fault lasts. */
  readonly repairedMs: number;
}

export function listKindsNeeding(service: string): readonly RequestKind[] {
  return services[service]?.[1] ?? [];
}

export function listOutages(fault: Fault): readonly Outage[] {
  const { kind, victim, startMs, injectedMs, repairedMs } = fault;
  const row = tabulate(victim.isLeader ? limits.leaderDown : limits.nodeDown)[kind];
  const roles: (readonly [role: Role, kinds: readonly RequestKind[], address?: string])[] = [
    ["entry", requestKinds, victim.address],
    ...Object.entries(services).flatMap(([name, it]) =>
      victim.services.includes(name) ? [it] : [],
    ),
  ];
  if (victim.isHolder) roles.push(["holder", requestKinds, floatingIp]);
  if (victim.isCandidate) roles.push(["candidate", requestKinds, floatingIp]);
  return roles.flatMap(([role, kinds, address]) => {
    const bound = row[role];
    if (bound === undefined) return [];
    const { from, seconds, only = requestKinds, delaySeconds = 0 } = bound;
    if (repairedMs - startMs < delaySeconds * 1000) return [];
    return {
      reason: `${kind}, ${role}`,
      kinds: kinds.filter((it) => only.includes(it)),
      address,
      startMs: startMs + delaySeconds * 1000,
      endMs: { onset: startMs, fault: injectedMs, repair: repairedMs }[from] + seconds * 1000,
    };
  });
}

/** Returns the time by which the swarm must have worked around a fault that is never repaired. */
export function findLastDeadline(fault: Fault): number {
  const ends = listOutages({ ...fault, repairedMs: Infinity }).map(({ endMs }) => endMs);
  return Math.max(fault.injectedMs, ...ends.filter(Number.isFinite));
}
