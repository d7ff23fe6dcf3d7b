import type {
  CreateServiceRequest,
  CreateServiceResponse,
  EndpointSpec,
  GetServiceRequest,
  GetServiceResponse,
  JobStatus,
  ListServicesRequest,
  ListServicesResponse,
  RemoveServiceRequest,
  RemoveServiceResponse,
  Service,
  ServiceSpec,
  UpdateServiceRequest,
  UpdateServiceResponse,
} from "@swarmkit/proto/types";
import { insertDefaults, isJob, modeOf, runtimeName } from "@swarmkit/spec";
import { readIntent } from "@swarmkit/spec/admission";
import { withLiveReplicas } from "@swarmkit/spec/autoscale";
import { withKeptMounts } from "@swarmkit/spec/data-model";
import { withTaskPolicies } from "@swarmkit/spec/policies";
import { isOneOff } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { wireTexts } from "@swarmkit/spec/text";
import { isEqual } from "../lib/equal.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { toTimestamp } from "../lib/time.ts";
import { findSecondWriter } from "../local-data/second-writers.ts";
import { emptyMeta } from "../model/empty.ts";
import { confirmDeployed, recordService } from "../records/claims.ts";
import { listOneOffIds, removeOneOff } from "../records/leases.ts";
import { inheritBarred, keepBarred } from "../releases/image-watch.ts";
import {
  keepRevisedAt,
  recordCreator,
  recordRevision,
  removeRevisions,
} from "../releases/revisions.ts";
import { listRuns } from "../releases/runs.ts";
import { keepGatewaySettings } from "../routes/gateway.ts";
import { findPortConflict } from "../store/find-port-conflict.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { type ControlContext, isByDeployer } from "./context.ts";
import { checkContainerFiles } from "./file-references.ts";
import { getById, mapValue, traitsOf } from "./find-objects.ts";
import { checkFixedAddresses } from "./fixed-addresses.ts";
import { withSignatures } from "./image-signatures.ts";
import { invalidArgument, notFound, toOutcome } from "./refusals.ts";
import { checkRoutes, withRoutes } from "./routes.ts";
import { passes, selectAll } from "./select.ts";
import { checkServiceNetworks } from "./service-networks.ts";
import { checkManualScaling, checkStop, replaceSpec, rollBack } from "./service-versions.ts";
import { holdUpdate, skipHold } from "./update-holds.ts";

export function getService(
  { serviceId, insertDefaults: shouldInsertDefaults }: GetServiceRequest,
  view: ReadView,
): Outcome<GetServiceResponse> {
  return mapValue(getById(view, "service", serviceId), (service) => ({
    service: shouldInsertDefaults ? { ...service, spec: insertDefaults(service.spec) } : service,
  }));
}

export function listServices(
  { filters }: ListServicesRequest,
  view: ReadView,
): Outcome<ListServicesResponse> {
  const runtimes = filters?.runtimes ?? [];
  const services = selectAll(view, traitsOf("service"), filters).filter(({ spec }) =>
    passes(runtimes, (runtime) => runtime === runtimeName(spec.task)),
  );
  return succeed({ services });
}

/** Marks a request that brings back an earlier version without its hook and canaries. */
export interface Restoration {
  readonly cause: string;
}

/** A staged version runs only its hook, so the service whose data it takes over may still be running. */
type WriteContext = ControlContext & { readonly isStaged?: boolean };

