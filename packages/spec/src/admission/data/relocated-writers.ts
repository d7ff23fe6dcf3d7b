// A global service's tasks on different nodes do not replace each other, so a new node's task waits for no other to stop.

import type { Mount } from "@swarmkit/proto/types";
import { isTerminal } from "../../task-state.ts";
import type { Proposal, ProposedService } from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import { describeSource, targetOf } from "./mounted-data.ts";

/** The service has one writer before and after the change, and all nodes have the same files at `mount`. */
export function findRelocatedWriter(
  { after, before, isReplaced, name }: ProposedService,
  mount: Mount,
  proposal: Proposal,
): readonly DataChange[] {
  if (before === undefined || isReplaced) return [];
  const added = [...proposal.eligibleNodes(after)].find((it) => !proposal.wasEligible(before, it));
  if (added === undefined) return [];
  const isRunningElsewhere = proposal.state
    .find("task", { by: "service", serviceId: before.id })
    .some(({ nodeId, status }) => nodeId !== added.id && !isTerminal(status.state));
  if (!isRunningElsewhere) return [];
  return [
    {
      kind: "share",
      code: "second-writer",
      place: targetOf(mount),
      reason: `service ${name} could start to write to ${describeSource(mount)} on its new node before its present task has stopped, and two writers can corrupt the data`,
      remedy: `first stop or remove ${name}, and let its task stop`,
      isOnlyRisk: true,
    },
  ];
}
