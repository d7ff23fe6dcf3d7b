// Names the fields that an update changed. Values and users' label keys may be sensitive, so they are never included.
import { labelPrefix } from "@swarmkit/spec/labels";
import { isEqual } from "../lib/equal.ts";

/** Fields whose own fields are compared one by one. */
const expanded: ReadonlySet<string> = new Set([
  "description",
  "description.engine",
  "rootCa",
  "spec",
  "spec.annotations",
  "spec.task",
  "spec.task.container",
  "status",
]);

/** Bookkeeping, and what an event's message shows anyway. */
const omittedInEvents: ReadonlySet<string> = new Set([
  "meta",
  "previousSpec",
  "previousSpecVersion",
  "role",
  "spec.availability",
  "spec.task.container.image",
  "specVersion",
  "status.state",
  "updateStatus",
]);

/** For fields whose own name is unclear. */
const titles: Readonly<Record<string, string>> = {
  VXLANUDPPort: "VXLAN port",
  attachments: "network attachments",
  "description.engine.labels": "engine labels",
  "spec.replicated": "replicas",
  "spec.rollback": "rollback config",
  "spec.task.container.labels": "container labels",
  "spec.task.restart": "restart policy",
  "spec.update": "update config",
  "status.addr": "address",
  "status.message": "status message",
};

/** `omitted` holds the paths of the fields to ignore. */
export function listChangedFields(
  old: object,
  object: object,
  omitted: ReadonlySet<string> = omittedInEvents,
): readonly string[] {
  return [...new Set(compare(old, object, "", omitted))];
}

function compare(
  old: unknown,
  object: unknown,
  prefix: string,
  omitted: ReadonlySet<string>,
): readonly string[] {
  return listDifferences(old, object).flatMap(([key, before, after]) => {
    const path = prefix + key;
    if (omitted.has(path)) return [];
    if (expanded.has(path) && before && after) return compare(before, after, `${path}.`, omitted);
    const title = titles[path] ?? key.replace(/[A-Z]+/g, " $&").toLowerCase();
    if (key !== "labels") return [title];
    // Policies and the status that a node reports are stored as labels.
    return listDifferences(before, after).map(([label]) =>
      label.startsWith(labelPrefix) ? label.slice(labelPrefix.length) : title,
    );
  });
}

/** Sorted, so that every manager derives the same text. */
function listDifferences(
  old: unknown,
  object: unknown,
): readonly (readonly [string, unknown, unknown])[] {
  const before = new Map(Object.entries(old ?? {}));
  const after = new Map(Object.entries(object ?? {}));
  return [...new Set([...before.keys(), ...after.keys()])]
    .sort()
    .map((key) => [key, before.get(key), after.get(key)] as const)
    .filter(([, left, right]) => !isEqual(left, right));
}
