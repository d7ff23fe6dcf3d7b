// Applies only what the client changed, using a three-way merge of the posted spec, the spec that the client was shown
// (both read from Docker's JSON), and the stored spec, which can contain more than that JSON can express.
import type { DeepPartial } from "@swarmkit/proto/types";
import { isSame } from "./is-same.ts";
import { pairItems } from "./pair-items.ts";

/** Any protobuf message. */
type Message = Readonly<Record<string, unknown>> & {
  readonly $exact?: Readonly<Record<string, string>> | undefined;
};

/** Groups of mutually exclusive (oneof) fields. */
const alternatives: readonly (readonly string[])[] = [
  ["replicated", "global", "replicatedJob", "globalJob"],
  ["container", "attachment", "generic"],
  ["config", "file", "registry", "runtime"],
  ["block", "mount"],
  ["namedResourceSpec", "discreteResourceSpec"],
];

/** Returns the stored spec with the differences between `shown` and `posted` applied. */
export function keepStored<Spec extends object>(
  posted: DeepPartial<Spec>,
  shown: DeepPartial<Spec>,
  stored: Spec,
): DeepPartial<Spec> {
  return merge(posted, shown, stored) as DeepPartial<Spec>;
}

function merge(posted: unknown, shown: unknown, stored: unknown): unknown {
  if (isSame(posted, shown)) return stored;
  if (Array.isArray(stored)) {
    const { pairs, hidden } = pairItems(toList(posted), toList(shown), stored);
    const isUnchanged =
      pairs.length === toList(shown).length &&
      pairs.every((pair) => pair.stored !== undefined && isSame(pair.posted, pair.shown));
    if (isUnchanged && stored.some(isSortedByClients)) return stored;
    return [...pairs.map((pair) => merge(pair.posted, pair.shown, pair.stored)), ...hidden];
  }
  if (!isMessage(posted) || !isMessage(shown) || !isMessage(stored)) return posted;
  return mergeMessages(posted, shown, stored);
}

/**
 * The Docker CLI sorts mounts and ulimits on every update. Their order is meaningless, but changing it replaces all
 * tasks.
 */
function isSortedByClients(item: unknown): boolean {
  if (!isMessage(item)) return false;
  return ("type" in item && "target" in item) || ("soft" in item && "hard" in item);
}

function mergeMessages(posted: Message, shown: Message, stored: Message): Message {
  const merged: Record<string, unknown> = { ...stored };
  const exact = new Map(Object.entries(stored.$exact ?? {}));
  for (const key of Object.keys({ ...shown, ...posted })) {
    const digits = posted.$exact?.[key];
    const isUnchanged = isSame(posted[key], shown[key]) && digits === shown.$exact?.[key];
    if (key === "$exact" || isUnchanged) continue;
    if (posted[key] !== undefined) {
      for (const other of alternativesTo(key)) if (other in merged) merged[other] = undefined;
    }
    merged[key] = merge(posted[key], shown[key], stored[key]);
    if (digits === undefined) exact.delete(key);
    else exact.set(key, digits);
  }
  merged["$exact"] = exact.size === 0 ? undefined : Object.fromEntries(exact);
  return merged;
}

function alternativesTo(key: string): readonly string[] {
  return alternatives.find((names) => names.includes(key))?.filter((name) => name !== key) ?? [];
}

function toList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** Maps are replaced as a whole, and so are durations, whose two fields form one value. */
function isMessage(value: unknown): value is Message {
  if (typeof value !== "object" || value === null) return false;
  if (Array.isArray(value) || value instanceof Uint8Array || "nanos" in value) return false;
  return Object.getPrototypeOf(value) !== null;
}
