// Waits for a test restore that the user has requested.

import { findRecord } from "@swarmkit/proto/records";
import { newVerification, verificationRecords } from "@swarmkit/spec/backups";
import { adviseRetry } from "@swarmkit/spec/text";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../command/context.ts";
import { awaitJob } from "./await-jobs.ts";

/** Resolves with the ID of the verified backup. Throws CliError if the verification fails. */
export async function awaitVerification(
  context: CommandContext,
  key: string,
  ticket: number,
): Promise<string> {
  const { client, report } = context;
  const result = await awaitJob(context, "the verification", async () => {
    const { record = newVerification } = (await findRecord(client, verificationRecords, key)) ?? {};
    if (record.ticket !== ticket || !record.isRequested) return { result: record };
    const activity = record.isRunning ? "verifying the backup" : "waiting for its turn";
    return { lines: [{ text: `${key}: ${activity}` }] };
  });
  const why = result.ticket === ticket ? result.requestError : "another verification has begun";
  const remedy = `the live data is unchanged; ${adviseRetry(why, "run the command again")}`;
  if (why !== "")
    throw new CliError("failed", { what: `cannot verify the backup of ${key}`, why, remedy });
  report({ kind: "info", text: `Verified backup ${result.requestedId} of ${key}` });
  if (result.requestWarning !== "") report({ kind: "warning", text: result.requestWarning });
  return result.requestedId;
}
