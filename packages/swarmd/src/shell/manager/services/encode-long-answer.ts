// Encodes long lists in slices. A list of 100,000 tasks takes a second, which must not delay heartbeats or Raft.
import { setImmediate } from "node:timers/promises";
import { getCodec, type MessageName } from "@swarmkit/proto";
import { concatInSlices } from "../../base/concat-in-slices.ts";

/** Number of objects encoded per slice, which takes a few milliseconds. */
export const sliceObjectsMax = 500;

/**
 * Encodes a response that consists of one long list, yielding to the event loop between slices. Other responses are
 * returned unchanged. This works because concatenated protobuf messages merge their repeated fields.
 */
export async function encodeLongAnswer<Answer extends object>(
  message: MessageName,
  answer: Answer,
): Promise<Answer | Uint8Array> {
  const [field, ...others] = Object.entries(answer);
  if (field === undefined || others.length > 0) return answer;
  const [name, list] = field as [string, unknown];
  if (!Array.isArray(list) || list.length <= sliceObjectsMax) return answer;
  const codec = getCodec<MessageName>(message);
  const parts: Uint8Array[] = [];
  for (let from = 0; from < list.length; from += sliceObjectsMax) {
    const slice = { [name]: list.slice(from, from + sliceObjectsMax) };
    parts.push(codec.encode(slice as unknown as Parameters<typeof codec.encode>[0]));
    await setImmediate();
  }
  return await concatInSlices(parts);
}
