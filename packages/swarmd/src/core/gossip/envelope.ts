// Wire encoding of the NetworkDB messages that Docker Engine nodes exchange.
import { getCodec } from "@swarmkit/proto";
import type {
  GossipAttachments,
  GossipBulk,
  GossipNetworkEvent,
  GossipNodeEvent,
  GossipTableEvent,
} from "@swarmkit/proto/types";

export const eventKinds = { join: 1, leave: 2, create: 1, update: 2, delete: 3 } as const;

const kinds = { network: 1, table: 2, attachments: 3, bulk: 4, parts: 5, node: 6 } as const;

export type NetworkMessage =
  | { readonly kind: "node"; readonly event: GossipNodeEvent }
  | { readonly kind: "network"; readonly event: GossipNetworkEvent }
  | { readonly kind: "table"; readonly event: GossipTableEvent }
  | { readonly kind: "attachments"; readonly all: GossipAttachments }
  | { readonly kind: "bulk"; readonly bulk: GossipBulk };

/** Maximum nesting depth of compound messages. A bulk sync contains a compound message. */
const depthMax = 4;

export function writeNetworkMessage(message: NetworkMessage): Uint8Array {
  switch (message.kind) {
    case "node":
      return wrap(kinds.node, getCodec("GossipNodeEvent").encode(message.event));
    case "network":
      return wrap(kinds.network, getCodec("GossipNetworkEvent").encode(message.event));
    case "table":
      return wrap(kinds.table, getCodec("GossipTableEvent").encode(message.event));
    case "attachments":
      return wrap(kinds.attachments, getCodec("GossipAttachments").encode(message.all));
    case "bulk":
      return wrap(kinds.bulk, getCodec("GossipBulk").encode(message.bulk));
  }
}

export function writeParts(envelopes: readonly Uint8Array[]): Uint8Array {
  const parts = envelopes.map((envelope) => ({ envelope }));
  return wrap(kinds.parts, getCodec("GossipParts").encode({ parts }));
}

function wrap(kind: number, content: Uint8Array): Uint8Array {
  return getCodec("GossipEnvelope").encode({ kind, content });
}

/** Decodes all messages in an envelope. Throws on malformed input and ignores unknown message types. */
export function readNetworkMessages(envelope: Uint8Array, depth = 0): readonly NetworkMessage[] {
  if (depth > depthMax) throw new RangeError("messages are nested too deeply");
  const { content, kind } = getCodec("GossipEnvelope").decode(envelope);
  switch (kind) {
    case kinds.node:
      return [{ kind: "node", event: getCodec("GossipNodeEvent").decode(content) }];
    case kinds.network:
      return [{ kind: "network", event: getCodec("GossipNetworkEvent").decode(content) }];
    case kinds.table:
      return [{ kind: "table", event: getCodec("GossipTableEvent").decode(content) }];
    case kinds.attachments:
      return [{ kind: "attachments", all: getCodec("GossipAttachments").decode(content) }];
    case kinds.bulk:
      return [{ kind: "bulk", bulk: getCodec("GossipBulk").decode(content) }];
    case kinds.parts:
      return getCodec("GossipParts")
        .decode(content)
        .parts.flatMap((part) => readNetworkMessages(part.envelope, depth + 1));
    default:
      return [];
  }
}
