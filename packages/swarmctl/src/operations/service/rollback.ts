import type {
  RestoreServiceRequest,
  Service,
  ServiceSpec,
  UpdateServiceRequest,
} from "@swarmkit/proto/types";
import { listImages } from "@swarmkit/spec/pods";
import { isUpdateHeld } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../../cli/command/context.ts";
import type { ManagerResponse } from "../../client/control-client.ts";
import { changeNewest } from "../change-newest.ts";
import { findService } from "../find-object.ts";
import { findLostImages, unreleasedRefusal } from "../history/obstacles.ts";
import { toRestoredSpec } from "../history/restored-spec.ts";
import { findRevision } from "../history/revision-flag.ts";
import { loadServiceHistory } from "../history/service-history.ts";

export interface RollbackTarget {
  readonly number: number;
  readonly spec: ServiceSpec;
}

/** The request that reverts a service to its previous spec. */
export function toRollback({ id, meta, spec }: Service): UpdateServiceRequest {
  // The manager validates this spec but applies the previous one.
  return { serviceId: id, serviceVersion: meta.version, spec, rollback: "PREVIOUS" };
}

export function toRestore(service: Service, target: RollbackTarget): RestoreServiceRequest {
  return {
    serviceId: service.id,
    serviceVersion: service.meta.version,
    spec: { ...toRestoredSpec(service, target.spec), replicated: service.spec.replicated },
    cause: `rollback to ${target.number}`,
  };
}

export async function restoreService(
  context: CommandContext,
  seen: Service,
  target: RollbackTarget,
): Promise<ManagerResponse<"RestoreService">> {
  return await changeNewest(seen, {
    look: () => findService(context, seen.id),
    write: (newest) => context.client.call("RestoreService", toRestore(newest, target)),
  });
}

/** Throws CliError if the revision cannot be restored. */
export async function findTarget(
  { client }: CommandContext,
  service: Service,
  number: number,
  isForced = false,
): Promise<RollbackTarget> {
  const { name } = service.spec.annotations;
  const history = await loadServiceHistory(client, service);
  const revision = findRevision(history, number, { kind: "service", name });
  const refuse = (why: string, remedy = "choose another revision"): CliError =>
    new CliError("failed", {
      what: `cannot roll back service ${name} to revision ${number}`,
      why,
      remedy,
    });
  // Restoring the current revision would end its hold, and so release it.
  if (revision === history.at(-1)) throw refuse("it is the current revision");
  if (revision.spec === undefined) throw refuse("it was too large to keep");
  const [lost] = (await findLostImages(client, [revision.spec])).values();
  if (lost !== undefined) throw refuse(lost);
  if (revision.isUnreleased && !isForced)
    throw refuse(unreleasedRefusal.why, unreleasedRefusal.remedy);
  return { number, spec: revision.spec };
}

/** Throws CliError if nodes can no longer pull the image of the previous spec. */
export async function checkPreviousImage(
  { client }: CommandContext,
  service: Service,
): Promise<void> {
  const { previousSpec, spec } = service;
  // The service already depends on an image that its tasks run, so the rollback makes nothing worse.
  if (previousSpec === undefined || isUpdateHeld(service)) return;
  const added = listImages(previousSpec.task).filter((it) => !listImages(spec.task).includes(it));
  if (added.length === 0) return;
  const lost = await findLostImages(client, [previousSpec]);
  const [why] = added.flatMap((image) => lost.get(image) ?? []);
  if (why === undefined) return;
  const what = `cannot roll back service ${spec.annotations.name}`;
  throw new CliError("failed", { what, why, remedy: "push that image again" });
}
