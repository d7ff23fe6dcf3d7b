// Finds the anonymous volumes whose files a change takes away: those that end with their task, and kept ones whose
// successor cannot get the files.

import type { Mount, Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { isTaskDirty } from "../../index.ts";
import { readLabel } from "../../labels.ts";
import { mayBeRunning } from "../../liveness.ts";
import {
  awaitsFiles,
  findTakeoverObstacle,
  keepsAnonymousVolumes,
  listSlotCopies,
} from "../../local-data/anonymous-volumes.ts";
import { isAdoptedMount } from "../../local-data/compose-projects.ts";
import { canKeep, isKeptMount, pathKeyOf, takenOverBy } from "../../local-data/kept-mounts.ts";
import { describePath } from "../../local-data/left-data.ts";
import { protectsData, roleOf } from "../../local-data/protection.ts";
import { unmountedKey, unmountedRecords } from "../../local-data/records.ts";
import { nameSome } from "../../parse/index.ts";
import { splitMark } from "../../pods/members.ts";
import { hasPreDeployHook } from "../../pods/steps.ts";
import { runsAsJob } from "../../policies/cron-policies.ts";
import { mountRolesPolicy, protectDataPolicy } from "../../policies/data-policies.ts";
import { clusterPolicy } from "../../policies/member-policies.ts";
import { ownerIdOf } from "../../releases/runs.ts";
import { stackOf } from "../../stack/labels.ts";
import { findRecord } from "../../swarm-state.ts";
import { compareTaskStates } from "../../task-state.ts";
import { advise, type Remedy } from "../../text/action.ts";
import type { Objection, Proposal, ProposedService } from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import { listAnonymous, targetOf } from "./mounted-data.ts";
import { describeAnonymousLoss, replacesTasks } from "./task-rules.ts";
import { selectCaused } from "./volume-rules.ts";

export const unmarkAdvice = "first remove the scratch mark in a separate change";

/** A task has its own anonymous volumes if its service does not keep them, or its node cannot. */
export function findDiscardedVolumes(
  change: ProposedService,
  { facts, state }: Proposal,
): readonly DataChange[] {
  const { after, before, name } = change;
  if (!before?.spec.task.container?.mounts.length || !replacesTasks(change)) return [];
  const tasks = state.find("task", { by: "service", serviceId: before.id }).filter(mayBeRunning);
  // A scratch mount's mark may be removed together with it.
  const mounts = [before.spec.task, ...tasks.map(({ spec }) => spec)]
    .flatMap((task) => listAnonymous({ ...after, task }))
    .filter((it) => findSuccessor(it, after) || roleOf(before.spec, it) !== "scratch");
  return [...new Map(mounts.map((it) => [it.target, it])).values()].map((mount) => {
    const next = findSuccessor(mount, after);
    // Whoever gives the path a lasting mount wants the files.
    const isWanted = next !== undefined && next.source !== "" && !isKeptMount(next);
    const scratch = `if the files do not matter, set the label ${mountRolesPolicy.label}=${targetOf(mount)}=scratch`;
    // Only a refusal or a dry run leaves time to save the files.
    const hasTime = isWanted || facts.tasks || protectsData(state, after);
    const first = roleOf(before.spec, mount) === "scratch" ? unmarkAdvice : "upgrade its node";
    const keep = protectsData(state, before.spec)
      ? { remedy: `${first} or, ${scratch}` }
      : adviseProtection(after, `to keep ${hasTime ? "it, first" : "future data,"}`);
    const advice = canKeep(after, mount)
      ? keep
      : { remedy: `such a volume cannot be kept; ${scratch}` };
    return {
      kind: tasks.length > 0 ? "drop" : undefined,
      code: "dropped-volume",
      place: targetOf(mount),
      reason: describeAnonymousLoss(`service ${name}`, describePath(...splitMark(mount.target)))
        .reason,
      ...advice,
      destroys: isWanted,
    };
  });
}

/** The leader learns of an image's VOLUME only once the service is protected, and until then places a replacement anywhere. */
export function findUnreportedVolumes(
  change: ProposedService,
  { state }: Proposal,
): readonly DataChange[] {
  const { after, before, isReplaced, name } = change;
  if (!before || !after.replicated?.replicas) return [];
  // swarmctl runs this rule too, where reading the swarm's defaults takes a request.
  const readOwn = ({ annotations }: ServiceSpec): string =>
    [protectDataPolicy, clusterPolicy].map((it) => readLabel(annotations.labels, it.label)).join();
  if (readOwn(before.spec) === readOwn(after)) return [];
  if (protectsData(state, before.spec) || !keepsAnonymousVolumes(state, after)) return [];
  const next = { ...before, spec: after, specVersion: undefined };
  const isStopped = (task: Task): boolean => {
    const node = state.get("node", task.nodeId);
    // The label alone must stay possible while an update is incomplete.
    const isCaused = replacesTasks(change) || !isTaskDirty(before, task, node);
    return isReplaced || (isCaused && isTaskDirty(next, task, node));
  };
  const tasks = state.find("task", { by: "service", serviceId: before.id });
  if (!tasks.filter(mayBeRunning).some(isStopped)) return [];
  return [
    {
      kind: "drop",
      code: "dropped-volume",
      place: "/",
      reason: `this change replaces the tasks of ${name} before their data is protected, so a replica may start without the files in its image's volumes`,
      ...adviseProtection(after, "turn protection on in a separate change: first"),
    },
  ];
}

/** A job has no replica that could keep an anonymous volume. */
export function findVolumesOfRuns(
  change: ProposedService,
  proposal: Proposal,
): readonly Objection[] {
  return selectCaused(change, proposal, (spec) =>
    runsAsJob(spec) && !ownerIdOf(spec) && protectsData(proposal.state, spec)
      ? listAnonymous(spec).map((mount) => ({
          reason: `each run of ${change.name} discards its files in the anonymous volume at ${describePath(...splitMark(mount.target))}`,
          remedy: `to keep them, mount a named volume there; if they do not matter, set the label ${mountRolesPolicy.label}=${targetOf(mount)}=scratch`,
        }))
      : [],
  );
}

/** A deployment would remove a label that its file lacks. */
export function adviseProtection(spec: ServiceSpec, purpose: string): Remedy {
  const label = stackOf({ spec })
    ? `, and add '${protectDataPolicy.label}: "true"' to its deploy.labels`
    : "";
  return advise(
    { kind: "protect-data", name: spec.annotations.name },
    (it) => `${purpose} run ${it}, which restarts nothing${label}`,
  );
}

export function isAnonymous(mount: Mount): boolean {
  return isKeptMount(mount) || isAdoptedMount(mount);
}

/** Whether the volume that takes the mount's path starts with its files. */
export function passesFilesOn(mount: Mount, spec: ServiceSpec, proposal: Proposal): boolean {
  const next = findSuccessor(mount, spec);
  const origin = takenOverBy(mount);
  if (origin !== undefined && mayHaveUnreportedFiles(mount, spec, proposal)) return false;
  if (next && next.source === origin) return awaitsFiles(proposal.state, spec, mount);
  const source = next && takenOverBy(next);
  if (!next || !source || (source !== mount.source && source !== origin)) return false;
  return findTakeoverObstacle(proposal.state, spec, next, proposal.specs) === undefined;
}

/** A task may have written the volume's first files since its node's last report, or start before the node learns of the change. */
function mayHaveUnreportedFiles(
  mount: Mount,
  spec: ServiceSpec,
  { facts, state }: Proposal,
): boolean {
  const [service] = state.find("service", { by: "name", name: spec.annotations.name });
  const isUnheard = ({ nodeId, status }: Task): boolean =>
    (nodeId !== "" && compareTaskStates(status.state, "RUNNING") <= 0) ||
    facts.silentNodeIds?.includes(nodeId) === true;
  return state
    .find("task", { by: "service", serviceId: service?.id ?? "" })
    .filter((it) => it.spec.container?.mounts.some(({ source }) => source === mount.source))
    .some(isUnheard);
}

export function explainAnonymousLoss(
  mount: Mount,
  spec: ServiceSpec,
  { specs, state }: Proposal,
  { isRenamed, owner }: { readonly isRenamed: boolean; readonly owner: Service },
): Pick<DataChange, "reason" | "remedy"> {
  const next = findSuccessor(mount, spec);
  const isOther = next !== undefined && next.source !== "" && !isKeptMount(next);
  const why = isOther ? findTakeoverObstacle(state, spec, next, specs) : undefined;
  const reason = `will no longer see the files in the anonymous volume at ${describePath(...splitMark(mount.target))}`;
  const needs = [
    isRenamed && "its earlier name",
    owner.spec.global && !spec.global && "global mode",
    !protectsData(state, spec) && `the label ${protectDataPolicy.label}=true`,
  ].filter(Boolean);
  // A rollback leaves the named volume with the files as they were then.
  const copies = isOther && !isRenamed ? listSlotCopies(state, spec, next) : [];
  const removals = copies
    .filter(({ name }) =>
      findRecord(state, unmountedRecords, unmountedKey(name, spec.annotations.name)),
    )
    .map(({ hostname, name }) => `'swarmctl volume rm --force --node ${hostname} ${name}'`);
  const retry =
    removals.length > 0
      ? `; to reuse this name, discard what it has with ${nameSome(removals)}`
      : copies.length > 0
        ? `; a name other than ${next?.source} is enough`
        : "";
  const how = needs.length > 0 ? ` with ${needs.join(", ")} and` : "";
  // Only a stored service says which volumes a global one has kept.
  const isGone = owner.spec.global && state.get("service", owner.id) === undefined;
  const first = isGone ? "create the service as it was, and then deploy it" : "deploy the service";
  return {
    reason: why === undefined ? reason : `${reason}: ${why}`,
    remedy: `to keep them, first ${first}${how} with a new named volume at that path, which gets the files${hasPreDeployHook(spec) ? ", and without its hook" : ""}${retry}`,
  };
}

/** No node has the volume, so nothing can get its files. */
export function explainLostAnonymous(
  mount: Mount,
  service: string,
): Pick<DataChange, "action" | "reason" | "remedy"> {
  return {
    reason: `the anonymous volume at ${describePath(...splitMark(mount.target))} is lost, so service ${service} would start without its files`,
    ...advise(
      { kind: "explain", name: service },
      (it) => `to keep them, first bring them back as ${it} describes`,
    ),
  };
}

function findSuccessor({ target }: Mount, { task }: ServiceSpec): Mount | undefined {
  return task.container?.mounts.find((it) => pathKeyOf(it.target) === pathKeyOf(target));
}
