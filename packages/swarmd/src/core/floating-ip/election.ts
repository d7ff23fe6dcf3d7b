// A node's part in the election of the floating IP's holder.
import type { FloatingIpPlan, Task } from "@swarmkit/proto/types";
import { parseIpv4, parseSubnet } from "@swarmkit/spec";
import { type HostFault, isEngineFault, isNetworkFault } from "@swarmkit/spec/fitness";
import { isGatewayTask } from "@swarmkit/spec/gateway";
import { isAvailable } from "@swarmkit/spec/health";
import type { Millis } from "../lib/time.ts";

export const peersMax = 8;

/** Grades run from 0, a fit node, to this one. VRRP's 254 priorities have no room for more. */
export const worstGrade = 13;
/** keepalived adds 1, and 255 is reserved. */
const priorityMax = 253;
/** Standbys of equal priority would all take over in the same millisecond. */
const rankStep = 2;
const holderBonus = peersMax * rankStep;
/** Puts a holder whose swarmd is silent below the standbys of its grade. */
export const silencePenalty: number = holderBonus + rankStep;

export interface ServingFacts {
  readonly faults: readonly HostFault[];
  readonly isRouting: boolean;
  readonly isDrained: boolean;
  readonly hasGateway: boolean;
  readonly tasks: readonly Task[];
}

export interface Serving {
  readonly grade: number;
  /** Empty if the node is fit. */
  readonly reason: string;
}

/**
 * Whether clients should enter the swarm through this node. The weights add up, so that a defect that all nodes share
 * hides no other. A node with a host fault still answers some requests, and one that is only drained answers all.
 */
export function judgeServing({
  faults,
  hasGateway,
  isDrained,
  isRouting,
  tasks,
}: ServingFacts): Serving {
  const isProxy = (task: Task): boolean =>
    isGatewayTask(task) && isAvailable(task.status) && task.desiredState === "RUNNING";
  const weights = new Map<string, number>();
  if (!isRouting) weights.set("the routing mesh is not ready", 6);
  if (hasGateway && !tasks.some(isProxy)) weights.set("the gateway's proxy is not running", 5);
  for (const { kind } of faults) {
    if (isEngineFault({ kind }) || isNetworkFault({ kind })) weights.set(`host fault: ${kind}`, 2);
  }
  if (isDrained) weights.set("the node is drained", 1);
  const total = [...weights.values()].reduce((sum, weight) => sum + weight, 0);
  return { grade: Math.min(total, worstGrade), reason: [...weights.keys()].join(", ") };
}

export function withDefects(serving: Serving, reasons: readonly string[], weight: number): Serving {
  return {
    grade: Math.min(serving.grade + reasons.length * weight, worstGrade),
    reason: [serving.reason, ...reasons].filter(Boolean).join(", "),
  };
}

/** Only a node of a better grade preempts the holder. `rank` is the node's position among the peers. */
export function toPriority(grade: number, rank: number | "holder"): number {
  const base = priorityMax - holderBonus - grade * silencePenalty;
  return base + (rank === "holder" ? holderBonus : (rank % peersMax) * rankStep);
}

export interface Link {
  readonly device: string;
  /** The host's own address on the device. */
  readonly source: string;
}

/**
 * Returns the interface on which to run VRRP, or the reason why none is suitable. In a cloud, the floating IP can be
 * outside all subnets. The interface with the address `routedTo` is used then.
 */
export function chooseLink(
  address: string,
  links: readonly (Link & { readonly cidr: string })[],
  routedTo: string | undefined,
): Link | string {
  if (links.some(({ source }) => source === address)) return "the address is this host's own";
  const number = parseIpv4(address) ?? 0;
  const local = links.find(({ cidr }) => {
    const subnet = parseSubnet(cidr);
    return subnet !== undefined && subnet.first < number && number < subnet.last;
  });
  const link = local ?? links.find(({ source }) => source === routedTo);
  if (link === undefined) return "the address is not a host address of any interface's subnet";
  return { device: link.device, source: link.source };
}

/**
 * `running` is the address that keepalived is configured with. A node that starts before the holder advertises to it
 * would become a second holder, so it runs only while ARP finds no other owner.
 * A previous address stays until the new one has proved usable.
 */
export function chooseStep(
  { address, holderPeers, peers }: FloatingIpPlan,
  source: string,
  running: string | undefined,
): "run" | "probe" | "wait" | "stop" {
  if (address === "") return "stop";
  if (running === address) return source === "" ? "wait" : peers.includes(source) ? "run" : "stop";
  if (holderPeers.length > 0) return holderPeers.includes(source) ? "run" : "stop";
  return peers.includes(source) ? "probe" : "wait";
}

/** Longer than a standby runs without its swarmd. */
export const departureMs: Millis = 60_000;

/** A removed peer would elect itself if advertisements stopped before its keepalived does, so it stays listed a while. */
export class PeerList {
  readonly #listedAt = new Map<string, Millis>();

  update(planned: readonly string[], now: Millis): readonly string[] {
    for (const peer of planned) this.#listedAt.set(peer, now);
    for (const [peer, at] of this.#listedAt) {
      if (now - at >= departureMs) this.#listedAt.delete(peer);
    }
    return [...this.#listedAt.keys()].sort();
  }
}

const takeoverRetryMs: Millis = 5000;
const takeoverRepeatMs: Millis = 30_000;
const takeoverPenaltyMs: Millis = 60_000;

/** Decides when the holder runs the executable that makes a cloud route the address to it. */
export class TakeoverSchedule {
  failure = "";
  /** Whether a run has succeeded since the last election. A restart of swarmd is not an election. */
  isRouted = true;
  /** Until then, the node leaves the address to other candidates. */
  yieldsUntil: Millis = 0;
  #endedAt: Millis = -Infinity;
  #isContested = false;

  /** The cloud may have routed the address to another node. */
  lose(): void {
    this.isRouted = false;
    this.#endedAt = -Infinity;
  }

  /** A second holder has been heard. One that is deaf keeps advertising, which must not flood the cloud's API. */
  contest(): void {
    this.#isContested = true;
  }

  /**
   * A host that is cut off, or that boots with an outdated plan, elects itself unnoticed. The real holder therefore
   * repeats the run. A saved plan has no `holderPeers`.
   */
  isDue(plan: FloatingIpPlan, isFit: boolean, now: Millis): boolean {
    const isConfirmed = plan.holderPeers.length > 0;
    if (this.isRouted && !this.#isContested)
      return isFit && isConfirmed && now >= this.#endedAt + takeoverRepeatMs;
    return (isFit || isConfirmed) && now >= this.#endedAt + takeoverRetryMs;
  }

  /** A failed repetition has no penalty, because the cloud still routes the address here. */
  end(failure: string, now: Millis): void {
    this.failure = failure;
    this.#isContested = false;
    this.isRouted ||= failure === "";
    this.yieldsUntil = this.isRouted ? 0 : now + takeoverPenaltyMs;
    this.#endedAt = now;
  }
}
