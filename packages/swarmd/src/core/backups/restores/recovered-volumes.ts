// A recovery restores each service separately, but services can share volumes. These rules span its restores.
import type { Service } from "@swarmkit/proto/types";
import { parseCopyKey, type RestoreRecord, restoreRecords } from "@swarmkit/spec/backups";
import { findSlotNodeId, listSlots } from "@swarmkit/spec/data-model";
import { nameSome } from "@swarmkit/spec/parse";
import { listRecords } from "../../records/records.ts";
import type { ReadView } from "../../store/types.ts";
import { listSavedData } from "../saved-data.ts";

/** A volume or directory on a node, which already has the data of another service's newer backup. */
export interface NewerCopy {
  readonly name: string;
  readonly nodeId: string;
  readonly service: string;
}

export function listNewerCopies(view: ReadView, serviceId: string): readonly NewerCopy[] {
  const { own, others } = listRestores(view, serviceId);
  // A backup that the user has chosen wins.
  if (own === undefined || (own.backupId !== "" && own.batchId === "")) return [];
  return others
    .filter(([, it]) => it.batchId === own.batchId && it.savedAt > own.savedAt)
    .flatMap(([service, it]) =>
      it.loadedVolumes.map((entry) => ({ ...parseCopyKey(entry), service })),
    );
}

/** Returns an error if the service has a volume that no restore has loaded, and that no other one still holds. */
export function describeMissing(view: ReadView, service: Service): string | undefined {
  const { own, others } = listRestores(view, service.id);
  if (own === undefined) return undefined;
  const loaded = [own, ...others.map(([, it]) => it)].flatMap((it) => [
    ...it.loadedVolumes,
    ...it.survivors,
  ]);
  const covered = [
    ...loaded.map((entry) => parseCopyKey(entry).name),
    ...others.flatMap(([, it]) => it.heldVolumes),
  ];
  // A replica that the backup lacks waits for its lost node if it is ever needed again.
  const waits = (slot: number): boolean => {
    const nodeId = findSlotNodeId(view, service, slot);
    return own.isRecovery && nodeId !== undefined && view.get("node", nodeId) === undefined;
  };
  const missing = listSlots(view, service)
    .filter((slot) => service.spec.replicated?.replicas !== 0 || !waits(slot))
    .flatMap((slot) => listSavedData(view, service, slot).map(({ name }) => name))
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
  id: string,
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
