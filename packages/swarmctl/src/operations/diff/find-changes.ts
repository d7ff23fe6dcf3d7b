// Describes the differences between two service specs in terms of Compose keys.

import { isDeepStrictEqual } from "node:util";
import type { ServiceSpec } from "@swarmkit/proto/types";
import { isSameTag, isStopped, shortenImageName, toStarted } from "@swarmkit/spec";
import { autoscaleOf } from "@swarmkit/spec/autoscale";
import { isPod, type ServicePart, splitService } from "@swarmkit/spec/pods";
import { dependenciesLabel, imageLabel } from "@swarmkit/spec/stack";
import { formatPinnedImage } from "../../format/images.ts";
import { describeField, type FieldChange } from "../../view-model/steps.ts";
import { type Comparable, toComparable } from "./comparable-spec.ts";

export interface Changes {
  /** Each is like `image web:1 → web:2`, or only a key where the values may be sensitive. */
  readonly fields: readonly string[];
  /** Whether all tasks are recreated. */
  readonly replacesTasks: boolean;
}

/** Maps spec paths to Compose keys. The first matching prefix wins. */
const keys: readonly (readonly [path: string, key: string])[] = [
  ["task.container.image", "image"],
  ["task.container.args", "command"],
  ["task.container.command", "entrypoint"],
  ["task.container.env", "environment"],
  ["task.container.labels", "labels"],
  ["task.container.dir", "working_dir"],
  ["task.container.groups", "group_add"],
  ["task.container.mounts", "volumes"],
  ["task.container.hosts", "extra_hosts"],
  ["task.container.dnsConfig", "dns"],
  ["task.container.stopGracePeriod", "stop_grace_period"],
  ["task.container.stopSignal", "stop_signal"],
  ["task.container.openStdin", "stdin_open"],
  ["task.container.readOnly", "read_only"],
  ["task.container.privileges", "security_opt"],
  ["task.container.capabilityAdd", "cap_add"],
  ["task.container.capabilityDrop", "cap_drop"],
  ["task.container.pidsLimit", "deploy.resources"],
  ["task.container.oomScoreAdj", "oom_score_adj"],
  ["task.container.", ""],
  ["task.resources", "deploy.resources"],
  ["task.restart", "deploy.restart_policy"],
  ["task.placement", "deploy.placement"],
  ["task.logDriver", "logging"],
  ["task.networks", "networks"],
  ["task.forceUpdate", "forced restart"],
  [`annotations.labels.${imageLabel}`, "image"],
  [`annotations.labels.${dependenciesLabel}`, "depends_on"],
  ["annotations", "deploy.labels"],
  ["replicated", "deploy.replicas"],
  ["update", "deploy.update_config"],
  ["rollback", "deploy.rollback_config"],
  ["endpoint", "ports"],
];

interface Details {
  readonly fields: readonly FieldChange[];
  readonly replacesTasks: boolean;
}

export function findChanges(before: ServiceSpec, after: ServiceSpec): Changes {
  const { fields, replacesTasks } = findDetails(before, after);
  return { fields: fields.map(describeField), replacesTasks };
}

export function listFieldChanges(before: ServiceSpec, after: ServiceSpec): readonly FieldChange[] {
  return findDetails(before, after).fields;
}

function findDetails(before: ServiceSpec, after: ServiceSpec): Details {
  if (isStopped(before) !== isStopped(after)) {
    const { fields, replacesTasks } = findDetails(toStarted(before), toStarted(after));
    return {
      fields: [{ field: isStopped(after) ? "stops" : "starts again" }, ...fields],
      replacesTasks,
    };
  }
  const whole = findOwnChanges(before, after);
  if (whole.fields.length === 0 || !(isPod(before.task) || isPod(after.task))) return whole;
  const [old, present] = [splitService(before), splitService(after)];
  const fields = [
    ...present.flatMap((part) => describePart(part, old)),
    ...old
      .filter((part) => !findSame(part, present))
      .map(({ role }) => ({ field: `removes ${role.name}` })),
  ];
  return { ...whole, fields: fields.length > 0 ? fields : [{ field: "order of containers" }] };
}

function findSame({ role }: ServicePart, parts: readonly ServicePart[]): ServicePart | undefined {
  return role.kind === "MAIN" ? parts[0] : parts.find((part) => part.role.name === role.name);
}

