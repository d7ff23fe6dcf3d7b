// Network problems that a node has found on its own host. SwarmKit has no field for them, so each is an engine label.
import type { EngineDescription } from "@swarmkit/proto/types";
import { reportedLabels } from "../labels.ts";

export interface NetworkProblem {
  /** What is wrong. `swarmctl doctor` prefixes it with the node's name. */
  readonly why: string;
  readonly remedy: string;
  /**
   * False if the problem cannot break connectivity between nodes. Otherwise `doctor` reports it instead of a closed
   * port.
   */
  readonly affectsPaths?: boolean | undefined;
}

/** Keyed by a string that is stable for as long as the problem lasts. */
export type NetworkProblems = ReadonlyMap<string, NetworkProblem>;

/** The key used when a node has too few file descriptors to listen on all published ports. */
export const portLimitProblem = "port-limit";

const labelPrefix = reportedLabels.networkProblem;
/** Limited because managers store the labels of every node. */
export const networkProblemsMax = 16;
const keyCharactersMax = 100;
const textCharactersMax = 400;

export function withNetworkProblems(
  engine: EngineDescription,
  problems: NetworkProblems,
): EngineDescription {
  if (problems.size === 0) return engine;
  const labels = [...problems]
    .slice(0, networkProblemsMax)
    .map(([key, { affectsPaths, remedy, why }]) => [
      `${labelPrefix}${key.slice(0, keyCharactersMax)}`,
      JSON.stringify({ why: shorten(why), remedy: shorten(remedy), affectsPaths }),
    ]);
  return { ...engine, labels: { ...engine.labels, ...Object.fromEntries(labels) } };
}

/** Returns the problems sorted by key. Invalid labels are ignored. */
export function networkProblemsOf(
  engine: EngineDescription | undefined,
): readonly NetworkProblem[] {
  return Object.entries(engine?.labels ?? {})
    .filter(([label]) => label.startsWith(labelPrefix))
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .slice(0, networkProblemsMax)
    .flatMap(([, value]) => parseProblem(value) ?? []);
}

export function networkProblemOf(
  engine: EngineDescription | undefined,
  key: string,
): NetworkProblem | undefined {
  const label = engine?.labels[`${labelPrefix}${key}`];
  return label === undefined ? undefined : parseProblem(label);
}

function parseProblem(text: string): NetworkProblem | undefined {
  try {
    const { affectsPaths, remedy, why }: Record<string, unknown> = JSON.parse(text);
    if (typeof why !== "string" || typeof remedy !== "string") return undefined;
    return { why: shorten(why), remedy: shorten(remedy), affectsPaths: affectsPaths !== false };
  } catch {
    return undefined;
  }
}

/** Reduces text to one bounded line, since command output may contain line breaks and control characters. */
function shorten(text: string): string {
  const line = text.replace(/[\s\p{Cc}]+/gu, " ");
  return line.trim().slice(0, textCharactersMax);
}
