// Creates, scales, lists and removes node groups.
import type {
  CreateNodeGroupRequest,
  Duration,
  ListNodeGroupsResponse,
  NodeGroupStatus,
  RemoveNodeGroupRequest,
  ScaleNodeGroupRequest,
} from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { hasProjectLabel, labelPrefix } from "@swarmkit/spec/labels";
import { findHostSetupFault } from "@swarmkit/spec/swarmd-settings";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { fromTimestamp, type Millis } from "../lib/time.ts";
import { checkFirstUse } from "../records/manager-support.ts";
import { type GroupRecord, groupRecords, newGroup } from "../records/node-groups.ts";
import { changeRecord, listRecords, putRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";
import { Census, isInMaintenance, isReady, type Machine } from "./census.ts";
import { Protection } from "./protection.ts";

const groupsMax = 20;
const groupSizeMax = 200;
const groupCharactersMax = 16_384;
const periodMsMin: Millis = 10_000;
const periodMsMax: Millis = 24 * 3_600_000;

export const providerNamePattern: RegExp = /^\w[\w.-]*$/;

export function toGroup(request: CreateNodeGroupRequest, id: string): Outcome<GroupRecord> {
  const { name, provider, min, max, packageUrl, packageSha256 } = request;
  const toMs = (span: Duration | undefined): Millis | undefined =>
    span && Math.round(fromTimestamp(span));
  const group: GroupRecord = {
    ...newGroup,
    id,
    name,
    provider,
    min,
    max,
    packageUrl,
    packageSha256,
    labels: request.labels,
    options: request.options,
    settings: request.settings.join("\n"),
    replaceAfterMs: toMs(request.replaceAfter) ?? newGroup.replaceAfterMs,
    joinTimeoutMs: toMs(request.joinTimeout) ?? newGroup.joinTimeoutMs,
    shrinkAfterMs: toMs(request.shrinkAfter) ?? newGroup.shrinkAfterMs,
  };
  const fault = findSizeFault(group) ?? findGroupFault(group) ?? findTextFault(request);
  return fault === undefined ? succeed(group) : refuse("invalid-argument", fault);
}

export function createNodeGroup(group: GroupRecord, tx: WriteTransaction): Outcome<object> {
  const groups = listGroups(tx);
  if (groups.some(({ name }) => name === group.name))
    return refuse(
      "already-exists",
      `node group ${group.name} already exists; scale it, or choose another name`,
    );
  if (groups.length >= groupsMax)
    return refuse(
      "resource-exhausted",
      `a swarm can have ${groupsMax} node groups; remove one first`,
    );
  const refusal = checkFirstUse(tx, "node-groups");
  if (refusal !== undefined) return refusal;
  putRecord(tx, groupRecords, group.id, group);
  return succeed({});
}

export function scaleNodeGroup(
  { name, min, max }: ScaleNodeGroupRequest,
  tx: WriteTransaction,
): Outcome<object> {
  const fault = findSizeFault({ min, max });
  if (fault !== undefined) return refuse("invalid-argument", fault);
  return changeGroup(tx, name, { min, max, state: "active" });
}

export function removeNodeGroup(
  { name, keepMachines }: RemoveNodeGroupRequest,
  tx: WriteTransaction,
): Outcome<object> {
  return changeGroup(
    tx,
    name,
    keepMachines ? { state: "disbanded" } : { min: 0, max: 0, state: "removing" },
  );
}

export function listNodeGroups(_request: object, view: ReadView): Outcome<ListNodeGroupsResponse> {
  return succeed({ groups: listGroups(view).map((group) => toStatus(new Census(view, group))) });
}

function listGroups(view: ReadView): readonly GroupRecord[] {
  return [...listRecords(view, groupRecords).values()]
    .filter(({ state }) => state !== "removed" && state !== "disbanded")
    .sort((left, right) => compareText(left.name, right.name));
}

/** Clears the errors, so that a waiting client sees only those of its own request. */
function changeGroup(
  tx: WriteTransaction,
  name: string,
  changes: Partial<GroupRecord>,
): Outcome<object> {
  const group = listGroups(tx).find((one) => one.name === name.toLowerCase());
  if (group === undefined)
    return refuse(
      "not-found",
      `node group ${name} not found; run 'swarmctl node-group ls' to list the groups`,
    );
  changeRecord(tx, groupRecords, group.id, {
    ...changes,
    revision: group.revision + 1,
    failure: "",
    error: "",
  });
  return succeed({});
}

function toStatus(census: Census): NodeGroupStatus {
  const { name, provider, min, max, state, error, warning, labels, options } = census.group;
  const protection = new Protection(census.view);
  const machines = census.machines
    .filter(({ phase }) => phase !== "deleted")
    .map((machine) => ({
      name: machine.name,
      nodeId: machine.nodeId,
      state: stateOf(machine),
      note:
        protection.explain(machine)?.why ??
        (min < max && machine.node ? protection.explainDisruption(machine.node) : "") ??
        "",
    }));
  const isStable =
    census.group.observedRevision === census.group.revision &&
    census.size >= census.min &&
    census.size <= max &&
    machines.every((machine) => ["ready", "maintenance", "kept"].includes(machine.state));
  const progress = isStable ? "stable" : "changing";
  return {
    name,
    provider,
    min,
    max,
    state: state === "active" ? progress : state,
    error,
    warning,
    machines,
    labels,
    options,
  };
}

function stateOf(machine: Machine): string {
  if (machine.phase !== "member") return machine.phase;
  if (isInMaintenance(machine)) return "maintenance";
  if (judgeFitness(machine.node).fault !== undefined) return "unfit";
  return isReady(machine.node) ? "ready" : "down";
}

function findSizeFault({ min, max }: Pick<GroupRecord, "max" | "min">): string | undefined {
  if (min > max) return `the minimum ${min} exceeds the maximum ${max}; change one of them`;
  return max > groupSizeMax
    ? `a group can have ${groupSizeMax} machines; use several groups`
    : undefined;
}

function findGroupFault(group: GroupRecord): string | undefined {
  // Machine names start with it, and must be valid hostnames.
  if (!/^[a-z][a-z0-9-]{0,39}$/.test(group.name))
    return "the name is invalid; use up to 40 lowercase letters, digits and hyphens, starting with a letter";
  if (!providerNamePattern.test(group.provider))
    return "the provider is invalid; use the name of a file in the managers' provider directory, without a path";
  if (
    [group.replaceAfterMs, group.joinTimeoutMs, group.shrinkAfterMs].some(
      (ms) => ms < periodMsMin || ms > periodMsMax,
    )
  )
    return "a duration is out of range; use 10s to 24h";
  const pairs = groupRecords.toLabels({ labels: group.labels, options: group.options });
  if (JSON.stringify({ ...group, ...pairs }).length > groupCharactersMax)
    return `the labels, options and settings exceed ${groupCharactersMax} characters; shorten them`;
  return undefined;
}

function findTextFault(request: CreateNodeGroupRequest): string | undefined {
  const { labels, options, packageSha256, packageUrl, settings } = request;
  if (!Object.keys(options).every((key) => /^[a-z][a-z0-9-]*$/.test(key)))
    return "an option's name is invalid; use lowercase letters, digits and hyphens";
  const pairs = [...Object.entries(labels), ...Object.entries(options)];
  if (pairs.some(([key, value]) => /^$|=/.test(key) || /[\p{Cc}\p{Zl}\p{Zp}]/u.test(key + value)))
    return "a label or an option is invalid; use KEY=VALUE without control characters";
  if (hasProjectLabel(labels))
    return `labels that start with ${labelPrefix} are reserved; use another name`;
  if (packageUrl === "")
    return packageSha256 === "" && settings.length === 0
      ? undefined
      : "settings and the checksum are part of the cloud-init user data; add --package-url";
  if (settings.some((line) => /^\s*hostname\b/.test(line)))
    return "each node is named after its machine; remove the hostname setting";
  return findHostSetupFault(request);
}
