// Encodes long lists in slices. A list of 100,000 tasks takes a second, which must not delay heartbeats or Raft.
import { setImmediate } from "node:timers/promises";
import { getCodec, type MessageName } from "@swarmkit/proto";
import { concatInSlices } from "../../base/concat-in-slices.ts";

/** Number of objects encoded per slice, which takes a few milliseconds. */
export const sliceObjectsMax = 500;

/**
 * Encodes a response that has long lists, yielding to the event loop between slices. Other responses are returned
 * unchanged. This works because concatenated protobuf messages merge their repeated fields.
 */
export async function encodeLongAnswer<Answer extends object>(
  message: MessageName,
  answer: Answer,
): Promise<Answer | Uint8Array> {
  const lists = Object.entries(answer).filter(
    (field): field is [string, unknown[]] =>
      Array.isArray(field[1]) && field[1].length > sliceObjectsMax,
  );
  if (lists.length === 0) return answer;
  const codec = getCodec<MessageName>(message);
  const encode = (fields: object): Uint8Array =>
    codec.encode(fields as Parameters<typeof codec.encode>[0]);
  const empty = codec.create({});
  const parts = [encode({ ...answer, ...Object.fromEntries(lists.map(([name]) => [name, []])) })];
  for (const [name, list] of lists) {
    for (let from = 0; from < list.length; from += sliceObjectsMax) {
      parts.push(encode({ ...empty, [name]: list.slice(from, from + sliceObjectsMax) }));
      await setImmediate();
    }
  }
  return await concatInSlices(parts);
}