function describePart(part: ServicePart, before: readonly ServicePart[]): readonly FieldChange[] {
  const { role, spec } = part;
  const old = findSame(part, before);
  if (old === undefined) return [{ field: `adds ${role.name}` }];
  if (role.kind === "MAIN") return findOwnChanges(old.spec, spec).fields;
  const { fields } = findOwnChanges(old.spec, { ...spec, replicated: old.spec.replicated });
  const lifecycle = isDeepStrictEqual(old.role, role) ? [] : [{ field: "lifecycle" }];
  return [...fields, ...lifecycle].map((it) => ({ ...it, field: `${role.name}: ${it.field}` }));
}

function findOwnChanges(before: ServiceSpec, after: ServiceSpec): Details {
  // The replica count of an autoscaled service is state, not configuration.
  const replicated = (autoscaleOf(after) && before.replicated) ?? after.replicated;
  const [old, present] = [toComparable(before), toComparable({ ...after, replicated })];
  const all = findPaths(old, present, "");
  // Resolving an image sets its platforms, which the file does not mention.
  const paths = all.filter(
    (path) => path !== "task.placement.platforms" || !all.includes("task.container.image"),
  );
  const fields = [...new Set(paths.map(toKey))].map((key) => describe(key, before, after));
  // Tasks hold a copy of the service's endpoint spec, if it has one.
  const copied = before.endpoint === undefined ? /^task\./ : /^(?:task\.|endpoint$)/;
  return { fields, replacesTasks: paths.some((path) => copied.test(path)) };
}

/** Spec paths that span several Compose keys. */
const opened: ReadonlySet<string> = new Set([
  "",
  "annotations",
  "annotations.labels",
  "task",
  "task.container",
  "task.placement",
]);

/** Finds the differing paths, down to the level of Compose keys. */
function findPaths(old: Comparable, present: Comparable, path: string): readonly string[] {
  if (isDeepStrictEqual(old, present)) return [];
  if (!opened.has(path) || !isMapping(old) || !isMapping(present)) return [path];
  const names = new Set([...Object.keys(old), ...Object.keys(present)]);
  return [...names].flatMap((name) => {
    const inner = path === "" ? name : `${path}.${name}`;
    const unset = opened.has(inner) ? {} : "";
    return findPaths(old[name] ?? unset, present[name] ?? unset, inner);
  });
}

function isMapping(value: Comparable): value is { readonly [key: string]: Comparable } {
  return typeof value === "object" && !Array.isArray(value);
}

/** The Compose key for a path in a spec. */
export function toKey(path: string): string {
  const [prefix = "", key = path] = keys.find(([start]) => path.startsWith(start)) ?? [];
  return key === "" ? path.slice(prefix.length) : key;
}

function imageOf({ task }: ServiceSpec): string {
  return shortenImageName(task.container?.image ?? "");
}

function pinnedImageOf({ task }: ServiceSpec): string {
  return formatPinnedImage(task.container?.image ?? "");
}

/** Under one tag, only the digests tell that another program will run. Empty for any other change. */
function describeContents(before: ServiceSpec, after: ServiceSpec): string {
  const [old = "", next = ""] = [before, after].map(({ task }) => task.container?.image);
  const [from, to] = [old, next].map((image) => image.split("@")[1]);
  if (from === to || !isSameTag(old, next)) return "";
  return from && to ? "same tag, different contents" : "same tag, contents may differ";
}

function describe(field: string, before: ServiceSpec, after: ServiceSpec): FieldChange {
  const show = (read: (spec: ServiceSpec) => string): FieldChange => {
    const [old, present] = [read(before), read(after)];
    return old === present ? { field } : { field, from: old || "none", to: present || "none" };
  };
  if (field === "image") {
    const remark = describeContents(before, after);
    const read = remark || imageOf(before) === imageOf(after) ? pinnedImageOf : imageOf;
    return { ...show(read), remark };
  }
  if (field === "deploy.replicas") return show((spec) => String(countOf(spec)));
  if (field !== "environment") return { field };
  return { field, remark: findVariables(before, after).join(", ") };
}

function countOf({ replicated, replicatedJob }: ServiceSpec): number {
  return replicated?.replicas ?? replicatedJob?.totalCompletions ?? 0;
}

function findVariables(before: ServiceSpec, after: ServiceSpec): readonly string[] {
  const [old, present] = [before, after].map(({ task }) => new Set(task.container?.env));
  const changed = [...(old ?? [])].filter((variable) => present?.has(variable) !== true);
  const added = [...(present ?? [])].filter((variable) => old?.has(variable) !== true);
  return [
    ...new Set([...changed, ...added].map((variable) => variable.split("=", 1)[0] ?? "")),
  ].sort();
}
