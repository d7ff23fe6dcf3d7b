// The resource API: an engine asks for places on networks for containers that were started by hand. Such a
// container stands in the store as a task without a service, on the engine's own node.
import type {
  AttachNetworkRequest,
  AttachNetworkResponse,
  DetachNetworkRequest,
  DetachNetworkResponse,
  Task,
} from "@swarmkit/proto/types";
import type { IdSource } from "../lib/ids.ts";
import { type Outcome, refuse } from "../lib/outcome.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { emptyAnnotations, emptyMeta } from "../model/empty.ts";
import type { WriteTransaction } from "../store/types.ts";
import { invalidArgument, toOutcome } from "./refusals.ts";

/** Containers of one node that may be attached at a time. */
export const attachmentsPerNodeMax = 1000;
/** Characters of a container's id, and of an address. */
const textLengthMax = 128;
const addressesMax = 16;
const aliasesMax = 64;
const aliasLengthMax = 253;

export interface AttachmentContext {
  readonly now: Millis;
  readonly ids: IdSource;
  /** Of the node that asks. */
  readonly nodeId: string;
}

/**
 * The task's id is the attachment's. Its node hears of its addresses as it does of any task's. A node learns a container's DNS
 * names only after the container has joined, and then repeats the request with them as aliases.
 */
export function attachNetwork(
  { config, containerId }: AttachNetworkRequest,
  tx: WriteTransaction,
  { now, ids, nodeId }: AttachmentContext,
): Outcome<AttachNetworkResponse> {
  if (config === undefined || config.target === "") return invalidArgument;
  const { target, addresses, aliases } = config;
  const isTooLong = [containerId, ...addresses].some(({ length }) => length > textLengthMax);
  if (isTooLong || addresses.length > addressesMax) return invalidArgument;
  const network = tx.get("network", target) ?? tx.find("network", { by: "name", name: target })[0];
  if (network === undefined) return refuse("not-found", `network ${target} not found`);
  if (!network.spec.attachable) {
    return refuse("permission-denied", `network ${target} not manually attachable`);
  }
  const attached = tx
    .find("task", { by: "node", nodeId })
    .filter(({ spec }) => spec.attachment !== undefined);
  const known = attached.find(
    ({ spec }) =>
      spec.attachment?.containerId === containerId && spec.networks[0]?.target === network.id,
  );
  if (known !== undefined && aliases.length > 0) return setAliases(known, aliases, tx);
  if (attached.length >= attachmentsPerNodeMax) {
    const why = `this node has ${attachmentsPerNodeMax} containers on networks already`;
    return refuse("resource-exhausted", `${why}: stop some, or use a service`);
  }
  const task: Task = {
    id: ids(),
    meta: emptyMeta,
    spec: {
      attachment: { containerId },
      networks: [{ target: network.id, aliases: [], addresses, driverAttachmentOpts: {} }],
      forceUpdate: 0,
      resourceReferences: [],
    },
    serviceId: "",
    slot: 0,
    nodeId,
    annotations: emptyAnnotations,
    serviceAnnotations: emptyAnnotations,
    status: {
      timestamp: toTimestamp(now),
      state: "NEW",
      message: "created",
      err: "",
      appliedBy: "",
    },
    desiredState: "RUNNING",
    networks: [],
    assignedGenericResources: [],
    volumes: [],
  };
  return toOutcome(tx.create("task", task), () => ({ attachmentId: task.id }));
}

function setAliases(
  task: Task,
  aliases: readonly string[],
  tx: WriteTransaction,
): Outcome<AttachNetworkResponse> {
  if (aliases.length > aliasesMax || aliases.some(({ length }) => length > aliasLengthMax)) {
    return invalidArgument;
  }
  const networks = task.spec.networks.map((network) => ({ ...network, aliases }));
  const named = { ...task, spec: { ...task.spec, networks } };
  return toOutcome(tx.update("task", named), () => ({ attachmentId: task.id }));
}

export function detachNetwork(
  { attachmentId }: DetachNetworkRequest,
  tx: WriteTransaction,
  nodeId: string,
): Outcome<DetachNetworkResponse> {
  if (attachmentId === "") return invalidArgument;
  const task = tx.get("task", attachmentId);
  // A node may end its attachments by this, and no task of a service.
  if (task?.spec.attachment === undefined) {
    return refuse("not-found", `attachment ${attachmentId} not found`);
  }
  if (task.nodeId !== nodeId) {
    return refuse("permission-denied", `attachment ${attachmentId} doesn't belong to this node`);
  }
  return toOutcome(tx.remove("task", attachmentId), () => ({}));
}
