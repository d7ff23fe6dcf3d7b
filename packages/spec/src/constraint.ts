// Placement constraints: `KEY==VALUE` and `KEY!=VALUE` on a node's properties. Values are compared case-insensitively
// and are not patterns, although the grammar allows pattern characters.
import type { Node, TaskSpec } from "@swarmkit/proto/types";
import { blockContains, parseAddress, parseAddressBlock } from "./ip-address.ts";
import { readLabel } from "./labels.ts";

/** A parsed constraint expression. */
export interface Constraint {
  /** The key as written. Property names are case-insensitive; label names are case-sensitive. */
  readonly key: string;
  readonly operator: "==" | "!=";
  readonly value: string;
}

export type ParsedConstraints =
  | { readonly ok: true; readonly constraints: readonly Constraint[] }
  | { readonly ok: false; readonly message: string };

const operators = ["==", "!="] as const;
const keyPattern = /^[a-z_][a-z0-9\-_.]+$/i;
const valuePattern = /^[a-z0-9:\-_ \t\n\f\r.*()?+[\]\\^$|/]+$/i;
const nodeLabelPrefix = "node.labels.";
const engineLabelPrefix = "engine.labels.";

/** Parses all expressions. The error message for the first invalid one is shown to clients verbatim. */
export function parseConstraints(expressions: readonly string[]): ParsedConstraints {
  const constraints: Constraint[] = [];
  for (const expression of expressions) {
    // `==` is matched first, wherever it appears: "a!=b==c" has the key "a!=b", which is invalid.
    const operator = operators.find((candidate) => expression.includes(candidate));
    if (operator === undefined) {
      return {
        ok: false,
        message: `constraint expected one operator from ${operators.join(", ")}: "${expression}"`,
      };
    }
    const at = expression.indexOf(operator);
    const key = expression.slice(0, at).trim();
    const value = expression.slice(at + operator.length).trim();
    if (!keyPattern.test(key)) return { ok: false, message: `key '${key}' is invalid` };
    if (!valuePattern.test(value)) return { ok: false, message: `value '${value}' is invalid` };
    constraints.push({ key, operator, value });
  }
  return { ok: true, constraints };
}

/** Whether the node satisfies every constraint. A constraint with an unknown key never matches, even with `!=`. */
export function nodeMatches(constraints: readonly Constraint[], node: Node): boolean {
  return constraints.every((constraint) => satisfies(constraint, node));
}

/**
 * Whether a task with this spec may run on the node. Invalid constraints, which only another manager implementation
 * could have accepted, are ignored.
 */
export function meetsConstraints(spec: TaskSpec, node: Node): boolean {
  const parsed = parseConstraints(spec.placement?.constraints ?? []);
  return !parsed.ok || nodeMatches(parsed.constraints, node);
}

/** Matches many sets of constraints against one list of nodes. A set with an equality does not scan the list. */
export class NodeSelector {
  readonly #nodes: readonly Node[];
  /** By constraint key, and then by lowercase value. */
  readonly #indexes = new Map<string, ReadonlyMap<string | undefined, readonly Node[]>>();
  readonly #selected = new Map<string, readonly Node[]>();

  constructor(nodes: readonly Node[]) {
    this.#nodes = nodes;
  }

  /** Keeps the order of the nodes. Ignores invalid constraints, as `meetsConstraints` does. */
  select(expressions: readonly string[]): readonly Node[] {
    const key = JSON.stringify(expressions);
    const nodes = this.#selected.get(key) ?? this.#match(parseConstraints(expressions));
    this.#selected.set(key, nodes);
    return nodes;
  }

  #match(parsed: ParsedConstraints): readonly Node[] {
    if (!parsed.ok) return this.#nodes;
    let fewest = this.#nodes;
    for (const { key, operator, value } of parsed.constraints) {
      if (operator !== "==" || isAddressKey(key)) continue;
      const index =
        this.#indexes.get(key) ??
        Map.groupBy(this.#nodes, (node) => readProperty(key, node)?.toLowerCase());
      this.#indexes.set(key, index);
      const nodes = index.get(value.toLowerCase()) ?? [];
      if (nodes.length < fewest.length) fewest = nodes;
    }
    return fewest.filter((node) => nodeMatches(parsed.constraints, node));
  }
}

function satisfies(constraint: Constraint, node: Node): boolean {
  const { key, operator, value } = constraint;
  if (isAddressKey(key)) return satisfiesAddress(constraint, node.status.addr);
  const actual = readProperty(key, node)?.toLowerCase();
  return actual !== undefined && (actual === value.toLowerCase()) === (operator === "==");
}

function isAddressKey(key: string): boolean {
  return key.toLowerCase() === "node.ip";
}

/** Returns undefined for an unknown key. A missing property is an empty string, so `!=` matches it. */
function readProperty(written: string, { description, id, role, spec }: Node): string | undefined {
  const key = written.toLowerCase();
  if (key === "node.id") return id;
  if (key === "node.hostname") return description?.hostname ?? "";
  if (key === "node.role") return role;
  if (key === "node.platform.os") return description?.platform?.os ?? "";
  if (key === "node.platform.arch") return description?.platform?.architecture ?? "";
  if (isLabelKey(key, nodeLabelPrefix))
    return readLabel(spec.annotations.labels, written.slice(nodeLabelPrefix.length)) ?? "";
  if (!isLabelKey(key, engineLabelPrefix)) return undefined;
  return readLabel(description?.engine?.labels, written.slice(engineLabelPrefix.length)) ?? "";
}

function isLabelKey(key: string, prefix: string): boolean {
  return key.startsWith(prefix) && key.length > prefix.length;
}

/** The value must be an IP address or CIDR block. Any other value matches with neither operator. */
function satisfiesAddress(constraint: Constraint, address: string): boolean {
  const wanted = parseAddress(constraint.value);
  const block = parseAddressBlock(constraint.value);
  if (wanted === undefined && block === undefined) return false;
  const actual = parseAddress(address);
  const isInside =
    actual !== undefined &&
    (wanted === undefined
      ? block !== undefined && blockContains(block, actual)
      : wanted === actual);
  return isInside === (constraint.operator === "==");
}
