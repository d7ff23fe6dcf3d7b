/** A posted list item with its previous versions, which are undefined for a new item. */
export interface ItemPair {
  readonly posted: unknown;
  readonly shown: unknown;
  readonly stored: unknown;
}

interface PairedItems {
  readonly pairs: readonly ItemPair[];
  /** Stored items that are not shown to clients. */
  readonly hidden: readonly unknown[];
}

/** The fields that identify an item across changes. */
const identities = ["target", "secretId", "configId", "url", "name"];

/** Matches each posted item to its previous version: an equal item, or else one with the same name or target. */
export function pairItems(
  posted: readonly unknown[],
  shown: readonly unknown[],
  stored: readonly unknown[],
): PairedItems {
  const hidden = stored.filter((item) => !isShown(item));
  const visible = stored.filter(isShown);
  // For legacy services, the list that is shown is stored in a different field.
  const isAligned = visible.length === shown.length;
  const free = new Set(isAligned ? shown.keys() : []);
  const equal = findPartners(posted, shown, free, print);
  const alike = findPartners(
    posted.map((item, at) => (equal[at] === undefined ? item : undefined)),
    shown,
    free,
    identify,
  );
  const pairs = posted.map((item, at) => {
    const partner = equal[at] ?? alike[at];
    if (partner === undefined) return { posted: item, shown: undefined, stored: undefined };
    return { posted: item, shown: shown[partner], stored: visible[partner] };
  });
  return { pairs, hidden };
}

/** Returns the indexes of unmatched items with the same key. Each is matched at most once, in order. */
function findPartners(
  posted: readonly unknown[],
  shown: readonly unknown[],
  free: Set<number>,
  toKey: (item: unknown) => string | undefined,
): readonly (number | undefined)[] {
  const positions = new Map<string | undefined, number[]>();
  for (const at of [...free].reverse()) {
    const key = toKey(shown[at]);
    const known = positions.get(key);
    if (known === undefined) positions.set(key, [at]);
    else known.push(at);
  }
  return posted.map((item) => {
    const key = toKey(item);
    const partner = key === undefined ? undefined : positions.get(key)?.pop();
    if (partner !== undefined) free.delete(partner);
    return partner;
  });
}

/** Serializes an item so that equal items give the same string, regardless of field order. */
function print(item: unknown): string | undefined {
  return JSON.stringify(item, (_, value: unknown) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([one], [other]) => (one < other ? -1 : 1)))
      : value,
  );
}

function identify(item: unknown): string | undefined {
  if (typeof item !== "object" || item === null) return undefined;
  const values = item as Readonly<Record<string, unknown>>;
  const name = identities.find((identity) => typeof values[identity] === "string");
  return name && `${name} ${values[name]}`;
}

/**
 * Docker's API shows only secrets with a file target, configs with a file or runtime target, and spread preferences.
 */
function isShown(item: unknown): boolean {
  if (typeof item !== "object" || item === null) return true;
  const { secretId, configId, file, runtime } = item as Readonly<Record<string, unknown>>;
  if (secretId !== undefined) return file !== undefined;
  if (configId !== undefined) return file !== undefined || runtime !== undefined;
  return !("spread" in item) || item.spread !== undefined;
}
