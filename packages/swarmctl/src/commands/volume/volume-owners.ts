// Finds the slots whose current data is in a local volume. For the volumes that the index of copies lacks.

import { listRecords, type Stored } from "@swarmkit/proto/records";
import { type SlotRecord, slotRecords } from "@swarmkit/spec/local-data";
import type { ControlClient } from "../../client/control-client.ts";

export async function findVolumeOwners(
  client: ControlClient,
  volume: string,
): Promise<readonly Stored<SlotRecord>[]> {
  return (await listRecords(client, slotRecords)).filter((slot) =>
    slot.record.volumes.split(",").some((source) => toPattern(source, slot).test(volume)),
  );
}

/** Templates that the record cannot expand match any text. */
function toPattern(source: string, { key, record }: Stored<SlotRecord>): RegExp {
  const known: Readonly<Record<string, string>> = {
    "{{.Task.Slot}}": String(record.slot),
    "{{.Service.Name}}": key.slice(0, key.lastIndexOf(".")),
    "{{.Service.ID}}": record.serviceId,
  };
  const parts = source.split(/(\{\{.*?\}\})/).map((part) => {
    const text = part.startsWith("{{") ? known[part.replaceAll(" ", "")] : part;
    return text?.replace(/\W/g, "\\$&") ?? ".*";
  });
  return new RegExp(`^${parts.join("")}$`);
}
