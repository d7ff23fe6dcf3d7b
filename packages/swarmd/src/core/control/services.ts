import type {
  CreateServiceRequest,
  CreateServiceResponse,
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
import {
  checkContainerChange,
  checkServiceSpec,
  insertDefaults,
  isJob,
  modeOf,
  runtimeName,
} from "@swarmkit/spec";
import { withTaskPolicies } from "@swarmkit/spec/policies";
import { isEqual } from "../lib/equal.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { toTimestamp } from "../lib/time.ts";
import { emptyMeta } from "../model/empty.ts";
import { keepGatewaySettings } from "../store/gateway.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { checkServiceLabels } from "./check-policies.ts";
import type { ControlContext } from "./context.ts";
import { checkContainerFiles } from "./file-references.ts";
import { withSignatures } from "./image-signatures.ts";
import { checkPortConflicts } from "./port-conflicts.ts";
import { invalidArgument, notFound, toOutcome } from "./refusals.ts";
import { checkRoutes, withRoutes } from "./routes.ts";
import { passes, selectAll, type Traits } from "./select.ts";
import { checkServiceNetworks } from "./service-networks.ts";
import { replaceSpec, rollBack } from "./service-versions.ts";

const traits: Traits<"service"> = {
  table: "service",
  name: ({ spec }) => spec.annotations.name,
  labels: ({ spec }) => spec.annotations.labels,
};

export function getService(
  { serviceId, insertDefaults: shouldInsertDefaults }: GetServiceRequest,
  view: ReadView,
): Outcome<GetServiceResponse> {
  if (serviceId === "") return invalidArgument;
  const service = view.get("service", serviceId);
  if (service === undefined) return notFound("service", serviceId);
  if (!shouldInsertDefaults) return succeed({ service });
  return succeed({ service: { ...service, spec: insertDefaults(service.spec) } });
}

export function listServices(
  { filters }: ListServicesRequest,
  view: ReadView,
): Outcome<ListServicesResponse> {
  const runtimes = filters?.runtimes ?? [];
  const services = selectAll(view, traits, filters).filter(({ spec }) =>
    passes(runtimes, (runtime) => runtime === runtimeName(spec.task)),
  );
  return succeed({ services });
}

export function createService(
  { spec }: CreateServiceRequest,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<CreateServiceResponse> {
  if (spec === undefined) return invalidArgument;
  const refusal =
    checkServiceSpec(spec) ??
    checkContainerChange(spec, undefined) ??
    checkServiceLabels(spec, undefined, tx);
  if (refusal !== undefined) return refusal;
  const signed = withSignatures(spec, undefined, tx, context.signatures);
  if (!signed.ok) return signed;
  const service: Service = {
    id: context.ids(),
    meta: emptyMeta,
    spec: withRoutes(withTaskPolicies(signed.value), undefined, tx),
    pendingDelete: false,
    specVersion: { index: 0 },
    jobStatus: isJob(spec) ? startJob(undefined, context) : undefined,
  };
  const conflict =
    checkRoutes(service.id, service.spec, tx) ??
    checkServiceNetworks(spec, tx) ??
    checkPortConflicts(spec.endpoint, tx, undefined) ??
    checkContainerFiles(service, tx);
  if (conflict !== undefined) return conflict;
  const created = tx.create("service", service);
  if (!created.ok && created.reason === "name-conflict") {
    const { name } = spec.annotations;
    return refuse("already-exists", `${created.message}: service ${name} already exists`);
  }
  return toOutcome(created, () => ({ service: tx.get("service", service.id) }));
}

export function updateService(
  request: UpdateServiceRequest,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<UpdateServiceResponse> {
  const { serviceId, serviceVersion, spec } = request;
  if (serviceId === "" || serviceVersion === undefined || spec === undefined) {
    return invalidArgument;
  }
  const refusal = checkServiceSpec(spec);
  if (refusal !== undefined) return refusal;
  const service = tx.get("service", serviceId);
  if (service === undefined) return notFound("service", serviceId);
  const forbidden = checkChange(service.spec, spec);
  if (forbidden !== undefined) return forbidden;
  const isRollback = request.rollback === "PREVIOUS";
  if (isRollback && service.previousSpec === undefined) {
    return refuse("failed-precondition", `service ${serviceId} does not have a previous spec`);
  }
  const misplaced = isRollback
    ? undefined
    : (checkContainerChange(spec, service.spec) ?? checkServiceLabels(spec, service.spec, tx));
  if (misplaced !== undefined) return misplaced;
  const signed = isRollback
    ? succeed(spec)
    : withSignatures(spec, service.spec, tx, context.signatures);
  if (!signed.ok) return signed;
  const moment = { view: tx, now: context.now };
  const next = isRollback
    ? rollBack(service, moment)
    : replaceSpec(
        service,
        {
          spec: withRoutes(withTaskPolicies(signed.value), service.spec, tx),
          specVersion: serviceVersion,
        },
        moment,
      );
  const changed = isJob(next.spec) ? startAnew(next, context) : next;
  const { endpoint } = changed.spec;
  const hasSamePorts = isEqual(endpoint, service.spec.endpoint);
  const unusable =
    (hasSamePorts ? undefined : checkPortConflicts(endpoint, tx, serviceId)) ??
    checkRoutes(serviceId, changed.spec, tx) ??
    checkServiceNetworks(changed.spec, tx) ??
    checkContainerFiles(changed, tx);
  if (unusable !== undefined) return unusable;
  const meta = { ...service.meta, version: serviceVersion };
  const updated = tx.update("service", { ...changed, meta });
  return toOutcome(updated, () => ({ service: tx.get("service", serviceId) }));
}

/** Deletes the service immediately. The orchestrator then stops and removes its tasks. */
export function removeService(
  { serviceId }: RemoveServiceRequest,
  tx: WriteTransaction,
): Outcome<RemoveServiceResponse> {
  if (serviceId === "") return invalidArgument;
  const service = tx.get("service", serviceId);
  if (service === undefined) return notFound("service", serviceId);
  keepGatewaySettings(tx, service);
  return toOutcome(tx.remove("service", serviceId), () => ({}));
}

/** Rejects changes to the parts of a service that are immutable. */
function checkChange(old: ServiceSpec, spec: ServiceSpec): Refusal | undefined {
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
