// Incremental nftables updates. Recreating a table with thousands of addresses is slow, and usually only one chain's
// rules have changed.

/** Scripts consist of `table FAMILY NAME {` lines, with indented `chain NAME {` lines below them. */
const tableStart = /^table (\S+ \S+) \{$/;
const chainStart = /^ {2}chain (\S+) \{$/;
const blockEnd = "  }";
/** A line with this prefix declares the chain's hook and is not a rule. */
const hookStart = "    type ";

interface Sections {
  /** Everything except the rules. */
  readonly frame: string;
  /** Rules, by table and chain. */
  readonly chains: ReadonlyMap<string, readonly string[]>;
}

/**
 * Returns one transaction that turns the result of `before` into the result of `after`. Both scripts create whole
 * tables. If more than the rules differ, the transaction is `after` itself. If nothing differs, it is empty.
 */
export function changeChains(before: string | undefined, after: string): string {
  if (before === after) return "";
  const [old, wanted] = [toSections(before ?? ""), toSections(after)];
  if (old.frame !== wanted.frame) return after;
  const lines = [...wanted.chains].flatMap(([chain, rules]) => {
    if (old.chains.get(chain)?.join("\n") === rules.join("\n")) return [];
    return [`flush chain ${chain}`, ...rules.map((rule) => `add rule ${chain} ${rule.trim()}`)];
  });
  return lines.map((line) => `${line}\n`).join("");
}

function toSections(script: string): Sections {
  const frame: string[] = [];
  const chains = new Map<string, string[]>();
  let table = "";
  let rules: string[] | undefined;
  for (const line of script.split("\n")) {
    table = tableStart.exec(line)?.[1] ?? table;
    const [, chain] = chainStart.exec(line) ?? [];
    if (line === blockEnd) rules = undefined;
    if (rules !== undefined && !line.startsWith(hookStart)) {
      rules.push(line);
      continue;
    }
    frame.push(line);
    if (chain === undefined) continue;
    rules = [];
    chains.set(`${table} ${chain}`, rules);
  }
  return { frame: frame.join("\n"), chains };
}
