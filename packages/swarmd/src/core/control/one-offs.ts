// Handlers of the OneOffs API. `core/orchestrator/run-reaper/lease-reaper.ts` removes the jobs of clients that are gone.
import type {
  DebugTaskRequest,
  OneOffProcess,
  OneOffRequest,
  OneOffResponse,
  RunOneOffRequest,
  Service,
  ServiceSpec,
} from "@swarmkit/proto/types";
import { checkContainerChange, checkServiceSpec, isGlobal, isWanted } from "@swarmkit/spec";
import { findInForce } from "@swarmkit/spec/in-force";
import { serviceMarkers } from "@swarmkit/spec/labels";
import { listLongRunning, withContainer } from "@swarmkit/spec/pods";
import { hasFeature, withTaskPolicies } from "@swarmkit/spec/policies";
import { exclusiveOneOff, leaseRecords } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { hostOf } from "../model/engine-support.ts";
import { listOneOffIds, removeOneOff } from "../records/leases.ts";
import { findRecord, putRecord } from "../records/records.ts";
import { toHookSpec } from "../releases/run-spec.ts";
import { activeRunsMax, createJob, findHookNode, withNameSuffix } from "../releases/runs.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import type { ControlContext } from "./context.ts";
import { checkContainerFiles } from "./file-references.ts";
import { getById } from "./find-objects.ts";
import { withSignatures } from "./image-signatures.ts";
import { toDebugTemplate, toOneOffSpec } from "./one-off-spec.ts";
import { invalidArgument, notFound, refuseFor } from "./refusals.ts";
import { checkServiceNetworks } from "./service-networks.ts";

export function runOneOff(
  { process: wanted, serviceId }: RunOneOffRequest,
  tx: WriteTransaction,
  { ids, now }: ControlContext,
): Outcome<OneOffResponse> {
  // Without a command, a second copy of the service's program would write to its data.
  if (wanted === undefined || !hasCommand(wanted))
    return refuse("invalid-argument", "a one-off task needs a command");
  const found = getById(tx, "service", serviceId);
  if (!found.ok) return found;
  const { newest, pinned } = findInForce(tx, found.value);
  const owner = pinned ?? newest;
  const { annotations, task } = owner.spec;
  if (ownerIdOf(owner.spec) !== undefined)
    return refuseFor(owner, "is a run of another service: name that service instead");
  if (task.container === undefined || serviceMarkers.gateway in annotations.labels)
    return refuseFor(owner, "has no container in which a command can run");
  const id = ids();
  const job = toHookSpec(owner, withNameSuffix(owner, `-run-${id}`), findNodeOfData(tx, owner));
  const isStopped = newest.spec.replicated?.replicas === 0;
  const markers = isStopped ? { [serviceMarkers.oneOff]: exclusiveOneOff } : {};
  return create(tx, owner, id, toOneOffSpec(job, owner, wanted, markers), now);
}

export function debugTask(
  request: DebugTaskRequest,
  tx: WriteTransaction,
  { ids, now, signatures }: ControlContext,
): Outcome<OneOffResponse> {
  const { container, process: wanted, taskId } = request;
  if (wanted === undefined) return invalidArgument;
  const found = getById(tx, "task", taskId);
  if (!found.ok) return found;
  const { nodeId, serviceAnnotations: annotations, serviceId, status } = found.value;
  const owner = tx.get("service", ownerIdOf({ annotations }) ?? serviceId);
  const node = tx.get("node", nodeId);
  if (owner === undefined || node === undefined || status.state !== "RUNNING")
    return refuse("failed-precondition", `task ${taskId} is not a running task of a service`);
  if (!hasFeature(node, "one-offs")) {
    const why = "it needs the Docker executor and a current version of swarmd";
    return refuse("failed-precondition", `node ${hostOf(node)} cannot debug tasks: ${why}`);
  }
  const member = listLongRunning(found.value.spec).find(({ name }) => name === container);
  if (container && member === undefined)
    return refuse("failed-precondition", `task ${taskId} has no running container of that name`);
  const target = withContainer(taskId, member?.kind === "SIDECAR" ? container : "");
  const signed = withSignatures(toDebugTemplate(request), undefined, tx, signatures);
  if (!signed.ok) return signed;
  const id = ids();
  const template = { ...owner, spec: withTaskPolicies(signed.value) };
  const job = toHookSpec(template, withNameSuffix(owner, `-debug-${id}`), nodeId);
  const spec = toOneOffSpec(job, owner, wanted, { [serviceMarkers.debugs]: target });
  return checkContainerChange(spec, undefined) ?? create(tx, owner, id, spec, now);
}

export function renewOneOff(
  { serviceId }: OneOffRequest,
  tx: WriteTransaction,
): Outcome<OneOffResponse> {
  const lease = findRecord(tx, leaseRecords, serviceId);
  if (lease === undefined || tx.get("service", serviceId) === undefined)
    return notFound("service", serviceId);
  putRecord(tx, leaseRecords, serviceId, { ...lease, renewals: lease.renewals + 1 });
  return succeed({ serviceId });
}

export function endOneOff(
  { serviceId }: OneOffRequest,
  tx: WriteTransaction,
): Outcome<OneOffResponse> {
  if (findRecord(tx, leaseRecords, serviceId) === undefined) return notFound("service", serviceId);
  removeOneOff(tx, serviceId);
  return succeed({ serviceId });
}

function hasCommand({ args, entrypoint }: OneOffProcess): boolean {
  return [...entrypoint, ...args].some((word) => word !== "");
}

/** Returns undefined if any node will do, or if the scheduler finds the data by its markers. */
function findNodeOfData(view: ReadView, owner: Service): string | undefined {
  if (!isGlobal(owner.spec)) return findHookNode(view, owner);
  // Each task of a global service has its own data.
  const tasks = view.find("task", { by: "service", serviceId: owner.id }).filter(isWanted);
  return (tasks.find(({ status }) => status.state === "RUNNING") ?? tasks[0])?.nodeId;
}

function create(
  tx: WriteTransaction,
  owner: Service,
  id: string,
  spec: ServiceSpec,
  now: number,
): Outcome<OneOffResponse> {
  if (listOneOffIds(tx, owner.id).length >= activeRunsMax)
    return refuseFor(owner, `already has ${activeRunsMax} one-off tasks: wait for one to finish`);
  // The version in force may refer to objects that have been removed since.
  const refusal =
    checkServiceSpec(spec) ??
    checkServiceNetworks(spec, tx) ??
    checkContainerFiles({ ...owner, spec }, tx);
  if (refusal !== undefined) return refusal;
  createJob(tx, id, spec, now);
  putRecord(tx, leaseRecords, id, { ownerId: owner.id, renewals: 0 });
  return succeed({ serviceId: id });
}
