// A restored or recovered swarm learns from its nodes of volumes that its services do not mount. They become old copies.

import { listCopies, listMountings, protectsData, toSpecKey } from "@swarmkit/spec/data-model";
import { listVersions } from "@swarmkit/spec/in-force";
import { serviceOfKeptVolume } from "@swarmkit/spec/kept-mounts";
import { unmountedKey, unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { programOf } from "@swarmkit/spec/pods";
import type { CopyRecord } from "@swarmkit/spec/records";
import { stackOf } from "@swarmkit/spec/stack";
import { fromTimestamp } from "../lib/time.ts";
import { findRecord, putRecord } from "../records/records.ts";
import type { WriteTransaction } from "../store/types.ts";

/** `copy` is new to the index. Returns whether a record was written. */
export function noteForgottenCopy(tx: WriteTransaction, copy: CopyRecord): boolean {
  const { isUnused, name, nodeId, serviceId, state, usedAt, writer } = copy;
  const service = tx.get("service", serviceId);
  if (service === undefined || state !== "current" || isUnused || !protectsData(tx, service.spec))
    return false;
  const { meta, spec } = service;
  const slot = Number(writer.split(".").at(-1));
  const key = unmountedKey(name, spec.annotations.name);
  const isMounted = listVersions(tx, service).some((version) =>
    listMountings(tx, version, [slot]).some((it) => it.name === name),
  );
  if (!spec.replicated || !(slot > 0) || isMounted || findRecord(tx, unmountedRecords, key))
    return false;
  // A host that rejoins reports the uses that the index has under its former node ID.
  const isKnown = listCopies(tx, name).some((it) => it.nodeId !== nodeId && it.usedAt === usedAt);
  // The node reports an image's volume only for a task that the swarm knows.
  const isLater =
    !isKnown &&
    serviceOfKeptVolume(name) === undefined &&
    usedAt > (meta.updatedAt ? fromTimestamp(meta.updatedAt) : 0);
  putRecord(tx, unmountedRecords, key, {
    name,
    service: spec.annotations.name,
    stack: stackOf(service) ?? "",
    program: programOf(spec.task) ?? "",
    slot,
    target: "",
    staleSpec: isLater ? toSpecKey(service) : "",
  });
  return true;
}
