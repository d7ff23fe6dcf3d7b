// Finds the node of a local volume, and sends volume requests to its swarmd.

import type { Node } from "@swarmkit/proto/types";
import { currentOf, listVolumeOwners, meantBy } from "@swarmkit/spec/data-model";
import { isOnNode, isSuperseded, withRivals } from "@swarmkit/spec/local-data";
import { formatVolumeRequest } from "@swarmkit/spec/local-data-operations";
import { hasFeature, supportsStateful } from "@swarmkit/spec/policies";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { wireTexts } from "@swarmkit/spec/text";
import { CliError, usageError } from "../../base/errors.ts";
import { parseName } from "../../base/parse/text.ts";
import type { EngineReply } from "../../client/engine-call.ts";
import { readSwarm } from "../../client/load-state.ts";
import { nameSome, nodeName } from "../../format/names.ts";
import { askEngine, toRefusal } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { ValueFlag } from "../../operations/command/define-command.ts";
import { findNode } from "../../operations/find-object.ts";
import { loadVolumeIndex } from "../../operations/local-data/volume-index.ts";
import { askNodes, findAbsentNodes } from "../../operations/node/engine-nodes.ts";

export function nodeFlag(summary: string): ValueFlag<string> {
  return { kind: "value", placeholder: "node", summary, completes: "node", parse: parseName };
}

/** Without a node's name, returns the node with the current copy, and refuses to guess. */
export async function findVolumeNode(
  context: CommandContext,
  volume: string,
  wanted: string | undefined,
  { needsData = false }: { readonly needsData?: boolean } = {},
): Promise<Node> {
  if (!/^[a-zA-Z0-9][\w.-]+$/.test(volume)) {
    const remedy = "use at least two letters, digits, dots, dashes or underscores";
    throw usageError(`invalid volume name ${volume}`, "Docker does not allow it", remedy);
  }
  if (wanted !== undefined) return await findNode(context, wanted);
  const index = await loadVolumeIndex(context.client);
  const nodes = index.find("node", { by: "all" });
  const owners = await readSwarm(context.client, (state) => listVolumeOwners(state, volume));
  const boundIds = owners.flatMap(([, it]) =>
    index.get("service", it.serviceId) ? it.nodeId : [],
  );
  const indexed = findIndexedNode(index, nodes, volume, boundIds);
  if (indexed !== undefined && needsData && meantBy(index, volume)[0]?.onNodes.length === 0)
    throw cannotChoose("failed", volume, `its data has been removed from ${nodeName(indexed)}`);
  if (indexed !== undefined) return indexed;
  const current = nodes.filter(({ id }) => owners.some(([, slot]) => slot.nodeId === id));
  const [only, ...others] = current.length > 0 ? current : await findCopies(context, volume, nodes);
  if (only !== undefined && others.length === 0) return only;
  if (only === undefined) throw cannotChoose("not-found", volume, "no node has it");
  throw cannotChoose("failed", volume, `it exists on ${nameSome([only, ...others].map(nodeName))}`);
}

/** Returns undefined if the index does not know enough, as with nodes that keep no markers. */
function findIndexedNode(
  index: SwarmState,
  nodes: readonly Node[],
  volume: string,
  boundIds: readonly string[],
): Node | undefined {
  const plain = new Set(meantBy(index, volume).map(({ record }) => record.dataId));
  // A copy can be a replica's data although its last writer has been removed.
  const meant = currentOf(index, volume)
    .filter((one) => plain.has(one.record.dataId) || boundIds.some((id) => isOnNode(one, id)))
    .flatMap(withRivals);
  const [current] = meant;
  if (current === undefined) return undefined;
  const { record, onNodes, rivals } = current;
  if (meant.length > 1) {
    const hosts = nameSome(meant.map((one) => one.record.hostname).sort());
    const why = rivals.length > 0 ? `it has diverged on ${hosts}` : `it exists on ${hosts}`;
    throw cannotChoose("failed", volume, why);
  }
  const isEveryNodeKnown = nodes.every(
    (node) => node.status.state === "READY" && hasFeature(node, "volume-markers"),
  );
  if (record.generation === 0 && !isEveryNodeKnown) return undefined;
  const known = [record, ...onNodes].flatMap((it) => nodes.filter(({ id }) => id === it.nodeId));
  const [node] = [...known.filter(({ status }) => status.state === "READY"), ...known];
  if (node !== undefined && !isSuperseded(record)) return node;
  const host = record.successor || record.hostname || record.nodeId;
  throw cannotChoose("failed", volume, `its current copy was on ${host}, and no node reports it`);
}

