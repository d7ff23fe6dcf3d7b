// The output of `up`: the plan, and the final state of the hosts.
import type { Node } from "@swarmkit/proto/types";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { toPrintable } from "../../format/printable.ts";
import { formatTable } from "../../format/table.ts";
import { type HostPlan, isDone, type UpPlan } from "./plan.ts";
import { formatPreparations } from "./plan-preparation.ts";
import { needsLibatomic, type ReleasePlan } from "./plan-release.ts";
import { maskSecrets, toJoinAddress } from "./settings-file.ts";
import { formatVersionChange, isDowngrade } from "./versions.ts";

export function formatPlan(
  upPlan: UpPlan,
  widthMax: number,
  releases: ReadonlyMap<HostPlan, ReleasePlan> = new Map(),
): string {
  const { hosts, swarmId, contextManager, kit } = upPlan;
  const source = contextManager === undefined ? "" : ` of ${contextManager}`;
  const headline =
    swarmId === undefined
      ? `${kit ? `Swarm ${toPrintable(kit.swarmId)} would be restored from its latest backup${kit.at && ` up to ${kit.at}`}${kit.isDrill ? ", as a drill" : ""}` : "A new swarm would be initialized"}.\n`
      : `Swarm ${swarmId}${source} already exists.${kit ? " Its recovery would be resumed." : ""}\n`;
  const rows = hosts.map((plan) => [
    plan.host.wanted.name,
    plan.host.address,
    plan.role,
    plan.host.wanted.zone ?? "",
    [plan.preparation ? "prepare" : [], describeSteps(plan, releases.get(plan), kit !== undefined)]
      .flat()
      .join(", ") || "nothing",
    describePlannedVersion(releases.get(plan)),
  ]);
  const columns = ["Host", "Address", "Role", "Zone", "To do", "Version"];
  const changes = formatPreparations(upPlan) + formatSettingChanges(upPlan);
  return headline + formatTable({ columns, rows }, widthMax) + changes;
}

/** Formats the changes to settings files. Identical changes are shown once, with all the hosts that they apply to. */
export function formatSettingChanges({ hosts }: UpPlan): string {
  const namesOf = new Map<string, readonly string[]>();
  for (const { host, settings } of hosts) {
    // Omit a new host's address: it is already in the table, and would give every host its own section.
    const usual =
      host.settings === undefined && `listen-remote-api = ${toJoinAddress(host.address)}`;
    const changes = [
      ...settings.removed.map((line) => `- ${maskSecrets(line)}`),
      ...settings.added.filter((line) => line !== usual).map((line) => `+ ${maskSecrets(line)}`),
    ];
    const text = changes.map((line) => `  ${toPrintable(line)}\n`).join("");
    if (text !== "") namesOf.set(text, [...(namesOf.get(text) ?? []), host.wanted.name]);
  }
  const paragraphs = [...namesOf].map(
    ([text, names]) => `Settings for ${toPrintable(names.join(", "))}:\n${text}`,
  );
  return paragraphs.join("");
}

function describePlannedVersion(release: ReleasePlan | undefined): string {
  if (release === undefined) return "";
  const { action, after, before } = release;
  const isPlain = action === "install" || (action === "keep" && before === after);
  return isPlain ? (after ?? "unknown") : formatVersionChange(before, after);
}

function describeUpgrade(release: ReleasePlan | undefined): string | undefined {
  if (release?.action !== "replace" && release?.action !== "restart") return undefined;
  return isDowngrade(release.before, release.after) ? "downgrade" : "upgrade";
}

function describeSteps(
  plan: HostPlan,
  release: ReleasePlan | undefined,
  restores: boolean,
): readonly string[] {
  const upgrade = describeUpgrade(release);
  const names = [
    needsLibatomic(plan, release) ? "libatomic" : [],
    plan.installsRestic ? "restic" : [],
    plan.installsKeepalived ? "keepalived" : [],
  ].flat();
  const packages = names.length > 0 ? [`install ${names.join(" and ")}`] : [];
  if (isDone(plan)) return upgrade ? [...packages, upgrade] : packages;
  const { changesRole, host, installs, labels, membership, role, starts } = plan;
  const steps: string[] = [];
  if (installs) steps.push("install");
  steps.push(...packages);
  if (membership === "init") steps.push(restores ? "restore the swarm" : "initialize the swarm");
  else if (membership === "join") steps.push("join");
  else if (starts) steps.push(plan.changesSettings ? "change settings" : "start");
  if (upgrade !== undefined) steps.push(upgrade);
  if (changesRole) steps.push(role === "manager" ? "promote" : "demote");
  if (labels.size > 0) {
    steps.push(`label ${[...labels].map(([key, value]) => `${key}=${value}`).join(" ")}`);
  }
  return steps.length === 0 && host.hasJoinSettings ? ["remove the join token"] : steps;
}

export interface HostResult {
  readonly plan: HostPlan;
  readonly node: Node | undefined;
  /** The node's state, or the reason why it has none. */
  readonly status: string;
}

export interface ReleaseResults {
  readonly releases: ReadonlyMap<HostPlan, ReleasePlan>;
  /** The hosts that were upgraded, with the version that each one reported afterward. */
  readonly upgraded: ReadonlyMap<HostPlan, string | undefined>;
}

export function formatResults(
  results: readonly HostResult[],
  versions: ReleaseResults,
  widthMax: number,
): string {
  const rows = results.map((result) => {
    const { node, plan, status } = result;
    const { host } = plan;
    const manager = node?.managerStatus;
    const role = manager === undefined ? "worker" : manager.leader ? "manager, leader" : "manager";
    return [
      host.wanted.name,
      host.address,
      node === undefined ? "" : role,
      host.wanted.zone ?? "",
      status,
      describeVersion(result, versions),
    ];
  });
  const columns = ["Host", "Address", "Role", "Zone", "Status", "Version"];
  return formatTable({ columns, rows }, widthMax);
}

/** Shows what the node reports, so that a failed or reverted upgrade does not appear as a change. */
function describeVersion(
  { node, plan, status }: HostResult,
  { releases, upgraded }: ReleaseResults,
): string {
  const before = releases.get(plan)?.before;
  const reported = status === "READY" && node !== undefined ? swarmdVersionOf(node) : "";
  const now = upgraded.get(plan) ?? (reported || before);
  const isChanged = upgraded.has(plan) || (before !== undefined && now !== before);
  return isChanged ? formatVersionChange(before, now) : (now ?? "");
}
