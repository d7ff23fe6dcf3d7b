// The first and the last phase of `up --restore`.
import { formatKit, parseKit } from "@swarmkit/spec/backups";
import { CliError, usageError } from "../../base/errors.ts";
import { decodeText, notText } from "../../base/parse/decode-text.ts";
import { toPrintableLines } from "../../format/printable.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { UpPlan } from "../up/plan.ts";
import { type RecoveryKit, recoverStep } from "../up/restore.ts";
import { explainFailure } from "./explain-failure.ts";
import { checkInterruption } from "./survey-hosts.ts";

/** Returns the kit with the recovery's options. Throws CliError if the file is not a valid kit. */
export async function loadKit(
  context: CommandContext,
  path: string | undefined,
  { at, isDrill: drill }: Pick<RecoveryKit, "at" | "isDrill">,
): Promise<RecoveryKit | undefined> {
  if (path === undefined && (drill || at))
    throw usageError(
      "nothing to recover",
      "--at and --drill need a recovery kit",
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
  return { swarmId: kit.value["SWARM_ID"] ?? "", text: formatKit(variables), at, isDrill };
}

/** Shows the progress and the report of `backup recover`. Throws CliError if something was not restored. */
export async function recoverSwarm(context: CommandContext, { hosts, kit }: UpPlan): Promise<void> {
  const manager = hosts.find(({ role }) => role === "manager")?.host.wanted;
  if (manager === undefined) throw new Error("the plan has no manager");
  const onErrors = (text: string): void => context.tell(toPrintableLines(text));
  const answer = await context.hosts.run(manager.target, { ...recoverStep(kit), onErrors });
  checkInterruption(context);
  context.write(toPrintableLines(answer.output));
  if (answer.exitCode === 0) return;
  if (answer.exitCode === 255)
    throw new CliError("failed", explainFailure(manager, "restore the data", answer));
  throw new CliError("failed", {
    what: "the swarm is running, but not everything is restored",
    why: `'swarmctl backup recover' failed on ${manager.name}`,
    remedy: "fix the errors above, then run the command again",
  });
}
