// Neither a stack's files nor its name say where an anonymous volume from Compose belongs. A new swarm learns that from the
// node, and records what the removal of the service would have left.

import type { LastMounts } from "@swarmkit/proto/types";
import { findCopy, formatAdopter, listCopies, listSlotRecords } from "@swarmkit/spec/data-model";
import { anonymousVolumeName } from "@swarmkit/spec/local-data";
import { unmountedKey, unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { splitMark } from "@swarmkit/spec/pods";
import type { CopyRecord } from "@swarmkit/spec/records";
import { listClaims, putClaim } from "../records/claims.ts";
import { findRecord, putRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** Bounds the record of one service. */
const volumesMax = 64;

/** Records up to `countMax` volumes. Returns whether there were any. */
export function recordAdoptedVolumes(
  tx: WriteTransaction,
  nodeId: string,
  lastMounts: readonly LastMounts[],
  countMax: number,
): boolean {
  const unknown = lastMounts.flatMap((last) =>
    listAdopted(last).flatMap(([name, target]) => {
      const copy = findCopy(tx, name, nodeId);
      return copy && isForgotten(tx, copy, last) ? { copy, last, target } : [];
    }),
  );
  for (const { copy, last, target } of unknown.slice(0, countMax)) record(tx, copy, last, target);
  return unknown.length > 0;
}

function listAdopted({ adoptedBy, targets }: LastMounts): readonly (readonly [string, string])[] {
  const all = adoptedBy === "" ? [] : Object.entries(targets);
  return all.filter(([name]) => anonymousVolumeName.test(name)).slice(0, volumesMax);
}

function isForgotten(view: ReadView, copy: CopyRecord, { service }: LastMounts): boolean {
  const { name, presence, serviceId, state } = copy;
  if (presence !== "reported" || state !== "current" || view.get("service", serviceId))
    return false;
  const [namesake] = view.find("service", { by: "name", name: service });
  const isMounted = namesake?.spec.task.container?.mounts.some(({ source }) => source === name);
  return !isMounted && listClaims(view, "volume", name).length === 0;
}

/** A node cannot change the mounts of a service that this swarm has had. For that one, the volume is only an old copy. */
function record(tx: WriteTransaction, copy: CopyRecord, last: LastMounts, target: string): void {
  const { adoptedBy: stack, service, slot } = last;
  const { dataId: objectId, name, usedAt } = copy;
  const [member, path] = splitMark(target);
  const owner = member === "" ? service : `${stack}_${member}`;
  // A project that has been adopted twice has two volumes for the path.
  const rival = listClaims(tx, "volume").find((it) => it.service === owner && it.path === path);
  const returns =
    tx.find("service", { by: "name", name: service }).length === 0 &&
    listSlotRecords(tx, service).length === 0 &&
    !(rival && listCopies(tx, rival.name).some((it) => it.usedAt > usedAt));
  if (rival && returns) putClaim(tx, { ...rival, path: "" });
  putClaim(tx, {
    kind: "volume",
    name,
    stack,
    objectId,
    service: owner,
    path: returns ? path : "",
  });
  const key = unmountedKey(name, service);
  if (findRecord(tx, unmountedRecords, key)) return;
  // A client that does not mount the volumes again then needs consent.
  const removed = returns ? formatAdopter(last, listAdopted(last)) : "";
  const unmounted = { name, service, stack, program: "", slot, target, staleSpec: "", removed };
  putRecord(tx, unmountedRecords, key, unmounted);
}
