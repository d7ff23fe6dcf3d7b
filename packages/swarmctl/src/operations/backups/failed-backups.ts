// Reads which backups have passed or failed their verification.

import { findRecord, listRecords } from "@swarmkit/proto/records";
import type { BackupEntry, Service } from "@swarmkit/proto/types";
import { formatFinding, nameRisk } from "@swarmkit/spec/admission";
import { newVerification, type Verification, verificationRecords } from "@swarmkit/spec/backups";
import { protectsData } from "@swarmkit/spec/data-model";
import { describeFailedBackup } from "@swarmkit/spec/text";
import { readSwarm } from "../../client/load-state.ts";
import { serviceName } from "../../format/names.ts";
import type { CommandContext } from "../command/context.ts";
import { confirmRisks } from "../risks.ts";

/** Returns the records by the names of their services. */
export async function loadVerifications({
  client,
}: CommandContext): Promise<ReadonlyMap<string, Verification>> {
  const records = await listRecords(client, verificationRecords);
  return new Map(records.map(({ key, record }) => [key, record]));
}

/**
 * Warns if the backup has failed its verification. If it would replace the protected data of `replaced`, throws CliError
 * unless the user consents. `target` is the argument and the flags of the advised command.
 */
export async function checkVerification(
  context: CommandContext,
  backup: BackupEntry,
  target: readonly string[],
  replaced?: Service,
): Promise<void> {
  const { client } = context;
  const found = await findRecord(client, verificationRecords, backup.service);
  const failure = describeFailedBackup(found?.record ?? newVerification, backup, target);
  if (failure === undefined) return;
  if (replaced && (await readSwarm(client, (state) => protectsData(state, replaced.spec)))) {
    const risk = nameRisk("replace", serviceName(replaced), backup.id);
    await confirmRisks(context, [{ ...failure, risk }], "nothing was restored");
  } else context.report({ kind: "warning", text: formatFinding(failure) });
}