export function createService(
  request: CreateServiceRequest,
  tx: WriteTransaction,
  context: WriteContext,
  restoration?: Restoration,
): Outcome<CreateServiceResponse> {
  const { spec } = request;
  if (spec === undefined) return invalidArgument;
  const signed = withSignatures(spec, undefined, tx, context.signatures);
  if (!signed.ok) return signed;
  const service: Service = {
    id: context.ids(),
    meta: emptyMeta,
    spec: toStoredSpec(withLiveReplicas(signed.value, undefined), undefined, tx),
    pendingDelete: false,
    specVersion: { index: 0 },
    jobStatus: isJob(spec) ? startJob(undefined, context) : undefined,
  };
  const conflict = checkReferences(service, undefined, tx, context);
  if (conflict !== undefined) return conflict;
  const held =
    restoration === undefined ? holdUpdate(tx, undefined, service, context.now) : service;
  const created = tx.create("service", held);
  if (!created.ok && created.reason === "name-conflict") {
    const { name } = spec.annotations;
    return refuse("already-exists", `${created.message}: service ${name} already exists`);
  }
  recordCreator(tx, service.id);
  inheritBarred(tx, service);
  recordService(tx, undefined, service.spec);
  confirmDeployed(tx, undefined, spec, request, context.now);
  return toOutcome(created, () => ({ service: tx.get("service", service.id) }));
}

export function updateService(
  request: UpdateServiceRequest,
  tx: WriteTransaction,
  context: WriteContext,
  restoration?: Restoration,
): Outcome<UpdateServiceResponse> {
  const { serviceId, serviceVersion, spec } = request;
  if (serviceId === "" || serviceVersion === undefined || spec === undefined) {
    return invalidArgument;
  }
  const isRollback = request.rollback === "PREVIOUS";
  const service = tx.get("service", serviceId);
  if (service === undefined) return notFound("service", serviceId);
  const forbidden = checkChange(service.spec, spec);
  if (forbidden !== undefined) return forbidden;
  if (isRollback && service.previousSpec === undefined) {
    return refuse("failed-precondition", `service ${serviceId} does not have a previous spec`);
  }
  const misplaced = isRollback
    ? undefined
    : (checkManualScaling(service, spec, serviceVersion) ?? checkStop(service, spec));
  if (misplaced !== undefined) return misplaced;
  const signed = isRollback
    ? succeed(spec)
    : withSignatures(spec, service.spec, tx, context.signatures);
  if (!signed.ok) return signed;
  const moment = { view: tx, now: context.now };
  const next = isRollback
    ? rollBack(service, moment, isByDeployer(context) ? "repository" : "registry")
    : replaceSpec(
        service,
        {
          spec: toStoredSpec(signed.value, service.spec, tx),
          specVersion: context.specVersion ?? serviceVersion,
        },
        moment,
      );
  const changed = isJob(next.spec) && restoration === undefined ? startAnew(next, context) : next;
  const unusable = checkReferences(changed, service, tx, context);
  if (unusable !== undefined) return unusable;
  const { now } = context;
  const isReturn = isRollback || restoration !== undefined;
  const cause = restoration?.cause ?? context.cause ?? (isRollback ? "rollback" : "update");
  recordRevision(tx, service, { spec: changed.spec, cause, isRollback: isReturn, now });
  const held = isReturn ? skipHold(tx, changed) : holdUpdate(tx, service, changed, now);
  const meta = { ...service.meta, version: serviceVersion };
  const updated = tx.update("service", { ...held, meta });
  // A deployer must be able to undo its own change, but not an administrator's.
  recordService(tx, service.spec, held.spec, isByDeployer(context) ? "kept" : "released");
  confirmDeployed(tx, service.spec, spec, request, now);
  return toOutcome(updated, () => ({ service: tx.get("service", serviceId) }));
}

/** Adds what the leader derives from the spec. */
function toStoredSpec(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  view: ReadView,
): ServiceSpec {
  return withKeptMounts(view, withRoutes(withTaskPolicies(spec), before, view));
}

