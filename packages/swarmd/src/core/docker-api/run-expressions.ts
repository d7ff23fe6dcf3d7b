// Parses the placement constraints and affinities of a `docker run` container. Classic Docker Swarm read them from
// environment variables or labels.
import { type Condition, splitCondition } from "@swarmkit/spec/placement";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";

export interface Expression extends Condition {
  readonly kind: "constraint" | "affinity";
}

export interface ReadExpressions {
  readonly expressions: readonly Expression[];
  /** The remaining environment and labels, which are passed to the container. */
  readonly env: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

const prefix = /^(constraint|affinity):(.*)$/s;
const labelKinds = {
  "com.docker.swarm.constraints": "constraint",
  "com.docker.swarm.affinities": "affinity",
} as const;

export function readExpressions(
  env: readonly string[],
  labels: Readonly<Record<string, string>>,
): Outcome<ReadExpressions> {
  const written = [
    ...env.flatMap((variable) => {
      const [, kind, text] = prefix.exec(variable) ?? [];
      return kind === undefined || text === undefined
        ? []
        : [{ kind: kind as Expression["kind"], text }];
    }),
    ...Object.entries(labelKinds).flatMap(([label, kind]) =>
      readList(labels[label]).map((text) => ({ kind, text })),
    ),
  ];
  const expressions: Expression[] = [];
  for (const { kind, text } of written) {
    const condition = splitCondition(text);
    if (condition === undefined) {
      const form = `${kind}:KEY==VALUE`;
      return refuse(
        "invalid-argument",
        `invalid ${kind} "${kind}:${text}": use ${form}, with the operator ==, != or ==~`,
      );
    }
    expressions.push({ ...condition, kind });
  }
  return succeed({
    expressions,
    env: env.filter((variable) => !prefix.test(variable)),
    labels: Object.fromEntries(
      Object.entries(labels).filter(([label]) => !Object.hasOwn(labelKinds, label)),
    ),
  });
}

function readList(text: string | undefined): readonly string[] {
  try {
    const list: unknown = JSON.parse(text ?? "[]");
    return Array.isArray(list) ? list.filter((item) => typeof item === "string") : [];
  } catch {
    return [];
  }
}
