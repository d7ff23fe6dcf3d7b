// A restore replaces a whole volume, even if the service or its dump has only a part of it.

import type { Service } from "@swarmkit/proto/types";
import { adviseAcceptance, nameRisk } from "@swarmkit/spec/admission";
import { savesDump, toContainerPath } from "@swarmkit/spec/backups";
import { listMountings, type Mounting, protectsData, roleOf } from "@swarmkit/spec/data-model";
import { isWithin } from "@swarmkit/spec/directories";
import { inForce } from "@swarmkit/spec/in-force";
import type { ReadView } from "../store/types.ts";
import { listDumped, listServerDirectories } from "./dump-mounts.ts";
import type { Review } from "./project-directory.ts";
import type { Load, RestoreRequest } from "./restore-types.ts";
import { listSavedData } from "./saved-data.ts";

/** Returns the directories of a volume or path that the service mounts, where `/` is all of it. */
function listParts({ spec }: Service, source: string): readonly string[] {
  return (spec.task.container?.mounts ?? [])
    .filter((it) => it.source === source)
    .map((it) => toContainerPath(`/${it.volumeOptions?.subpath ?? ""}`));
}

function listOtherWriters(view: ReadView, { id }: Service, name: string): readonly Mounting[] {
  return view
    .find("service", { by: "all" })
    .filter((it) => it.id !== id)
    .flatMap((it) => listMountings(view, inForce(view, it)))
    .filter((it) => it.name === name && it.isWritable && roleOf(it.service.spec, it) !== "scratch");
}

/** Explains why a protected dump cannot stand for the mount that it would replace. */
export function describePartialDump(view: ReadView, service: Service): string | undefined {
  if (!savesDump(service.spec) || !protectsData(view, service.spec)) return undefined;
  const directories = listServerDirectories(service);
  for (const { name, source, targets } of listDumped(service, listSavedData(view, service, 1))) {
    if (!listParts(service, source).includes("/"))
      return `a dump cannot be restored into a subpath of ${name}`;
    const isPart =
      directories.length > 0 && !targets.some((it) => directories.includes(toContainerPath(it)));
    const [other] = isPart ? listOtherWriters(view, service, name) : [];
    if (other !== undefined)
      return `the dump lacks the files that ${other.service.spec.annotations.name} writes to ${name}, and a restore would remove them`;
  }
  return undefined;
}

/** Names the services that write to parts of the restored volumes which the service itself does not mount. */
export function reviewOtherParts(
  { view, service, restore }: RestoreRequest,
  loads: readonly Load[],
): Review {
  const fills = new Map(loads.flatMap((it) => it.fills).map((it) => [it.name, it.source]));
  // A recovery and the restore of a stack set back the other services too.
  const isAlone = !restore.isRecovery && restore.batchId === "";
  const risks = [...fills].flatMap(([name, source]) => {
    const own = listParts(service, source);
    if (!isAlone || own.includes("/")) return [];
    const isOwn = (part: string): boolean => own.some((it) => isWithin(part, it));
    return listOtherWriters(view, service, name)
      .filter((it) => protectsData(view, it.service.spec))
      .filter((it) => !listParts(it.service, it.source).every(isOwn))
      .map(({ service: { spec }, target }) => ({
        risk: nameRisk("replace", spec.annotations.name, toContainerPath(target)),
        reason: `the restore sets back all of volume ${name}, including the files of ${spec.annotations.name}`,
      }));
  });
  const open = risks.filter(({ risk }) => !restore.acceptedRisks.includes(risk));
  const openRisks = [...new Set(open.map(({ risk }) => risk))];
  const reasons = [...new Set(open.map(({ reason }) => reason))];
  const remedy = "to get only some files back, restore into a copy with --as NAME";
  return {
    notes: risks.map(({ reason }) => reason),
    openRisks,
    error: [...reasons, remedy, adviseAcceptance(openRisks)].join("; "),
  };
}
