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

function satisfies(constraint: Constraint, node: Node): boolean {
  const key = constraint.key.toLowerCase();
  switch (key) {
    case "node.id":
      return compares(constraint, node.id);
    case "node.hostname":
      return compares(constraint, node.description?.hostname);
    case "node.ip":
      return satisfiesAddress(constraint, node.status.addr);
    case "node.role":
      return compares(constraint, node.role);
    case "node.platform.os":
      return compares(constraint, node.description?.platform?.os);
    case "node.platform.arch":
      return compares(constraint, node.description?.platform?.architecture);
    default:
      return satisfiesLabel(constraint, key, node);
  }
}

function satisfiesLabel(constraint: Constraint, key: string, node: Node): boolean {
  if (isLabelKey(key, nodeLabelPrefix)) {
    const name = constraint.key.slice(nodeLabelPrefix.length);
    return compares(constraint, readLabel(node.spec.annotations.labels, name));
  }
  if (isLabelKey(key, engineLabelPrefix)) {
    const name = constraint.key.slice(engineLabelPrefix.length);
    return compares(constraint, readLabel(node.description?.engine?.labels, name));
  }
  return false;
}

function isLabelKey(key: string, prefix: string): boolean {
  return key.startsWith(prefix) && key.length > prefix.length;
}

/** A missing property is treated as an empty string, so `!=` matches it. */
function compares(constraint: Constraint, actual: string | undefined): boolean {
  const isSame = (actual ?? "").toLowerCase() === constraint.value.toLowerCase();
  return isSame === (constraint.operator === "==");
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
