import type { GenericResource } from "@swarmkit/proto/types";

const sizeUnits = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"] as const;

/** Formats a size in the largest unit that fits: `1.5 GiB`, `512 MiB`. */
export function formatBytes(bytes: number): string {
  let [amount, index] = [bytes, 0];
  while (amount >= 1024 && index < sizeUnits.length - 1) {
    amount /= 1024;
    index += 1;
  }
  const rounded = amount < 10 && index > 0 ? amount.toFixed(1) : String(Math.round(amount));
  return `${rounded.replace(/\.0$/, "")} ${sizeUnits[index]}`;
}

/** Formats nano-CPUs as CPUs, without rounding: `0.5`. */
export function formatCpus(nanoCpus: number): string {
  return String(nanoCpus / 1e9);
}

/** Returns a generic resource's kind, and its count or name. */
export function formatGenericResource(resource: GenericResource): readonly [string, string] {
  const { namedResourceSpec: named, discreteResourceSpec: discrete } = resource;
  if (named !== undefined) return [named.kind, named.value];
  return [discrete?.kind ?? "", String(discrete?.value ?? 0)];
}

export function sum<Item>(items: readonly Item[], amount: (item: Item) => number): number {
  return items.reduce((total, item) => total + amount(item), 0);
}
