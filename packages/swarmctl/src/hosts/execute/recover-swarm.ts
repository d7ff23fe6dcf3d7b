// The first and the last phase of `up --restore`.
import { formatKit, parseKit } from "@swarmkit/spec/backups";
import { CliError, usageError } from "../../base/errors.ts";
import { decodeText, notText } from "../../base/parse/decode-text.ts";
import { toPrintableLines } from "../../format/printable.ts";
import { parseRiskLines } from "../../operations/backups/survivors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { confirmRisks } from "../../operations/risks.ts";
import type { DesiredHost } from "../up/desired-host.ts";
import type { UpPlan } from "../up/plan.ts";
import { listRisksStep, type RecoveryKit, recoverStep } from "../up/restore.ts";
import { explainFailure } from "./explain-failure.ts";
import { checkInterruption } from "./survey-hosts.ts";

/** Returns the kit with the recovery's options. Throws CliError if the file is not a valid kit. */
export async function loadKit(
  context: CommandContext,
  path: string | undefined,
  { at, isDrill: drill, keepsData }: Pick<RecoveryKit, "at" | "isDrill" | "keepsData">,
): Promise<RecoveryKit | undefined> {
  if (path === undefined && (drill || at || keepsData))
    throw usageError(
      "nothing to recover",
      "--at, --drill and --keep-data need a recovery kit",
      "add --restore FILE",
    );
  if (path === undefined) return undefined;
  const text = decodeText(await context.readInput(path, "recovery-kit"));
  const kit = text === undefined ? ({ ok: false, ...notText } as const) : parseKit(text);
  if (!kit.ok) {
    const { why, remedy } = kit;
    throw new CliError("failed", { what: `cannot use the recovery kit ${path}`, why, remedy });
  }
  const variables = {
    ...kit.value,
    ...(at && { SWARM_RESTORE_AT: at }),
    ...(drill && { SWARM_DRILL: "true" }),
  };
  const isDrill = variables.SWARM_DRILL === "true";
  return {
    swarmId: kit.value["SWARM_ID"] ?? "",
    text: formatKit(variables),
    at,
    isDrill,
    keepsData,
  };
}

/** Shows the progress and the report of `backup recover`. Throws CliError if something was not restored. */
export async function recoverSwarm(context: CommandContext, { hosts, kit }: UpPlan): Promise<void> {
  const manager = hosts.find(({ role }) => role === "manager")?.host.wanted;
  if (manager === undefined) throw new Error("the plan has no manager");
  const risks = context.confirm ? await askFirst(context, manager, kit) : context.acceptedRisks;
  // The report arrives when the command has exited, and its error refers to the report.
  let error = "";
  const onErrors = (text: string): void => {
    const start = error === "" ? text.search(/^Error: /m) : 0;
    context.tell(toPrintableLines(start < 0 ? text : text.slice(0, start)));
    if (start >= 0) error += text.slice(start);
  };
  const answer = await context.hosts.run(manager.target, { ...recoverStep(kit, risks), onErrors });
  checkInterruption(context);
  context.write(toPrintableLines(answer.output));
  context.tell(toPrintableLines(error));
  if (answer.exitCode === 0) return;
  if (answer.exitCode === 255)
    throw new CliError("failed", explainFailure(manager, "restore the data", answer));
  throw new CliError("failed", {
    what: "the swarm is running, but not everything is restored",
    why: `'swarmctl backup recover' failed on ${manager.name}`,
    remedy: "fix the errors above, then run the command again",
  });
}

/** The command on the host has no terminal. Returns the risks that the user has accepted. */
async function askFirst(
  context: CommandContext,
  manager: DesiredHost,
  kit: RecoveryKit | undefined,
): Promise<readonly string[]> {
  const answer = await context.hosts.run(manager.target, listRisksStep(kit));
  checkInterruption(context);
  if (answer.exitCode !== 0)
    throw new CliError("failed", explainFailure(manager, "look for surviving data", answer));
  return await confirmRisks(context, parseRiskLines(answer.output)).catch((error: unknown) => {
    if (!(error instanceof CliError)) throw error;
    throw new CliError(error.kind, {
      ...error.parts,
      what: "no data was restored, and no task runs yet",
    });
  });
}
