// Recognizes backups that would succeed without the data that the user expects in them.
import type { Service } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { type BackupStatus, statusRecords } from "@swarmkit/spec/backups";
import { inForce } from "@swarmkit/spec/in-force";
import type { Refusal } from "../lib/outcome.ts";
import { listRecords } from "../records/records.ts";
import type { Batch, ReadView } from "../store/types.ts";
import { listUnplacedSlots, obstacle, toArchivePath } from "./backup-plan.ts";
import { requestBackup } from "./backup-status.ts";
import { describeEnclosing } from "./saved-data.ts";

export function checkSavable(
  view: ReadView,
  service: Service,
  status: BackupStatus,
): Refusal | undefined {
  const { name } = service.spec.annotations;
  const dropped = status.isForced ? undefined : describeDropped(view, service, status);
  if (dropped !== undefined)
    return obstacle(
      `${dropped}, or save only the other data with 'swarmctl backup run --force ${name}'`,
    );
  if (status.savedAt > 0 || status.requested > status.served) return undefined;
  // A volume exists before its first task has started.
  const unplaced = listUnplacedSlots(view, service);
  const isStarting = view
    .find("task", { by: "service", serviceId: service.id })
    .filter(({ slot }) => !unplaced.includes(slot))
    .some((task) => isWanted(task) && task.status.state !== "RUNNING");
  return isStarting
    ? obstacle(`the first backup waits until the tasks of ${name} are running`)
    : undefined;
}

/** Requests the backups that will fail for a dropped directory, so that they are not `ok` until their next scheduled time. */
export function reportDropped(store: Batch): void {
  for (const [key, status] of listRecords(store, statusRecords)) {
    const service = store.get("service", status.serviceId);
    if (service === undefined || status.error !== "" || status.requested > status.served) continue;
    if (describeDropped(store, inForce(store, service), status) !== undefined)
      store.update((tx) => void requestBackup(tx, key));
  }
}

function describeDropped(
  view: ReadView,
  service: Service,
  { sizes }: BackupStatus,
): string | undefined {
  return describeEnclosing(view, service, (path) =>
    Object.keys(sizes).some((file) => file.endsWith(toArchivePath("", path).slice(1))),
  );
}
