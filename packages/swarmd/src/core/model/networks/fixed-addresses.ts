// A fixed address is one that a service requests for its task (docs/inside/networks.md).
import type {
  NetworkAttachment,
  NetworkAttachmentConfig,
  Service,
  ServiceSpec,
  Task,
} from "@swarmkit/proto/types";
import {
  compareTaskStates,
  isUpdatePaused,
  isUpdateUnderWay,
  wantedNetworks,
} from "@swarmkit/spec";
import { moveMarkerOf } from "@swarmkit/spec/local-data";

/** Returns the attachments for which the service requests an address. */
export function fixedAttachmentsOf(spec: ServiceSpec): readonly NetworkAttachmentConfig[] {
  return wantedNetworks(spec.task, spec).filter(({ addresses }) => addresses.length > 0);
}

/** An unfinished update also reserves the previous addresses, because it may be rolled back. */
export function reservedAttachmentsOf(service: Service): readonly NetworkAttachmentConfig[] {
  const { spec, previousSpec = spec } = service;
  const isUnfinished = isUpdateUnderWay(service) || isUpdatePaused(service);
  return (isUnfinished ? [spec, previousSpec] : [spec]).flatMap(fixedAttachmentsOf);
}

/** Whether the task has this attachment's address because its service requested it. */
export function isFixed(
  { serviceId, spec }: Task,
  { addresses, network }: NetworkAttachment,
): boolean {
  if (serviceId === "" || addresses.length === 0) return false;
  return spec.networks.some(
    (wanted) => wanted.addresses.length > 0 && wanted.target === network?.id,
  );
}

/**
 * Whether a move has prepared the task and not started it. Such a task shares the fixed addresses of the task that it
 * will replace, and must not receive their traffic.
 */
export function isStandby(task: Task): boolean {
  if (task.desiredState === "RUNNING") return false;
  const marker = moveMarkerOf(task);
  const isMoved = marker === "planned" || marker === "abandoned";
  return isMoved && compareTaskStates(task.status.state, "READY") <= 0;
}
