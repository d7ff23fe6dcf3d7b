import { isDeepStrictEqual } from "node:util";
import { findRecord } from "@swarmkit/proto/records";
import type { Offboarding } from "@swarmkit/proto/types";
import { formatOffboardCommand } from "@swarmkit/spec/access";
import {
  currentKey,
  formatKit,
  type KitVariables,
  parseKit,
  repositoryRecords,
} from "@swarmkit/spec/backups";
import { accept } from "@swarmkit/spec/parse";
import { CliError, usageError } from "../../base/errors.ts";
import { decodeText } from "../../base/parse/decode-text.ts";
import { each, list, textFlag, toggle } from "../../cli/flags/flag-records.ts";
import { type YesFlag, yesFlag } from "../../cli/flags/yes-flag.ts";
import { formatOffboardingPlan, formatUsersPart } from "../../format/offboarding.ts";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import {
  forgetOffboarding,
  isFinished,
  offboard,
  planOffboarding,
} from "../../operations/users/offboard.ts";
import { withOwnRemedy } from "./own-remedy.ts";

interface Flags extends YesFlag {
  readonly keep: readonly string[];
  readonly admin: boolean;
  readonly oldKit: string;
  readonly dryRun: boolean;
  readonly forget: boolean;
}

export const userOffboard: AnyCommand = defineCommand<Flags>({
  summary: "Remove a person, revoke what they have issued, and rotate the swarm's keys",
  examples: [
    ["Show what would happen", "swarmctl user offboard eve --dry-run"],
    ["Remove eve, but not the user ci that she has added", "swarmctl user offboard eve --keep ci"],
  ],
  argument: { name: "name" },
  flags: {
    keep: list("name", "issued user, key ID, login rule or receiver not to revoke", each(accept)),
    admin: toggle("treat the person as an administrator, even if the swarm does not know that"),
    oldKit: textFlag(
      "file",
      "file for the old backups' recovery kit (default old-recovery-kit-ID.txt)",
    ),
    dryRun: toggle("show the plan without changing anything"),
    forget: toggle(
      "only end the removal where it is, and allow the person's logins and the old backup location again",
    ),
    ...yesFlag,
  },
  async run(context, { flags, names: [name] }) {
    const { tell, widthMax, write } = context;
    const { forget, ...others } = flags;
    if (forget && Object.keys(others).some((key) => key !== "yes"))
      throw usageError("cannot use --forget", "the other flags apply to a removal", "omit them");
    if (flags.oldKit === "-")
      throw usageError("cannot use --old-kit -", "the kit is a secret", "name a file");
    const choices = { keep: flags.keep ?? [], wasAdmin: flags.admin === true };
    const explain = withOwnRemedy("user offboard");
    const plan = await planOffboarding(context, { ...choices, name }).catch(explain);
    if (forget) return await forgetRemoval(context, plan.name);
    write(formatOffboardingPlan(plan));
    if (flags.dryRun) return write(formatUsersPart(plan, widthMax));
    if (!flags.yes && !isFinished(plan)) await askFirst(context, plan);
    const result = await offboard(context, plan, choices, {
      saveKit: (kit, id) => saveOldKit(context, kit, flags.oldKit ?? nameKitFile(id)),
      onDone: ({ summary }) => tell(`Done: ${summary}\n`),
    }).catch((error: unknown) => {
      tell("Note: the removal is unfinished; to continue it, run the same command again\n");
      return explain(error);
    });
    write(formatUsersPart(result, widthMax));
    if (!isFinished(result)) throw unfinished(result);
    write(`${result.advice.length > 0 ? "\n" : ""}Removed ${result.name}\n`);
  },
});

async function askFirst({ confirm }: CommandContext, plan: Offboarding): Promise<void> {
  if (await confirm?.(`${plan.hasBegun ? "Continue to remove" : "Remove"} ${plan.name}?`)) return;
  const revokes = plan.items.some(({ isKept }) => !isKept);
  throw new CliError("failed", {
    what: "nothing was changed",
    why: confirm ? "you did not confirm" : "cannot prompt for confirmation without a terminal",
    remedy: `${revokes ? "add --keep NAME for anything that the team still needs; " : ""}use --yes to skip the confirmation`,
  });
}

async function forgetRemoval(context: CommandContext, name: string): Promise<void> {
  const record = await forgetOffboarding(context, name);
  if (record === undefined)
    throw new CliError("not-found", {
      what: `cannot forget the removal of ${name}`,
      why: "it has not begun",
      remedy: "omit --forget to remove the person",
    });
  context.write(`${name}\n`);
  if (record.passwordCount > 0 || record.repositoryId !== "")
    context.tell(
      `Warning: 'swarmctl backup enable' no longer checks whether ${toPrintable(name)} could read a repository. Unless you trust this person again, never reuse an old location or password\n`,
    );
  if (record.hadBackups && !(await findRecord(context.client, repositoryRecords, currentKey)))
    context.tell(
      "Warning: backups stay disabled until you run 'swarmctl backup enable LOCATION'\n",
    );
}

function nameKitFile(repositoryId: string): string {
  return `old-recovery-kit${repositoryId && `-${repositoryId.slice(0, 8)}`}.txt`;
}

/** Never overwrites a file, which may be the only key to other backups. An interrupted run may have written this one. */
async function saveOldKit(context: CommandContext, kit: KitVariables, path: string): Promise<void> {
  const found = await context.findFile(path, "recovery-kit");
  if (found.ok) {
    const saved = parseKit(decodeText(found.bytes) ?? "");
    if (!saved.ok || !isDeepStrictEqual({ ...saved.value }, { ...kit }))
      throw new CliError("conflict", {
        what: `cannot write ${path}`,
        why: "the file exists, and is not the current recovery kit",
        remedy: "choose another file with --old-kit",
      });
  } else {
    const file = await context.createFile(path, { replaces: false });
    try {
      await file.write(Buffer.from(formatKit(kit)));
      await file.commit();
    } finally {
      await file.discard();
    }
  }
  context.tell(
    `The old recovery kit is in ${path}. Keep it secret, and outside the swarm: without it, the existing backups cannot be read\n`,
  );
}

function unfinished({ name, steps }: Offboarding): CliError {
  const left = steps.filter(({ state }) => state !== "done").length;
  return new CliError("failed", {
    what: `the removal of ${name} is unfinished`,
    why: `${left} of its ${steps.length} steps ${left === 1 ? "is" : "are"} not done`,
    remedy: `do the steps that wait for you, then run '${formatOffboardCommand(name)}' again`,
  });
}
