// Finds the changes that would stop a task on a node whose release could not start it again.

import type { Task } from "@swarmkit/proto/types";
import { isGateway } from "../../gateway/gateway-service.ts";
import { isTaskDirty, isWanted, meetsConstraints } from "../../index.ts";
import { mayBeRunning } from "../../liveness.ts";
import { findReleaseBar, runsEarlierRelease } from "../../local-data/earlier-nodes.ts";
import { tracksSlots } from "../../local-data/read-model/slot-locator.ts";
import { adviseOnEarlierRelease } from "../../placement/reasons.ts";
import { isJob } from "../../service-mode.ts";
import { nameSome, nodeName } from "../../text/names.ts";
import type { Proposal, ProposedService } from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import { listLastingMounts, targetOf } from "./mounted-data.ts";

/** Such a node reports no image's VOLUME, so even a service without mounts may have data there. */
export function findStrandedReplicas(
  { after, before, name }: ProposedService,
  { state }: Proposal,
): readonly DataChange[] {
  if (before === undefined || isJob(before.spec) || isGateway(after.annotations)) return [];
  if (!state.find("node", { by: "all" }).some(runsEarlierRelease)) return [];
  // One change cannot both lift the protection and take the data away.
  const isBarred = findReleaseBar(state, before.spec) ?? findReleaseBar(state, after);
  if (isBarred === undefined) return [];
  const replicas = after.replicated?.replicas ?? 0;
  const isScaledAway = ({ slot }: Task): boolean =>
    replicas < (before.spec.replicated?.replicas ?? 0) &&
    (slot > replicas || !tracksSlots(state, before.spec));
  const next = { ...before, spec: after, specVersion: undefined };
  const hosts = state.find("task", { by: "service", serviceId: before.id }).flatMap((task) => {
    const node = state.get("node", task.nodeId);
    if (!node || !isBarred(node) || !isWanted(task) || !mayBeRunning(task)) return [];
    const isKept = meetsConstraints(after.task, node) && !isTaskDirty(next, task, node);
    return isKept && !isScaledAway(task) ? [] : nodeName(node);
  });
  if (hosts.length === 0) return [];
  const [mount] = listLastingMounts(state, before.spec);
  const where = nameSome([...new Set(hosts)]);
  return [
    {
      kind: "drop",
      code: "dropped-volume",
      place: mount ? targetOf(mount) : "/",
      reason: `${name} would stay stopped on ${where}, whose swarmd is too old for protected data, and may lose the files of its anonymous volumes there`,
      remedy: `first ${adviseOnEarlierRelease(`swarmctl service update ${name}`, where)}`,
      isOnlyRisk: true,
    },
  ];
}
