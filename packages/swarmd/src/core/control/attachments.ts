// Attaches standalone containers to swarm networks, for an engine (the resource API) or for the Docker API. Each
// attachment is stored as a task that has no service and is assigned to the container's node.

import type {
  AttachContainerRequest,
  AttachContainerResponse,
  AttachNetworkRequest,
  AttachNetworkResponse,
  DetachNetworkRequest,
  DetachNetworkResponse,
  ReportContainerNamesRequest,
  ReportContainerNamesResponse,
  Task,
} from "@swarmkit/proto/types";
import { isIngress, isTerminal } from "@swarmkit/spec";
import {
  attachedContainerId,
  attachedNetworkId,
  containerAttachmentLabel,
  isContainerAttachment,
} from "@swarmkit/spec/container-attachment";
import type { IdSource } from "../lib/ids.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { emptyAnnotations, emptyMeta } from "../model/empty.ts";
import type { WriteTransaction } from "../store/types.ts";
import { mapValue } from "./find-objects.ts";
import { invalidArgument, notFound, toOutcome } from "./refusals.ts";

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
  const attachment = { containerId, networkId: network.id, addresses, labels: {} };
  const known = findAttachments(tx, nodeId).find((task) => isSame(task, attachment));
  if (known !== undefined && aliases.length > 0) return setAliases(known, aliases, tx);
  return createAttachment(attachment, tx, { now, ids, nodeId });
}

/** Only managers may call this, so the network need not be attachable. */
export function attachContainer(
  { address, containerId, networkId, nodeId }: AttachContainerRequest,
  tx: WriteTransaction,
  context: Omit<AttachmentContext, "nodeId">,
): Outcome<AttachContainerResponse> {
  const isTooLong = [containerId, address].some(({ length }) => length > textLengthMax);
  if (containerId === "" || isTooLong) return invalidArgument;
  if (tx.get("node", nodeId) === undefined) return notFound("node", nodeId);
  const network = tx.get("network", networkId);
  if (network === undefined) return notFound("network", networkId);
  if (isIngress(network)) {
    return refuse("permission-denied", "containers cannot be connected to the ingress network");
  }
  const addresses = address === "" ? [] : [address];
  const labels = { [containerAttachmentLabel]: "" };
  const attachment = { containerId, networkId, addresses, labels };
  const known = findAttachments(tx, nodeId).find(
    (task) => isSame(task, attachment) && !isTerminal(task.status.state),
  );
  if (known !== undefined) return succeed({ taskId: known.id });
  const created = createAttachment(attachment, tx, { ...context, nodeId });
  return mapValue(created, ({ attachmentId }) => ({ taskId: attachmentId }));
}

export function reportContainerNames(
  { names, taskId }: ReportContainerNamesRequest,
  tx: WriteTransaction,
  nodeId: string,
): Outcome<ReportContainerNamesResponse> {
  const task = tx.get("task", taskId);
  if (task?.nodeId !== nodeId || !isContainerAttachment(task)) {
    return notFound("attachment", taskId);
  }
  return mapValue(setAliases(task, names, tx), () => ({}));
}

interface Attachment {
  readonly containerId: string;
  readonly networkId: string;
  readonly addresses: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

function findAttachments(tx: WriteTransaction, nodeId: string): readonly Task[] {
  const tasks = tx.find("task", { by: "node", nodeId });
  return tasks.filter(({ spec }) => spec.attachment !== undefined);
}

function isSame(task: Task, { containerId, networkId }: Attachment): boolean {
  return attachedContainerId(task) === containerId && attachedNetworkId(task) === networkId;
}

function createAttachment(
  { addresses, containerId, labels, networkId }: Attachment,
  tx: WriteTransaction,
  { now, ids, nodeId }: AttachmentContext,
): Outcome<AttachNetworkResponse> {
  if (findAttachments(tx, nodeId).length >= attachmentsPerNodeMax) {
    const why = `this node already has ${attachmentsPerNodeMax} containers attached to swarm networks`;
    return refuse("resource-exhausted", `${why}; remove some of them, or use a service`);
  }
  const task: Task = {
    id: ids(),
    meta: emptyMeta,
    spec: {
      attachment: { containerId },
      networks: [{ target: networkId, aliases: [], addresses, driverAttachmentOpts: {} }],
      forceUpdate: 0,
      resourceReferences: [],
    },
    serviceId: "",
    slot: 0,
    nodeId,
    annotations: { ...emptyAnnotations, labels },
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
