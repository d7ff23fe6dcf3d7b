// Reads a service's revisions, and describes how each differs from the one before it.

import { findRecord, listRecordsOf } from "@swarmkit/proto/records";
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { toStarted } from "@swarmkit/spec";
import {
  describeCurrent,
  digestRevision,
  isUpdateHeld,
  messageRecords,
  type Revision,
  readRevisionSpec,
  revisionRecords,
} from "@swarmkit/spec/releases";
import type { ControlClient } from "../../client/control-client.ts";
import { formatRelease } from "../../format/images.ts";
import { findChanges } from "../diff/find-changes.ts";

export interface ServiceRevision extends Revision {
  readonly isUnreleased: boolean;
  /** Undefined if it was too large to keep. */
  readonly spec: ServiceSpec | undefined;
}

/** Returns the revisions, oldest first. The last one is the service as it is now. */
export async function loadServiceHistory(
  client: ControlClient,
  service: Service,
): Promise<readonly ServiceRevision[]> {
  const stored = await listRecordsOf(client, revisionRecords, service.id);
  const last = stored.at(-1) ?? (await findRecord(client, revisionRecords, service.id));
  return [
    ...stored.map(
      ({ record: { author, cause, createdAt, isUnreleased, number, outcome }, resource }) => ({
        number,
        createdAt,
        cause,
        outcome,
        author,
        isUnreleased,
        spec: readRevisionSpec(resource),
      }),
    ),
    {
      ...describeCurrent(service, last?.record),
      isUnreleased: isUpdateHeld(service),
      spec: toStarted(service.spec),
    },
  ];
}

export async function withMessages(
  client: ControlClient,
  serviceId: string,
  history: readonly ServiceRevision[],
): Promise<readonly (ServiceRevision & { readonly message: string })[]> {
  const stored = await listRecordsOf(client, messageRecords, serviceId);
  return history.map((revision) => {
    const { number, spec } = revision;
    const found = stored.find(
      ({ record }) =>
        record.number === number && (spec === undefined || record.digest === digestRevision(spec)),
    );
    return { ...revision, message: found?.record.message ?? "" };
  });
}

export function describeRevision(
  { spec }: ServiceRevision,
  before: ServiceRevision | undefined,
): string {
  if (spec === undefined) return "not kept, because it was too large";
  if (before?.spec === undefined) return `image ${formatRelease(spec.task.container?.image ?? "")}`;
  return findChanges({ ...before.spec, replicated: spec.replicated }, spec).fields.join(", ");
}
