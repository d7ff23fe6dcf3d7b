// A recovery restores each service separately, but services can share volumes. These rules span its restores.
import type { Service } from "@swarmkit/proto/types";
import { type RestoreRecord, restoreRecords } from "@swarmkit/spec/backups";
import { nameSome } from "@swarmkit/spec/parse";
import { listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { listSlots, listWrittenVolumes } from "./backup-plan.ts";
import type { RestorePlan } from "./restore-plan.ts";

/** Omits the volumes that already have the data of another service's newer backup. */
export function omitSuperseded(view: ReadView, service: Service, plan: RestorePlan): RestorePlan {
  const { own, others } = listRestores(view, service);
  // A backup that the user has chosen wins.
  if (own === undefined || (own.backupId !== "" && own.batchId === "")) return plan;
  const newer = others.filter(([, it]) => it.batchId === own.batchId && it.savedAt > own.savedAt);
  const notes = [...plan.notes];
  const slots = plan.slots.map((target) => ({
    ...target,
    volumes: target.volumes.filter(({ name }) => {
      const copy = `${name}/${target.nodeId}`;
      const [other] = newer.find(([, it]) => it.loadedVolumes.includes(copy)) ?? [];
      if (other !== undefined) notes.push(`volume ${name} has the newer backup of ${other}`);
      return other === undefined;
    }),
  }));
  return { slots, notes };
}

/** Returns an error if the service has a volume that no restore has loaded, and that no other one still holds. */
export function describeMissing(view: ReadView, service: Service): string | undefined {
  const { own, others } = listRestores(view, service);
  if (own === undefined) return undefined;
  const loaded = [own, ...others.map(([, it]) => it)].flatMap((it) => it.loadedVolumes);
  const covered = [
    ...loaded.map((entry) => entry.slice(0, entry.lastIndexOf("/"))),
    ...others.flatMap(([, it]) => it.heldVolumes),
  ];
  const missing = listSlots(view, service)
    .flatMap((slot) => listWrittenVolumes(view, service, slot).map(({ name }) => name))
    .filter(
      (name) => !covered.includes(name) && (own.isRecovery || own.lostVolumes.includes(name)),
    );
  if (missing.length === 0) return undefined;
  const what = `its backup was restored, but lacks volume ${nameSome([...new Set(missing)])}`;
  return `${what}; 'swarmctl backup ls' shows whether an older backup has it`;
}

/** Includes the restores with which the user repeats a failed one, and those of recreated services. */
function listRestores(
  view: ReadView,
  { id }: Service,
): {
  readonly own: RestoreRecord | undefined;
  readonly others: readonly (readonly [string, RestoreRecord])[];
} {
  const all = [...listRecords(view, restoreRecords)].filter(
    ([, it]) => it.isRecovery || it.batchId !== "" || it.lostVolumes.length > 0,
  );
  const [, own] = all.find(([, it]) => it.serviceId === id) ?? [];
  return { own, others: all.filter(([, it]) => it.serviceId !== id) };
}