/** Asks every node, since the one that cannot answer may have the current data. */
async function findCopies(
  context: CommandContext,
  volume: string,
  nodes: readonly Node[],
): Promise<readonly Node[]> {
  const absent = findAbsentNodes(nodes);
  if (absent.length > 0)
    throw cannotChoose("failed", volume, `${nameSome(absent.map(nodeName))} cannot be asked`);
  const silent = new Set<Node>();
  const found = await askNodes(context, [], async (node) => {
    // Docker's own agent never answers, and no command could use its copy.
    if (swarmdVersionOf(node) !== "") silent.add(node);
    const filters = encodeURIComponent(JSON.stringify({ name: [volume] }));
    const call = { nodeId: node.id, method: "GET", path: `/volumes?filters=${filters}` } as const;
    const { Volumes } = (await askEngine(context, call)) as { Volumes: { Name: string }[] | null };
    silent.delete(node);
    return Volumes?.some(({ Name }) => Name === volume) ? [node] : [];
  });
  if (silent.size === 0) return found.flat();
  throw cannotChoose("failed", volume, `${nameSome([...silent].map(nodeName))} did not respond`);
}

function cannotChoose(kind: "failed" | "not-found", volume: string, why: string): CliError {
  return new CliError(kind, {
    what: `cannot tell which node's volume ${volume} to use`,
    why,
    remedy:
      "choose a node with --node; 'swarmctl volume ls --local' shows the copies and their users",
  });
}

/** Tells the user if a service's current data is in the same volume on another node. */
export async function noteOtherCopy(
  { client, report }: CommandContext,
  volume: string,
  node: Node,
): Promise<void> {
  const index = await loadVolumeIndex(client);
  const meant = meantBy(index, volume);
  const slots =
    meant.length > 0 ? [] : await readSwarm(client, (it) => listVolumeOwners(it, volume));
  const isHere =
    meant.some((current) => isOnNode(current, node.id) && current.rivals.length === 0) ||
    slots.some(([, slot]) => slot.nodeId === node.id);
  if (isHere || meant.length + slots.length === 0) return;
  const owner = meant[0]?.record.writer || slots[0]?.[0] || `volume ${volume}`;
  const isDiverged = meant.flatMap(withRivals).some((current) => isOnNode(current, node.id));
  const text = isDiverged
    ? `volume ${volume} has diverged, and ${nodeName(node)} has only one of its versions`
    : `the current data of ${owner} is not on ${nodeName(node)}`;
  report({ kind: "note", text });
}

interface VolumeCall {
  readonly node: Node;
  readonly volume: string;
  readonly operation: "export" | "import";
  readonly replace?: boolean | undefined;
  readonly upload?: AsyncIterable<Uint8Array>;
}

export async function callVolume(
  { client }: CommandContext,
  { node, volume, operation, replace, upload }: VolumeCall,
  cancel?: AbortSignal,
): Promise<EngineReply> {
  const what = `cannot ${operation} volume ${volume} on ${nodeName(node)}`;
  if (!supportsStateful(node)) {
    const why = "the node runs Docker's agent or an older swarmd";
    throw new CliError("failed", { what, why, remedy: "run a current swarmd on it" });
  }
  const path = formatVolumeRequest(volume, operation, { replace });
  const call = { nodeId: node.id, method: "POST", path, isTransfer: true } as const;
  const reply = await client.callEngine({ ...call, ...(upload && { upload }) }, cancel);
  if (reply.status === 200) return reply;
  const { kind, parts } = await toRefusal(reply);
  throw new CliError(kind, { what, why: parts.why, remedy: advise(parts.why) ?? parts.remedy });
}

function advise(refusal: string): string | undefined {
  if (wireTexts.volumeNotEmpty.parse(refusal))
    return "use --replace; the old data is then kept in another volume";
  const [, container] = wireTexts.volumeInUse.parse(refusal) ?? [];
  if (container === undefined) return undefined;
  // The names of a task's containers include its ID.
  return /\.[0-9a-z]{25}\b/.test(container)
    ? "stop the task first, for example by scaling its service to 0"
    : `stop container ${container} first`;
}
