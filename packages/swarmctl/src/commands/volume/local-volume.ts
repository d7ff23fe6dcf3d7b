// Finds the node of a local volume, and sends volume requests to its swarmd.
import type { Node } from "@swarmkit/proto/types";
import { supportsStateful } from "@swarmkit/spec/policies";
import { volumeRequestPrefix } from "@swarmkit/spec/stateful";
import { parseName } from "../../args/text.ts";
import type { EngineReply } from "../../client/engine-call.ts";
import type { CommandContext } from "../../context.ts";
import type { ValueFlag } from "../../define-command.ts";
import { CliError, usageError } from "../../errors.ts";
import { nameSome, nodeName } from "../../format/names.ts";
import { askEngine, toRefusal } from "../ask-engine.ts";
import { findNode } from "../find-object.ts";
import { askNodes } from "../node/engine-nodes.ts";

export function nodeFlag(summary: string): ValueFlag<string> {
  return { kind: "value", placeholder: "node", summary, completes: "node", parse: parseName };
}

/** Without a node's name, exactly one node must have the volume. */
export async function findVolumeNode(
  context: CommandContext,
  volume: string,
  wanted: string | undefined,
): Promise<Node> {
  if (!/^[a-zA-Z0-9][\w.-]+$/.test(volume)) {
    const remedy = "use at least two letters, digits, dots, dashes or underscores";
    throw usageError(`invalid volume name ${volume}`, "Docker does not allow it", remedy);
  }
  if (wanted !== undefined) return await findNode(context, wanted);
  const found = await askNodes(context, [], async (node) => {
    const filters = encodeURIComponent(JSON.stringify({ name: [volume] }));
    const call = { nodeId: node.id, method: "GET", path: `/volumes?filters=${filters}` } as const;
    const { Volumes } = (await askEngine(context, call)) as { Volumes: { Name: string }[] | null };
    return Volumes?.some(({ Name }) => Name === volume) ? [node] : [];
  });
  const [only, ...others] = found.flat();
  if (only !== undefined && others.length === 0) return only;
  throw new CliError(only === undefined ? "not-found" : "failed", {
    what: `cannot tell which node's volume ${volume} to use`,
    why: only ? `it exists on ${nameSome([only, ...others].map(nodeName))}` : "no node has it",
    remedy:
      "choose a node with --node; 'swarmctl volume ls --local' shows the volumes and their users",
  });
}

interface VolumeCall {
  readonly node: Node;
  readonly volume: string;
  readonly operation: "export" | "import";
  readonly query?: string;
  readonly upload?: AsyncIterable<Uint8Array>;
}

export async function callVolume(
  { client }: CommandContext,
  { node, volume, operation, query = "", upload }: VolumeCall,
): Promise<EngineReply> {
  const what = `cannot ${operation} volume ${volume} on ${nodeName(node)}`;
  if (!supportsStateful(node)) {
    const why = "the node runs Docker's agent or an older swarmd";
    throw new CliError("failed", { what, why, remedy: "run a current swarmd on it" });
  }
  const path = `${volumeRequestPrefix}${volume}/${operation}${query}`;
  const call = { nodeId: node.id, method: "POST", path, isTransfer: true } as const;
  const reply = await client.callEngine({ ...call, ...(upload && { upload }) });
  if (reply.status === 200) return reply;
  const { kind, parts } = await toRefusal(reply);
  const remedy = parts.why.endsWith("is not empty")
    ? "use --replace; the old data is then kept in another volume"
    : parts.why.includes("is in use")
      ? "stop the task first, for example by scaling its service to 0"
      : parts.remedy;
  throw new CliError(kind, { what, why: parts.why, remedy });
}
