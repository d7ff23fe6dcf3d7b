// The value of the `depends-on` label: `shop_db=healthy shop_cache=started`, separated by spaces or commas.
import { accept, type Parsed, parseEach, refuse } from "../parse/parsed.ts";
import { suggest } from "../parse/suggest.ts";
import type { PolicyType } from "./policy.ts";

/**
 * The state that a dependency must reach: a task has started; a task is RUNNING, so its health check (if any) has
 * passed; or, for a job, all tasks have completed.
 */
export type DependencyCondition = "started" | "healthy" | "completed";

/** Keyed by the name of the dependency. */
export type Dependencies = ReadonlyMap<string, DependencyCondition>;

const conditions: readonly DependencyCondition[] = ["started", "healthy", "completed"];

export const dependenciesType: PolicyType<Dependencies> = {
  placeholder: "service=condition",
  parse: (text) => {
    const entries = parseEach(splitDependencies(text), parseDependency);
    return entries.ok ? accept(new Map(entries.value)) : entries;
  },
  format: (dependencies) =>
    [...dependencies]
      .map(([name, condition]) => `${name}=${condition}`)
      .sort()
      .join(" "),
};

export function splitDependencies(text: string): readonly string[] {
  return text.split(/[\s,]+/).filter((entry) => entry !== "");
}

export function parseDependency(entry: string): Parsed<readonly [string, DependencyCondition]> {
  const [, name, word = ""] = /^([^=]+)=(.*)$/.exec(entry) ?? [];
  if (name === undefined) {
    return refuse(`${entry} is not SERVICE=CONDITION`, "use an entry such as db=healthy");
  }
  const condition = conditions.find((known) => known === word);
  if (condition !== undefined) return accept([name, condition]);
  const closest = suggest(word.toLowerCase(), conditions);
  const remedy = closest ? `did you mean ${name}=${closest}?` : "use started, healthy or completed";
  return refuse(`${JSON.stringify(word)} is not a condition`, remedy);
}
