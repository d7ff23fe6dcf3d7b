// Tells which of a stack's services have no failover, because their data is protected.

import type { ClusterSpec, Mount, ServiceSpec, Task } from "@swarmkit/proto/types";
import { isJob } from "@swarmkit/spec";
import { listWritableMounts } from "@swarmkit/spec/backups";
import { listAssumedScratch, listDataMounts, roleOf } from "@swarmkit/spec/data-model";
import { mountRolesPolicy } from "@swarmkit/spec/data-policies";
import { protectDataRow, readSetting } from "@swarmkit/spec/defaults";
import { declinesStickyVolumes } from "@swarmkit/spec/directories";
import { hasMarkedMounts } from "@swarmkit/spec/kept-mounts";
import { isCronJob } from "@swarmkit/spec/releases";
import { describeScratch } from "../../format/local-data/scratch.ts";
import type { Message } from "../../view-model/steps.ts";
import type { StackPlan } from "../plan/plan.ts";
import { type ServiceStep, toPlannedSpec } from "../plan/service-plan.ts";

const markAdvice = `To mark a mount as disposable, or as storage that the hosts share, add '${mountRolesPolicy.label}: /cache=scratch,/uploads=shared' to deploy.labels`;

/** An update does not repeat the note on a terminal, or for a service whose data is all marked as shared. */
export function describeWaits(
  { services }: StackPlan,
  cluster: ClusterSpec | undefined,
  isTerminal: boolean,
): readonly Message[] {
  const waiting = services.filter((step) => listTies(toPlannedSpec(step), cluster).length > 0);
  const mayBeShare = (step: ServiceStep): boolean => {
    const spec = toPlannedSpec(step);
    return listTies(spec, cluster).every(
      (it) => it.type === "BIND" && roleOf(spec, it) === "shared",
    );
  };
  const isKnown = (step: ServiceStep): boolean =>
    step.kind === "keep" ||
    ((isTerminal || mayBeShare(step)) &&
      step.kind !== "create" &&
      listTies(step.service.spec, cluster).length > 0);
  if (waiting.every(isKnown)) return [];
  const names = waiting.map(
    (step) => `${step.wanted.key}${mayBeShare(step) ? " (unless it is on a share)" : ""}`,
  );
  const advice = waiting.every(mayBeShare) ? "" : `. ${markAdvice}`;
  return [
    {
      kind: "note",
      text: `if the host with their data fails, these services wait for it: ${names.join(", ")}. One that has yet to write its first file starts elsewhere instead${advice}`,
    },
  ];
}

export function describeAssumedScratch(
  { services }: StackPlan,
  cluster: ClusterSpec | undefined,
  projectPaths: readonly string[] = [],
): readonly Message[] {
  return describeScratch(
    services.flatMap((step) => {
      const spec = toPlannedSpec(step);
      if (step.kind === "keep" || !readSetting(protectDataRow, spec, cluster)) return [];
      const paths = listAssumedScratch(spec.task, spec, (it) => projectPaths.includes(it));
      return { name: step.wanted.key, paths };
    }),
  );
}

/** Only a node knows whether an image declares a volume, so this names each job as it is added. */
export function describeRunVolumes(
  { services }: StackPlan,
  cluster: ClusterSpec | undefined,
): readonly Message[] {
  const names = services
    .filter((step) => step.kind === "create")
    .filter((step) => isCronJob(toPlannedSpec(step)) || isJob(toPlannedSpec(step)))
    .filter((step) => readSetting(protectDataRow, toPlannedSpec(step), cluster))
    .map(({ wanted }) => wanted.key);
  if (names.length === 0) return [];
  return [
    {
      kind: "note",
      text: `each run of these jobs discards its files in anonymous volumes and in any VOLUME of its image: ${names.join(", ")}. To keep them, mount a named volume there`,
    },
  ];
}

/** Names the services that the plan could not, because only their nodes know their images' volumes. */
export function describeNewWaits(
  planned: readonly ServiceSpec[],
  before: readonly Task[],
  after: readonly Task[],
): readonly Message[] {
  const keepsAny = (tasks: readonly Task[], name: string): boolean =>
    tasks.some((it) => it.serviceAnnotations.name === name && hasMarkedMounts(it.spec));
  const names = planned
    .filter((spec) => spec.replicated && !declinesStickyVolumes(spec.annotations))
    .filter((spec) => listWritableMounts(spec).length === 0)
    .map(({ annotations }) => annotations.name)
    .filter((name) => keepsAny(after, name) && !keepsAny(before, name));
  if (names.length === 0) return [];
  return [
    {
      kind: "note",
      text: `these services have data in a VOLUME of their image, and wait for its host if that fails: ${names.join(", ")}. ${markAdvice}`,
    },
  ];
}

/** The leader turns the anonymous volumes into named ones. */
function listTies(spec: ServiceSpec, cluster: ClusterSpec | undefined): readonly Mount[] {
  const isProtected =
    readSetting(protectDataRow, spec, cluster) && !declinesStickyVolumes(spec.annotations);
  if (spec.replicated === undefined || isCronJob(spec) || !isProtected) return [];
  const anonymous = (spec.task.container?.mounts ?? []).filter(
    (it) =>
      it.type === "VOLUME" && it.source === "" && !it.readonly && roleOf(spec, it) !== "scratch",
  );
  return [...listDataMounts(spec, true), ...anonymous];
}
