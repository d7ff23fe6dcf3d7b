// Reads a service's revisions, and describes how each differs from the one before it.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { shortenImageName } from "@swarmkit/spec";
import {
  describeCurrent,
  type Revision,
  readRevisionSpec,
  revisionRecords,
} from "@swarmkit/spec/releases";
import type { ControlClient } from "../client/control-client.ts";
import { listRecordsOf } from "../client/records.ts";
import { findChanges } from "../diff/find-changes.ts";

export interface ServiceRevision extends Revision {
  /** Undefined if it was too large to keep. */
  readonly spec: ServiceSpec | undefined;
}

/** Returns the revisions, oldest first. The last one is the service as it is now. */
export async function loadServiceHistory(
  client: ControlClient,
  service: Service,
): Promise<readonly ServiceRevision[]> {
  const stored = await listRecordsOf(client, revisionRecords, service.id);
  return [
    ...stored.map(({ record: { cause, createdAt, number, outcome }, resource }) => ({
      number,
      createdAt,
      cause,
      outcome,
      spec: readRevisionSpec(resource),
    })),
    { ...describeCurrent(service, stored.at(-1)?.record), spec: service.spec },
  ];
}

export function describeRevision(
  { spec }: ServiceRevision,
  before: ServiceRevision | undefined,
): string {
  if (spec === undefined) return "not kept, because it was too large";
  if (before?.spec === undefined)
    return `image ${shortenImageName(spec.task.container?.image ?? "")}`;
  return findChanges({ ...before.spec, replicated: spec.replicated }, spec).fields.join(", ");
}
