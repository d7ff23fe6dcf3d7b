// Gets the user's consent before a recovery replaces data that has survived the loss of its swarm.

import { findRecord } from "@swarmkit/proto/records";
import type { CheckRecoveryResponse, Finding } from "@swarmkit/proto/types";
import { currentKey, recoveryRecords } from "@swarmkit/spec/backups";
import { nameSome } from "@swarmkit/spec/parse";
import { findUnawareManagers } from "@swarmkit/spec/policies";
import { CliError } from "../../base/errors.ts";
import { ignoring } from "../../client/rpc-error.ts";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../command/context.ts";
import { printFindings } from "../print-findings.ts";
import { confirmRisks, needsConsent, type Risk } from "../risks.ts";

/** Changes nothing. A node that cannot say whether it has files is a risk, even with `keepData`. */
export async function surveySurvivors(
  { client, tell }: CommandContext,
  keepData: boolean,
): Promise<CheckRecoveryResponse> {
  const { phase = "done" } = (await findRecord(client, recoveryRecords, currentKey))?.record ?? {};
  if (keepData && phase !== "joining" && phase !== "done")
    tell("Warning: --keep-data does not change the restores that have begun\n");
  const survey = await client.call("CheckRecovery", { keepData }).catch(ignoring("UNIMPLEMENTED"));
  // An earlier release would ignore the choice, and replace the data.
  const { nodes } = keepData ? await client.call("ListNodes", {}) : { nodes: [] };
  const unaware = findUnawareManagers(nodes, "safe-defaults");
  if (keepData && (survey === undefined || unaware.length > 0))
    throw new CliError("failed", {
      what: "cannot use --keep-data",
      why: `the release on ${nameSome(unaware) || "the leader"} does not support it`,
      remedy: "upgrade the managers",
    });
  if (survey === undefined)
    tell(
      "Warning: the leader is too old to look for surviving data, which a backup would replace\n",
    );
  return survey ?? { findings: [], keptCopies: [] };
}

/** A terminal always asks. A script is refused only for a service whose data is protected. Returns the accepted risks. */
export async function confirmReplacement(
  context: CommandContext,
  findings: readonly Finding[],
): Promise<readonly string[]> {
  const warned = context.confirm ? [] : findings.filter((it) => !needsConsent(it));
  const accepted = await confirmRisks(
    context,
    findings.filter((it) => !warned.includes(it)),
  );
  const remedy =
    "'swarmctl volume ls --old' then lists that copy, and 'volume revert' puts it back";
  printFindings(
    context,
    warned.map(({ reason }) => ({ reason, remedy })),
  );
  return accepted;
}

/** The output of a dry run, which `up` reads because only it has the terminal. */
export function formatRiskLine({ reason, remedy, risk = "" }: Risk): string {
  return `${[risk, reason, remedy].map((it) => toPrintable(it)).join("\t")}\n`;
}

export function parseRiskLines(output: string): readonly Risk[] {
  return output.split("\n").flatMap((line) => {
    const [risk = "", reason = "", remedy] = line.split("\t");
    return remedy === undefined ? [] : { reason, remedy, risk };
  });
}
