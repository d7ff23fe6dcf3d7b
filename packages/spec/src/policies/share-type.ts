import { accept, type Parsed, refuse } from "../parse/parsed.ts";
import { replicasMax } from "../replicas.ts";
import type { PolicyType } from "./policy.ts";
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

export const shareOrZeroType: PolicyType<Share> = {
  placeholder: "count|percent",
  parse: (text) => {
    if (/^0%?$/.test(text)) return accept({ amount: 0, isPercent: false });
    const share = parseShare(text);
    if (share.ok) return share;
    return refuse("it is not a count or a percentage", "use a whole number, or 0% to 100%");
  },
  format: formatShare,
};
