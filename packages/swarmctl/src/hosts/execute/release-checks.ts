// Checks what a change of release means for the swarm's settings.

import type { Node } from "@swarmkit/proto/types";
import { findWebOrigin } from "@swarmkit/spec/access";
import { isGateway } from "@swarmkit/spec/gateway";
import { formatShellLine } from "@swarmkit/spec/parse";
import { toSwarmState } from "@swarmkit/spec/swarm-state";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { CliError } from "../../base/errors.ts";
import { version as ownVersion } from "../../base/version.ts";
import { describeOutdatedSettings } from "../../format/networks/gateway.ts";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { HostPackage, ServedRelease } from "../../operations/command/host-access.ts";
import { isLocal } from "../up/desired-host.ts";
import { findDowngradeObstacles } from "../up/downgrade.ts";
import { preferredFormat } from "../up/plan-release.ts";
import type { Obstacle } from "../up/preflight.ts";
import type { SurveyedHost } from "../up/survey.ts";
import { isDowngrade } from "../up/versions.ts";
import { HostError } from "./host-error.ts";
import { checkInterruption } from "./survey-hosts.ts";
import type { UpRunOptions } from "./up-run.ts";

type Change = Pick<UpRunOptions, "releases" | "swarm">;

/** Downloads the packages that the hosts need. Throws CliError. */
export async function downloadRelease(
  context: CommandContext,
  { packages, url, version }: ServedRelease,
  { hosts, nodes }: { readonly hosts: readonly SurveyedHost[]; readonly nodes: readonly Node[] },
): Promise<readonly HostPackage[]> {
  const what = `cannot use the release at ${url}`;
  // An old release keeps its valid signature, so anyone who controls the server could offer it.
  const newer = [
    ...hosts.map(({ facts }) => facts.installation?.version ?? facts.swarmdVersion),
    ...nodes.map(swarmdVersionOf),
  ].find((present) => isDowngrade(present || undefined, version));
  if (newer !== undefined) {
    const why = `it is ${version}, and a host already has ${toPrintable(newer)}`;
    const remedy = "to downgrade, download the release's files and pass them with --package";
    throw new CliError("failed", { what, why, remedy });
  }
  const needed = hosts.map((host) => {
    const [{ architecture }, format] = [host.facts, preferredFormat(host)];
    const found = packages.find((it) => it.architecture === architecture && it.format === format);
    if (found !== undefined) return found;
    const why = `it has no .${format} file for ${architecture}, which ${host.wanted.name} needs`;
    throw new CliError("failed", { what, why, remedy: "omit that host, or use --package" });
  });
  const given: HostPackage[] = [];
  for (const { download, name } of new Set(needed)) {
    context.tell(`Downloading ${url}/${name}\n`);
    given.push(await download().finally(() => checkInterruption(context)));
  }
  return given;
}

/** Tells how to upgrade a swarmctl that the run has left behind the swarm. */
export function describeOldClient({ url, version }: ServedRelease, { releases }: Change): string {
  const isReplaced = [...releases].some(
    ([{ host }, { after }]) => isLocal(host.wanted) && !isDowngrade(version, after),
  );
  if (isReplaced || !isDowngrade(version, ownVersion)) return "";
  const command = `curl -fsSL ${formatShellLine([`${url}/install.sh`])} | sh -s -- --client-only`;
  // Nothing but the transport authenticates the script.
  const hint = url.startsWith("https:") ? `, or on Linux run:\n  ${command}` : ".";
  return `Note: this swarmctl is still ${ownVersion}. Install ${version} here in the same way as before${hint}\n`;
}

const outdatedWeb =
  "the web UI still runs and hands out the previous swarmctl: run 'swarmctl web enable' with the new release, which ends its logins";

/** Warns of any downgrade, and returns the reasons to refuse it. */
export async function checkDowngrade(
  context: CommandContext,
  { releases, swarm }: Change,
): Promise<readonly Obstacle[]> {
  const older = [...releases].filter(([, { before, after }]) => isDowngrade(before, after));
  if (older.length === 0) return [];
  context.tell(
    "Warning: an older release ignores the features that it lacks, which can include users, backups and notifications; see 'Downgrade' in docs/how-to/upgrade.md\n",
  );
  const cluster = await orWarn(context, swarm.loadCluster());
  // Records are left out, because no command on a host lists them.
  const state = toSwarmState({
    cluster: cluster ? [cluster] : [],
    service: (cluster && (await orWarn(context, swarm.loadServices()))) ?? [],
    network: (cluster && (await orWarn(context, swarm.loadNetworks()))) ?? [],
  });
  return older.flatMap(([plan, { after }]) => findDowngradeObstacles(plan, after, state));
}

/** Returns what the operator has to do after an upgrade. */
export async function findFollowUp(
  context: CommandContext,
  { releases, swarm }: Change,
): Promise<readonly string[]> {
  if ([...releases.values()].some(({ before, after }) => isDowngrade(before, after))) return [];
  const services = (await orWarn(context, swarm.loadOwnServices())) ?? [];
  const gateway = services.find(({ spec }) => isGateway(spec.annotations));
  const hasWeb = services.some(({ spec }) => findWebOrigin(spec));
  return [describeOutdatedSettings(gateway) ?? [], hasWeb ? outdatedWeb : []].flat();
}

/** A change of release may be the repair for managers that do not respond. */
export async function orWarn<T>(
  { tell }: CommandContext,
  loading: Promise<T>,
): Promise<T | undefined> {
  try {
    return await loading;
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    tell(`Warning: the swarm's settings were not checked: ${toPrintable(error.details.why)}\n`);
    return undefined;
  }
}