/** Checks the service as it is stored, with the networks and secrets that the leader has added. */
function checkReferences(
  service: Service,
  before: Service | undefined,
  view: ReadView,
  { isStaged }: WriteContext,
): Refusal | undefined {
  const { id, spec } = service;
  const hasSamePorts = isEqual(spec.endpoint, before?.spec.endpoint);
  return (
    (hasSamePorts ? undefined : checkPortConflicts(spec.endpoint, view, id)) ??
    checkRoutes(id, spec, view) ??
    checkServiceNetworks(spec, view) ??
    checkFixedAddresses(service, before, view) ??
    checkContainerFiles(service, view) ??
    (isStaged ? undefined : checkWriters(service, view))
  );
}

export function checkWriters({ id, spec }: Service, view: ReadView): Refusal | undefined {
  const why = findSecondWriter(view, id, spec);
  if (why === undefined) return undefined;
  return refuse(
    "failed-precondition",
    `${why}; scale that service to 0 and wait until it has stopped, or remove it`,
  );
}

/** Deletes the service and its runs immediately. The orchestrator then stops and removes their tasks. */
export function removeService(
  request: RemoveServiceRequest,
  tx: WriteTransaction,
  context: Pick<ControlContext, "principal"> = {},
): Outcome<RemoveServiceResponse> {
  const { serviceId } = request;
  if (serviceId === "") return invalidArgument;
  const service = tx.get("service", serviceId);
  if (service === undefined) return notFound("service", serviceId);
  keepGatewaySettings(tx, service);
  keepRevisedAt(tx, service);
  keepBarred(tx, service);
  removeRevisions(tx, serviceId);
  for (const run of listRuns(tx, serviceId)) tx.remove("service", run.serviceId);
  const removed = tx.remove("service", serviceId);
  // A request without an intent may be one of those that remove a whole stack.
  const isKept = isByDeployer(context) || readIntent(request) === undefined;
  recordService(tx, service.spec, undefined, isKept ? "kept" : "released");
  for (const id of isOneOff(service.spec) ? [serviceId] : listOneOffIds(tx, serviceId))
    removeOneOff(tx, id);
  return toOutcome(removed, () => ({}));
}

/** Rejects changes to the parts of a service that are immutable. */
function checkChange(old: ServiceSpec, spec: ServiceSpec): Refusal | undefined {
  if (ownerIdOf(old) !== undefined) {
    const what = `service ${old.annotations.name} is ${isOneOff(old) ? "a one-off task" : "one run of a cron job or a pre-deploy hook"}`;
    return refuse("failed-precondition", `${what}: update the service that it belongs to`);
  }
  if (!isEqual(spec.networks, old.networks) && isEqual(spec.task.networks, old.task.networks)) {
    return refuse("unimplemented", "networks must be migrated to TaskSpec before being changed");
  }
  if (modeOf(spec) !== modeOf(old)) {
    return refuse("unimplemented", "service mode change is not allowed");
  }
  if (spec.annotations.name !== old.annotations.name) {
    return refuse("unimplemented", "renaming services is not supported");
  }
  return undefined;
}

/** Every update to a job runs it again. Jobs have no rolling updates or rollbacks. */
function startAnew(service: Service, context: ControlContext): Service {
  return { ...service, jobStatus: startJob(service.jobStatus, context), updateStatus: undefined };
}

function startJob(before: JobStatus | undefined, { now }: ControlContext): JobStatus {
  const index = before === undefined ? 0 : before.jobIteration.index + 1;
  return { jobIteration: { index }, lastExecution: toTimestamp(now) };
}

/** Rejects a port that another service already publishes. The message matches SwarmKit's. */
function checkPortConflicts(
  endpoint: EndpointSpec | undefined,
  view: ReadView,
  ownServiceId: string | undefined,
): Refusal | undefined {
  const conflict = findPortConflict(endpoint, view, ownServiceId);
  if (conflict === undefined) return undefined;
  const { port, owner } = conflict;
  const use = port.publishMode === "HOST" ? "a host-published port" : "an ingress port";
  return refuse(
    "invalid-argument",
    wireTexts.portInUse.format(`${port.publishedPort}`, owner.spec.annotations.name, owner.id, use),
  );
}
