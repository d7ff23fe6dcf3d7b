import { replicasMax } from "../replicas.ts";
import { accept, type Parsed } from "../words/parsed.ts";
import { parseCount } from "./types.ts";

/** A number of replicas, or a percentage of them. */
export interface Share {
  readonly amount: number;
  readonly isPercent: boolean;
}

export function parseShare(text: string): Parsed<Share> {
  const isPercent = text.endsWith("%");
  const count = isPercent ? parseCount(text.slice(0, -1), 100) : parseCount(text, replicasMax);
  return count.ok ? accept({ amount: count.value, isPercent }) : count;
}

export function formatShare({ amount, isPercent }: Share): string {
  return `${amount}${isPercent ? "%" : ""}`;
}
