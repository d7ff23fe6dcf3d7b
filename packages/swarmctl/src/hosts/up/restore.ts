// What `up --restore` adds to the preflight checks and to the steps.

import type { Node } from "@swarmkit/proto/types";
import { formatShellLine } from "@swarmkit/spec/parse";
import { formatLeaveCommand } from "./desired-host.ts";
import { kitSupportTest } from "./host-files.ts";
import type { Obstacle } from "./preflight.ts";
import { beginScript, type Step } from "./steps.ts";
import type { SurveyedHost } from "./survey.ts";

export interface RecoveryKit {
  readonly swarmId: string;
  /** Contains secrets. */
  readonly text: string;
  /** A time or the ID of a backup. Empty for the latest one. */
  readonly at: string;
  readonly isDrill: boolean;
  readonly keepsData: boolean;
}

const tooOld = "its release of swarmd is too old for recovery kits";

/**
 * The recovered swarm has the ID of the original one. Its members are the host that was started with the kit, and the
 * nodes of a list that includes that host.
 */
export function findRestoreObstacles(
  hosts: readonly SurveyedHost[],
  nodes: readonly Node[],
  { swarmId }: RecoveryKit,
): readonly Obstacle[] {
  const isListed = ({ facts }: SurveyedHost): boolean =>
    nodes.some(({ id }) => id === facts.certificate?.nodeId);
  const isRecovered = hosts.some((host) => host.isFromKit && isListed(host));
  const originals = hosts.filter(
    ({ facts, isFromKit }) => facts.certificate?.swarmId === swarmId && !isFromKit && !isRecovered,
  );
  const outdated = hosts.filter((it) => it.swarmdFlags && !it.isUnfinished && !it.supportsKits);
  return [
    ...originals.map(({ wanted }) => ({
      host: wanted.name,
      what: "it is still a node of the swarm that the kit is for",
      why: "a recovery needs hosts that are in no swarm",
      remedy: `to resume a recovery, include its first manager; otherwise omit the host, or remove it from the swarm: ${formatLeaveCommand(wanted)}`,
    })),
    ...outdated.map(({ wanted: { name } }) => ({
      host: name,
      what: "it cannot take part in a recovery",
      why: tooOld,
      remedy: `install a newer release on it, or uninstall this one: swarmctl down ${formatShellLine([name])}`,
    })),
  ];
}

/** What a package supports is known only once it is installed. */
export const checkReleaseStep: Step = {
  script: `${beginScript}swarmd --help | ${kitSupportTest} || fail "${tooOld}; remove it with 'swarmctl down', and use a newer package"\n`,
};

export function recoverStep(kit: Partial<RecoveryKit> = {}, risks: readonly string[] = []): Step {
  const words = [...toRecoverCommand(kit), ...risks.flatMap((it) => ["--accept-risk", it])];
  return { script: `${beginScript}${formatShellLine(words)}\n` };
}

/** An earlier release has no dry run, and asks nothing. */
export function listRisksStep(kit: Partial<RecoveryKit> = {}): Step {
  const script = `${beginScript}swarmctl backup recover --help | grep -q -e --dry-run || exit 0
${formatShellLine([...toRecoverCommand(kit), "--dry-run"])}
`;
  return { script };
}

function toRecoverCommand({ at, isDrill, keepsData }: Partial<RecoveryKit>): readonly string[] {
  return [
    "swarmctl",
    "backup",
    "recover",
    ...(at ? ["--at", at] : []),
    ...(isDrill ? ["--drill"] : []),
    ...(keepsData ? ["--keep-data"] : []),
  ];
}
