// List-valued settings, with flags that add items, remove items or replace the whole list.
import { isDeepStrictEqual } from "node:util";
import type { ServiceSpec } from "@swarmkit/proto/types";
import type { Detail } from "../../format/details.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  flagName,
  type ListFlag,
  type ValueFlag,
} from "../../operations/command/define-command.ts";
import type { Message } from "../../view-model/steps.ts";
import type { Place, Setting, Spelling, Use } from "./setting.ts";
import type { Part } from "./value-setting.ts";

/** Resolves a flag's values to items. */
export type FindItems<Item> = (context: CommandContext) => Promise<readonly Item[]>;

/** Returns what remains of an item, or undefined to remove it. */
export type Removal<Item> = (item: Item) => Item | undefined;

export type FindRemoval<Item> = (context: CommandContext) => Promise<Removal<Item>>;

export type ListSpelling<Item> =
  | (Spelling & {
      /** `replace` discards the existing items of a service. */
      readonly does: "add" | "replace";
      readonly flag: ValueFlag<FindItems<Item>> | ListFlag<FindItems<Item>>;
    })
  | (Spelling & { readonly does: "remove"; readonly flag: ListFlag<FindRemoval<Item>> });

interface ListRecord<Item> extends Omit<Setting, "findChange"> {
  readonly spellings: readonly ListSpelling<Item>[];
  /** Whether a new item replaces an existing one. */
  readonly replaces: (added: Item, old: Item) => boolean;
  /** Returns the new item with what it keeps from the one that it replaces. */
  readonly inherit?: (added: Item, old: Item) => Item;
  /** Throws CliError if the items conflict with each other. */
  readonly check?: (added: readonly Item[]) => void;
  readonly read: (spec: ServiceSpec) => readonly Item[];
  readonly write: (spec: ServiceSpec, items: readonly Item[]) => ServiceSpec;
}

export function listSetting<Item>(record: ListRecord<Item>): Setting {
  const { replaces, inherit, check, read, write, ...setting } = record;
  return {
    ...setting,
    findChange: async (context, values, before) => {
      const use: Use = before === undefined ? "create" : "update";
      const given = record.spellings.filter(
        ({ key, uses }) => uses.includes(use) && values[key] !== undefined,
      );
      if (given.length === 0) return undefined;
      const added: Item[] = [];
      const removals: Removal<Item>[] = [];
      for (const { key, does } of given) {
        if (does === "remove") removals.push(await (values[key] as FindRemoval<Item>)(context));
        else added.push(...(await (values[key] as FindItems<Item>)(context)));
      }
      check?.(added);
      const whole = given.find(({ does }) => does === "replace");
      const isAnew = whole !== undefined;
      if (isAnew && before !== undefined && values["quiet"] !== true) {
        const isKept = (old: Item): boolean =>
          added.some((item) => replaces(item, old) || isDeepStrictEqual(item, old));
        const lostCount = read(before).filter((old) => !isKept(old)).length;
        context.report(explainLoss(record.spellings, whole.key, lostCount));
      }
      return (spec) => {
        const old = read(spec);
        // Remove before adding, so that one update can replace an item.
        const kept = isAnew ? [] : without(old, removals);
        const isSame = !isAnew && added.length === 0 && kept.every((item, at) => item === old[at]);
        if (isSame && kept.length === old.length) return spec;
        return write(spec, merge(kept, added, replaces, inherit));
      };
    },
  };
}

interface PartListRecord<Item>
  extends Omit<ListRecord<Item>, "field" | "shown" | "read" | "write"> {
  /** The section of `service inspect`, if it is not that of the part. */
  readonly place?: Place;
  readonly toDetails?: (items: readonly Item[], depth: number) => readonly Detail[];
}

/** Defines a setting for one list of a nested message. */
export function partListSetting<Key extends string, Item>(
  part: ListPart<NoInfer<Key>, NoInfer<Item>>,
  key: Key,
  { place = part.place, toDetails, ...record }: PartListRecord<Item>,
): Setting {
  const read = (spec: ServiceSpec): readonly Item[] => part.read(spec)?.[key] ?? [];
  return listSetting({
    ...record,
    field: `${part.path}.${key}`,
    ...(toDetails && {
      shown: { place, toDetails: ({ spec }, depth) => toDetails(read(spec), depth) },
    }),
    read,
    write: (spec, items) => part.change(spec, { [key]: items } as Record<Key, readonly Item[]>),
  });
}

export type ListPart<Key extends string, Item> = Part<Record<Key, readonly Item[]>>;

/** Warns a user who may have meant to add an item. Prints only a count, because the items may be sensitive. */
function explainLoss(
  spellings: readonly Spelling[],
  key: string,
  lostCount: number,
): readonly Message[] {
  const adding = spellings.find((spelling) => spelling.key.endsWith("Add"));
  if (lostCount === 0 || adding === undefined) return [];
  const lost = lostCount === 1 ? "1 entry" : `${lostCount} entries`;
  return [
    {
      kind: "note",
      text: `${flagName(key)} replaces the whole list and removes ${lost}; use ${flagName(adding.key)} to keep existing entries`,
    },
  ];
}

function without<Item>(
  items: readonly Item[],
  removals: readonly Removal<Item>[],
): readonly Item[] {
  return items.flatMap((item) => {
    let left: Item | undefined = item;
    for (const remove of removals) left = left === undefined ? undefined : remove(left);
    return left === undefined ? [] : [left];
  });
}

function merge<Item>(
  before: readonly Item[],
  added: readonly Item[],
  replaces: (added: Item, old: Item) => boolean,
  inherit: (added: Item, old: Item) => Item = (item) => item,
): readonly Item[] {
  const items = [...before];
  for (const item of added) {
    const place = items.findIndex((old) => replaces(item, old));
    const old = items[place];
    if (old === undefined) items.push(item);
    else items[place] = inherit(item, old);
  }
  return items;
}
