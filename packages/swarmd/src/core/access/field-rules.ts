// The building blocks of the deployer's allow list. A field without a rule is refused.
import type { Annotations } from "@swarmkit/proto/types";
import { type Labels, labelPrefix, readLabel } from "@swarmkit/spec/labels";
import { stackLabel } from "@swarmkit/spec/stack";
import { findRivalStack, ownsStack } from "./ownership.ts";
import { adviseGrant, type Problems, type Scope } from "./scope.ts";

/** A field of a spec that belongs to one of the deployer's stacks. */
export interface Place extends Scope {
  readonly stack: string;
  /** Such as `task.container.mounts[0]`. */
  readonly path: string;
}

export type FieldRule<T, At = Place> = (value: T, place: At) => Problems;

/** Does not compile unless every field has a rule. */
type FieldRules<T, At> = {
  readonly [Name in Exclude<keyof T, "$exact" | "$unknown">]-?: FieldRule<NonNullable<T[Name]>, At>;
};

export function problem({ path }: Place, why: string): Problems {
  return [`${path}: ${why}`];
}

export function needsAdmin(place: Place, what: string): Problems {
  return problem(place, `${what} needs the admin role`);
}

/** A Docker node may understand a field that this manager does not, so even an allowed value must have none. */
export const allowed: FieldRule<unknown> = (value, place) =>
  hasUnknownField(value) ? needsAdmin(place, "a field that this manager does not know") : [];

/** Refuses any value but an empty one. */
export function adminOnly(what: string): FieldRule<unknown> {
  return (value, place) => (isEmpty(value) ? [] : needsAdmin(place, what));
}

/** Allows the listed values. */
export function oneOf(values: readonly string[], what: string): FieldRule<string> {
  return (value, place) => (values.includes(value) ? [] : needsAdmin(place, what));
}

/** Allows the listed keys of a map. */
export function keysOf(keys: readonly string[]): FieldRule<Labels> {
  return (map, place) =>
    Object.keys(map).flatMap((key) =>
      keys.includes(key) ? [] : needsAdmin(place, `the option ${key}`),
    );
}

export function each<T, At extends Place>(rule: FieldRule<T, At>): FieldRule<readonly T[], At> {
  return (items, place) =>
    items.flatMap((item, index) => rule(item, { ...place, path: `${place.path}[${index}]` }));
}

export function fields<T extends object, At extends Place = Place>(
  rules: FieldRules<T, At>,
): FieldRule<T, At> {
  const table = new Map(Object.entries(rules)) as ReadonlyMap<string, FieldRule<unknown, At>>;
  const unknown = adminOnly("a field that this manager does not know");
  return (message, place) =>
    Object.entries(message).flatMap(([name, value]) => {
      const rule = table.get(name) ?? unknown;
      return value === undefined || name === "$exact" ? [] : rule(value, enter(place, name));
    });
}

export function enter<At extends Place>(place: At, field: string): At {
  return { ...place, path: place.path === "" ? field : `${place.path}.${field}` };
}

/** Allows any label outside the project's namespace, and those inside it that have a rule. */
export function labels<At extends Place>(
  rules: ReadonlyMap<string, FieldRule<string, At>>,
): FieldRule<Labels, At> {
  return (map, place) =>
    Object.entries(map).flatMap(([key, text]) => {
      const at = { ...place, path: `${place.path}[${key}]` };
      if (key === stackLabel)
        return text === place.stack ? [] : needsAdmin(at, "the name of another stack");
      if (!key.startsWith(labelPrefix)) return [];
      return rules.get(key)?.(text, at) ?? needsAdmin(at, "this label");
    });
}

/** Names are global, and records, volumes and DNS find objects by them. */
export const ownName: FieldRule<string> = (name, place) => {
  const { stack, view } = place;
  if (!name.startsWith(`${stack}_`))
    return needsAdmin(place, `a name that does not start with ${stack}_ (${name})`);
  const rival = findRivalStack(view, stack, name);
  return rival === undefined ? [] : needsAdmin(place, `a name of stack ${rival} (${name})`);
};

/** Checks that a spec is labeled with one of the user's stacks, and then applies the rule. */
export function checkInStack<Spec extends { readonly annotations: Annotations }>(
  title: string,
  spec: Spec | undefined,
  scope: Scope,
  rule: FieldRule<Spec>,
): Problems {
  if (spec === undefined) return [`the request has no ${title}`];
  const stack = readLabel(spec.annotations.labels, stackLabel);
  const problems = ownsStack(scope, stack)
    ? rule(spec, { ...scope, stack, path: "" })
    : [`annotations.labels[${stackLabel}]: ${describeForeignStack(stack, scope)}`];
  return problems.map((text) => `${title} ${spec.annotations.name}: ${text}`);
}

export function describeForeignStack(stack: string | undefined, scope: Scope): string {
  if (stack !== undefined)
    return `the user may not deploy stack ${stack}, and ${adviseGrant(scope, `--stack-add ${stack}`)}`;
  const label = `--label ${stackLabel}=${scope.user.stacks[0]}`;
  return `an object outside a stack needs the admin role, so use 'stack deploy' or add ${label} and start the name with ${scope.user.stacks[0]}_`;
}

/** A message that is present counts as set, and so does an entry of a map, whatever its value. */
function isEmpty(value: unknown): boolean {
  return typeof value === "object" && value !== null ? Object.keys(value).length === 0 : !value;
}

function hasUnknownField(value: unknown): boolean {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return false;
  return Object.entries(value).some(
    ([key, inner]) => (key === "$unknown" && typeof inner === "object") || hasUnknownField(inner),
  );
}
