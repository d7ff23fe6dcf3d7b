// Runs planned changes through the normal handlers: in a transaction, or for a dry run on a scratch copy of the store.

import type {
  Message,
  PlannedChange,
  RefusedChange,
  ResumeUpdateRequest,
  Service,
  ServiceSpec,
  Version,
} from "@swarmkit/proto/types";
import { publishedPortKey } from "@swarmkit/spec";
import { inForce } from "@swarmkit/spec/in-force";
import { resolvePorts } from "@swarmkit/spec/merge-specs";
import { findHoldReason } from "@swarmkit/spec/releases";
import { findRefusedField } from "@swarmkit/spec/stack";
import type { Tables } from "@swarmkit/spec/swarm-state";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { findHold, findHoldAfterHook, writeHold } from "../releases/holds.ts";
import { transactionBytesMax } from "../store/limits.ts";
import type { ReadView, TableName, WriteResult, WriteTransaction } from "../store/types.ts";
import { checkValidity } from "./admission.ts";
import type { ControlContext } from "./context.ts";
import { getById } from "./find-objects.ts";
import { createNetwork, removeNetwork } from "./networks.ts";
import { removeNode } from "./node-removal.ts";
import { updateNode } from "./nodes.ts";
import { rebalance } from "./rebalance.ts";
import { invalidArgument } from "./refusals.ts";
import { restoreService, resumeUpdate, stageService } from "./releases.ts";
import { createConfig, createSecret, updateConfig, updateSecret } from "./secrets-and-configs.ts";
import { createService, removeService, updateService } from "./services.ts";
import { createVolume, updateVolume } from "./volumes.ts";

export interface DryRunContext extends ControlContext {
  /** Returns the encoded size of a service in the Raft log, in bytes. */
  readonly measure: (service: Service) => number;
}

/** Applies the change to `tx`, so that later changes see it, or returns the reason why it is rejected. */
export function checkChange(
  change: PlannedChange,
  tx: WriteTransaction,
  given: DryRunContext,
): Omit<RefusedChange, "index"> | undefined {
  const context = { ...given, ids: () => change.createdId };
  const outcome = checkSize(runChange(change, tx, context), given.measure);
  if (outcome.ok) return undefined;
  const { message } = outcome;
  return { message, field: findField(change, message, tx, context) };
}

