// Names the fault that makes a node unfit, and its remedy.

import type { Node } from "@swarmkit/proto/types";
import { type HostFault, judgeFitness } from "../fitness/index.ts";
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
    case "data-path":
      return {
        summary: "is cut off from the overlay networks",
        why: `no other node answers ${name} over the overlay networks`,
        remedy: `allow ${detail || "overlay traffic"} between ${name} and the other nodes, and check with 'swarmctl network doctor'`,
      };
  }
}
