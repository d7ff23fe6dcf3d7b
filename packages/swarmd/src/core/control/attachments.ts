// The resource API, through which an engine attaches standalone containers to swarm networks. Each attachment is stored
// as a task that has no service and is assigned to the engine's node.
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

/** Maximum number of attached containers per node. */
export const attachmentsPerNodeMax = 1000;
/** Maximum length of a container ID or an address. */
const textLengthMax = 128;
const addressesMax = 16;
const aliasesMax = 64;
const aliasLengthMax = 253;

export interface AttachmentContext {
  readonly now: Millis;
  readonly ids: IdSource;
  /** The ID of the requesting node. */
  readonly nodeId: string;
}

/**
 * Creates an attachment task and returns its ID. The node receives the addresses through its normal task assignments. A
 * node learns a container's DNS names only after the container has joined, so it then repeats the request with those
 * names as aliases.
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
    const why = `this node already has ${attachmentsPerNodeMax} containers attached to swarm networks`;
    return refuse("resource-exhausted", `${why}: stop some of them, or use a service`);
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
  // A node may remove only attachments this way, never service tasks.
  if (task?.spec.attachment === undefined) {
    return refuse("not-found", `attachment ${attachmentId} not found`);
  }
  if (task.nodeId !== nodeId) {
    return refuse("permission-denied", `attachment ${attachmentId} doesn't belong to this node`);
  }
  return toOutcome(tx.remove("task", attachmentId), () => ({}));
}