function runChange(
  change: PlannedChange,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<object> {
  const outcome = applyChange(change, tx, context);
  const { serviceId = "" } = change.updateService ?? change.restoreService ?? {};
  const updated = outcome.ok ? tx.get("service", serviceId) : undefined;
  if (updated === undefined) return outcome;
  // A deployment goes on only after the hook has succeeded.
  if (findHold(tx, updated)?.stage === "hook")
    writeHold(tx, updated, findHoldAfterHook(updated, context.now), context.now);
  releasePorts(tx, serviceId);
  return outcome;
}

export function applyChange(
  change: PlannedChange,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<object> {
  return checkValidity(tx, change) ?? runHandler(change, tx, context);
}

/** The objects that a handler's response may have. */
type Written = object & Message & { readonly [Table in TableName]?: Tables[Table] | undefined };

/** Runs the change's handler on the latest version of its object. */
export function runHandler(
  change: PlannedChange,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<Written> {
  const { stageService: staged, resumeUpdate: resumed } = change;
  if (staged)
    return stageService(
      { ...staged, serviceVersion: versionOf(tx, "service", staged.serviceId) },
      tx,
      context,
    );
  if (resumed) return resumeIfStaged(resumed, tx, context);
  const { updateService: service, restoreService: restored, updateNode: node } = change;
  if (service)
    return updateService(
      { ...service, serviceVersion: versionOf(tx, "service", service.serviceId) },
      tx,
      context,
    );
  if (restored)
    return restoreService(
      { ...restored, serviceVersion: versionOf(tx, "service", restored.serviceId) },
      tx,
      context,
    );
  if (node)
    return updateNode({ ...node, nodeVersion: versionOf(tx, "node", node.nodeId) }, tx, context);
  if (change.removeNode) return removeNode(change.removeNode, tx, context);
  if (change.rebalance) return rebalance(change.rebalance, tx);
  if (change.createService) return createService(change.createService, tx, context);
  if (change.removeService) return removeService(change.removeService, tx, context);
  if (change.createNetwork) return createNetwork(change.createNetwork, tx, context);
  if (change.removeNetwork) return removeNetwork(change.removeNetwork, tx);
  if (change.createSecret) return createSecret(change.createSecret, tx, context);
  if (change.createConfig) return createConfig(change.createConfig, tx, context);
  if (change.createVolume) return createVolume(change.createVolume, tx, context);
  const { updateSecret: secret, updateConfig: config, updateVolume: volume } = change;
  if (secret) {
    return updateSecret({ ...secret, secretVersion: versionOf(tx, "secret", secret.secretId) }, tx);
  }
  if (config) {
    return updateConfig({ ...config, configVersion: versionOf(tx, "config", config.configId) }, tx);
  }
  if (volume) {
    return updateVolume({ ...volume, volumeVersion: versionOf(tx, "volume", volume.volumeId) }, tx);
  }
  return invalidArgument;
}

/** A concurrent deployment of the same files may have been first. */
function resumeIfStaged(
  request: ResumeUpdateRequest,
  tx: WriteTransaction,
  context: ControlContext,
): Outcome<Written> {
  const found = getById(tx, "service", request.serviceId);
  if (found.ok && findHoldReason(found.value) !== "staged")
    return succeed({ service: found.value });
  return resumeUpdate(request, tx, context);
}

function findField(
  change: PlannedChange,
  message: string,
  view: ReadView,
  context: ControlContext,
): string {
  const { createService: create, updateService: update } = change;
  const refused = (create ?? update)?.spec;
  const check = (spec: ServiceSpec): string | undefined => {
    const variant = update ? { updateService: { ...update, spec } } : { createService: { spec } };
    const outcome = runChange({ ...change, ...variant }, withoutWrites(view), context);
    return outcome.ok ? undefined : outcome.message;
  };
  // An error that comes from the write itself, such as a name conflict, is not attributed to a field.
  if (refused === undefined || check(refused) !== message) return "";
  return findRefusedField(refused, message, check);
}

/** Discards writes, so that later changes do not see a trial variant that was accepted. */
function withoutWrites(view: ReadView): WriteTransaction {
  const ignore = (): WriteResult => ({ ok: true });
  return {
    author: "",
    get: (table, id) => view.get(table, id),
    find: (table, query) => view.find(table, query),
    count: (table) => view.count(table),
    create: ignore,
    update: ignore,
    remove: ignore,
  };
}

/** The allocator does not run between two changes, so this function releases the ports that it would release. */
export function releasePorts(tx: WriteTransaction, serviceId: string): void {
  const service = tx.get("service", serviceId);
  if (service?.endpoint === undefined) return;
  const wanted = resolvePorts(inForce(tx, service).spec.endpoint, service.endpoint).map(
    publishedPortKey,
  );
  const ports = service.endpoint.ports.filter((port) => wanted.includes(publishedPortKey(port)));
  if (ports.length < service.endpoint.ports.length)
    tx.update("service", { ...service, endpoint: { ...service.endpoint, ports } });
}

/**
 * Checks the service's size, which the store would check only on commit. Other object types have lower limits of their
 * own.
 */
function checkSize(
  outcome: Outcome<{ readonly service?: Service | undefined }>,
  measure: DryRunContext["measure"],
): Outcome<object> {
  const service = outcome.ok ? outcome.value.service : undefined;
  const bytes = service === undefined ? 0 : measure(service);
  if (bytes < transactionBytesMax) return outcome;
  const size = `the service is ${bytes} bytes including its previous spec`;
  return refuse("invalid-argument", `${size}; the limit is ${transactionBytesMax}`);
}

function versionOf(view: ReadView, table: TableName, id: string): Version {
  return view.get(table, id)?.meta.version ?? { index: 0 };
}
