// Network problems that a node has found on its own host. SwarmKit has no field for them, so each is an engine label.
import type { EngineDescription } from "@swarmkit/proto/types";

export interface NetworkProblem {
  /** What is wrong. The doctor puts the node's name before it. */
  readonly why: string;
  readonly remedy: string;
  /** False if it cannot be why nodes do not reach each other. Otherwise the doctor names it instead of a closed port. */
  readonly affectsPaths?: boolean | undefined;
}

/** By a key that is stable while the problem lasts. */
export type NetworkProblems = ReadonlyMap<string, NetworkProblem>;

/** The key of the problem that a node has too few file descriptors to listen on all published ports. */
export const portLimitProblem = "port-limit";

const labelPrefix = "swarmkit.ts.network-problem.";
/** Managers store the labels of every node. */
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

/** In the order of their keys. Invalid labels are ignored. */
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

/** One line: the output of a failed command may have several, and control characters. */
function shorten(text: string): string {
  const line = text.replace(/[\s\p{Cc}]+/gu, " ");
  return line.trim().slice(0, textCharactersMax);
}
