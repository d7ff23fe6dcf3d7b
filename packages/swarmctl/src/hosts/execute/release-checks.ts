// Checks what a change of release means for the swarm's settings.
import { clusterPolicies, readPolicy } from "@swarmkit/spec/policies";
import type { CommandContext } from "../../cli/command/context.ts";
import { describeOutdatedSettings } from "../../format/gateway.ts";
import { toPrintable } from "../../format/printable.ts";
import type { Obstacle } from "../up/preflight.ts";
import { isDowngrade } from "../up/versions.ts";
import { HostError } from "./host-error.ts";
import type { UpRunOptions } from "./up-run.ts";

type Change = Pick<UpRunOptions, "releases" | "swarm">;

/** The swarm's policies that earlier releases ignore at the cost of confidentiality or data. */
const protections = [
  {
    name: "encrypt-networks",
    since: "0.4.0",
    harm: "nodes would send plaintext or lose their overlay networks",
  },
  {
    name: "sticky-volumes",
    since: "0.4.0",
    harm: "services that do not set it themselves could start without their data",
  },
];

/** Warns of any downgrade, and returns the reasons to refuse it. */
export async function checkDowngrade(
  context: CommandContext,
  { releases, swarm }: Change,
): Promise<readonly Obstacle[]> {
  const older = [...releases].filter(([, { before, after }]) => isDowngrade(before, after));
  if (older.length === 0) return [];
  context.tell(
    "Warning: an older release ignores the features that it lacks, which can include users, backups, notifications and gateway isolation; see 'Downgrade' in docs/how-to/upgrade.md\n",
  );
  const spec = (await orWarn(context, swarm.loadCluster()))?.spec;
  const enabled = clusterPolicies.filter((policy) => spec && readPolicy(policy, spec) === true);
  const used = protections.filter(({ name }) => enabled.some((policy) => policy.name === name));
  return older.flatMap(([{ host }, { after }]) =>
    used
      .filter(({ since }) => isDowngrade(since, after))
      .map(({ harm, name }) => ({
        host: host.wanted.name,
        what: `cannot downgrade to ${after}`,
        why: `that release ignores the swarm's --${name}, so ${harm}`,
        remedy: `to do without it, run 'swarmctl cluster update --${name}=false' first`,
      })),
  );
}

/** Returns what the operator has to do after an upgrade, if anything. */
export async function findFollowUp(
  context: CommandContext,
  { releases, swarm }: Change,
): Promise<string | undefined> {
  if ([...releases.values()].some(({ before, after }) => isDowngrade(before, after)))
    return undefined;
  return describeOutdatedSettings(await orWarn(context, swarm.loadGateway()));
}

/** A change of release may be the repair for managers that do not respond. */
async function orWarn<T>({ tell }: CommandContext, loading: Promise<T>): Promise<T | undefined> {
  try {
    return await loading;
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    tell(`Warning: the swarm's settings were not checked: ${toPrintable(error.details.why)}\n`);
    return undefined;
  }
}
