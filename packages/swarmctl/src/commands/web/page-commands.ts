// The actions for which the page runs a command as it is, so that it has no rules of its own.
import { swarmKey } from "@swarmkit/spec/backups";
import { describeBackupTime } from "@swarmkit/spec/problems";
import { formatImageUses } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { toCliError } from "../../client/report-error.ts";
import { shortenId } from "../../format/table.ts";
import { hasUserRole } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, flagName } from "../../operations/command/define-command.ts";
import { toMessage } from "../../operations/history/messages.ts";
import { listRelativeMounts } from "../../stack/home/relative-mounts.ts";
import { formatPlan } from "../../stack/plan/format-plan.ts";
import { unfoldStack } from "../../stack/plan/pod-parts.ts";
import { withPreparedStack } from "../../stack/prepare.ts";
import { listVersions } from "../../stack/present.ts";
import { openProject } from "../../stack/stored/open-project.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { CommandAction, Failure } from "../../view-model/session.ts";
import { backupRestore, reviewRestore } from "../backup/restore.ts";
import { backupRun } from "../backup/run.ts";
import { backupVerify } from "../backup/verify.ts";
import { secretUpdate } from "../secret/update.ts";
import { listPlannedSpecs, listRemoved, showPlan, stackDeploy } from "../stack/deploy.ts";
import { userRevoke } from "../user/revoke.ts";
import { confine, directory, needsDirectory } from "./confined-context.ts";

type Action<Kind> = CommandAction & { readonly kind: Kind };

interface Invocation {
  readonly command: AnyCommand;
  readonly name: string;
  readonly subject: string;
  /** A flag that is empty or false is omitted. */
  readonly flags?: Readonly<Record<string, string | boolean>>;
  readonly files?: Readonly<Record<string, string>>;
}

const composeFile = "compose.yaml";
/** A short file can use one large variable many times, and all users share the server's memory. */
const dataLengthMax = 8 * 2 ** 20;

export async function prepareCommand(
  context: CommandContext,
  action: CommandAction,
): Promise<Change> {
  switch (action.kind) {
    case "deploy":
      return await deploy(context, action);
    case "rotate-secret": {
      const { data, name: subject } = action;
      const call = { command: secretUpdate, name: "secret update", subject, files: { "-": data } };
      return {
        title: `Rotate secret ${subject}`,
        message: `Rotated secret ${subject}`,
        ...toSteps(context, call, "Each service that switches replaces its tasks"),
        ...(await dryRun(context, call)),
      };
    }
    case "back-up":
      return {
        title: `Back up ${describeSource(action.name)}`,
        message: `Backed up ${describeSource(action.name)}`,
        ...toSteps(
          context,
          { command: backupRun, name: "backup run", subject: action.name },
          "Saves a backup now, with the same method as a scheduled one",
        ),
      };
    case "verify": {
      const { backupId: id, name: subject } = action;
      return {
        title: `Verify the backup of ${describeSource(subject)}`,
        message: `Verified the backup of ${describeSource(subject)}`,
        ...toSteps(
          context,
          { command: backupVerify, name: "backup verify", subject, flags: { id } },
          "Restores the backup as a test, and discards the result. The live data is unchanged",
        ),
      };
    }
    case "restore":
      return await restore(context, action);
    case "revoke":
      return revoke(context, action);
  }
}

async function deploy(
  context: CommandContext,
  { file, message, prunes: prune, stack, variables }: Action<"deploy">,
): Promise<Change> {
  const files = { [composeFile]: file, ".env": variables };
  // Without --strict, an unset PWD would turn ${PWD}/data into the host's /data.
  const flags = { file: composeFile, strict: true, prune, message: toMessage(message) };
  const call = { command: stackDeploy, name: "stack deploy", subject: stack, flags, files };
  if (await hasUserRole(context, "viewer"))
    throw new CliError("auth", {
      what: `cannot deploy stack ${stack}`,
      why: "the viewer role may not change anything",
      remedy: "ask an administrator",
    });
  await capture(context, files, (own) => checkSelfContained(own, stack), false);
  let judged: Pick<Change, "isDestructive" | "resolved"> = {};
  const review = async (own: CommandContext): Promise<void> => {
    const dry = { file: [composeFile], strict: true, prune, dryRun: true };
    await withPreparedStack(own, { flags: dry, name: stack }, async (prepared) => {
      const { input, plan } = prepared;
      const { losses, reverts } = await showPlan(own, dry, prepared);
      judged = {
        isDestructive: losses.length + reverts.length + listRemoved(plan).length > 0,
        // The plan's text has no digest for the image of a new service.
        resolved:
          formatPlan(plan) +
          formatImageUses(listPlannedSpecs(prepared)) +
          listVersions(input.initial, stack),
      };
    });
  };
  const fields = await capture(context, files, review, true);
  return {
    title: `Deploy stack ${stack}`,
    message: `Deployed stack ${stack}`,
    fields,
    ...judged,
    ...toSteps(context, call, "Applies this plan, and waits for the services"),
  };
}

/** The command would resolve a relative bind mount without reading it, and so give the service an empty directory. */
async function checkSelfContained(context: CommandContext, name: string): Promise<void> {
  const { files } = await openProject(context, { file: [composeFile], strict: true }, name);
  const stack = files.compose.toStack(files.loaded, new files.compose.Problems());
  const [mount] = listRelativeMounts(context, files, stack);
  if (mount) throw needsDirectory(`the mount of ${mount.written} in services.${mount.part.key}`);
  const built = unfoldStack(stack).services.find(({ build }) => build !== undefined);
  if (built) throw needsDirectory(`services.${built.key}.build`);
  const dataLength = [...stack.secrets, ...stack.configs].reduce(
    (sum, { source }) => sum + (source.kind === "text" ? source.text.length : 0),
    0,
  );
  if (dataLength > dataLengthMax)
    throw new CliError("failed", {
      what: `cannot deploy stack ${name}`,
      why: `its secrets and configs exceed ${dataLengthMax / 2 ** 20} MiB, the limit for the page`,
      remedy: "run 'swarmctl stack deploy'",
    });
}

async function restore(
  context: CommandContext,
  { backupId: id, name: subject }: Action<"restore">,
): Promise<Change> {
  const backup = await reviewRestore(context, subject, id);
  const time = describeBackupTime(backup.timeMs, context.nowMs);
  return {
    title: `Restore ${subject}`,
    message: `Restored ${subject}`,
    isDestructive: true,
    ...toSteps(
      context,
      { command: backupRestore, name: "backup restore", subject, flags: { id } },
      `Stops ${subject}, or recreates it if it was removed, and replaces its data with the backup ${time}. The present data stays as an old copy`,
    ),
  };
}

function revoke(context: CommandContext, action: Action<"revoke">): Change {
  const { includesIssued: issued, keyId: key, name: subject } = action;
  const what = key === "" ? `user ${subject}` : `key ${shortenId(key)} of ${subject}`;
  return {
    title: `Revoke ${what}`,
    message: `Revoked ${what}`,
    isDestructive: true,
    ...toSteps(
      context,
      { command: userRevoke, name: "user revoke", subject, flags: { key, issued } },
      `Closes the connections of ${key === "" ? "all of the user's keys" : "this key"} at once. Running services stay as they are`,
    ),
  };
}

function describeSource(name: string): string {
  return name === swarmKey ? "the swarm's state" : name;
}

function toSteps(
  context: CommandContext,
  call: Invocation,
  summary: string,
): Pick<Change, "apply" | "plan" | "words"> {
  const flags = Object.entries(call.flags ?? {}).flatMap(([key, value]) =>
    value === true ? flagName(key) : value ? [flagName(key), value] : [],
  );
  return {
    words: [...call.name.split(" "), ...flags, call.subject],
    plan: async () => summary,
    apply: (onOutput) =>
      run(confine(context, call.files ?? {}, { tell: onOutput, write: onOutput }), call),
  };
}

/** Only the changes of objects identify the plan. The placement of tasks varies with the swarm's state. */
async function dryRun(
  context: CommandContext,
  call: Invocation,
): Promise<{ readonly fields: readonly string[]; readonly resolved: string }> {
  const dry = { ...call, flags: { ...call.flags, dryRun: true } };
  const fields = await capture(context, call.files ?? {}, (own) => run(own, dry), true);
  return { fields, resolved: fields.filter((line) => /^[-+~] /.test(line)).join() };
}

/** Returns the lines of standard output. A failure carries the diagnostics, which can name further errors. */
async function capture(
  context: CommandContext,
  files: Readonly<Record<string, string>>,
  work: (context: CommandContext) => Promise<void>,
  passesNotes: boolean,
): Promise<readonly string[]> {
  const [written, told]: [string[], string[]] = [[], []];
  const outputs = { write: (it: string) => written.push(it), tell: (it: string) => told.push(it) };
  await work(confine(context, files, outputs)).catch((error: unknown) => {
    const { kind, parts } = toCliError(error, "the plan");
    const failure: Failure = {
      ...parts,
      what: parts.what.replaceAll(`${directory}/`, ""),
      output: told.join(""),
    };
    throw new CliError(kind, failure);
  });
  // The user has not seen the names of these files.
  const notes = told.filter((text) => !text.startsWith(`Using ${composeFile}`));
  if (passesNotes) for (const text of notes) context.tell(text);
  return written.join("").split("\n").filter(Boolean);
}

function run(context: CommandContext, { command, flags = {}, subject }: Invocation): Promise<void> {
  const values = Object.entries(flags)
    .filter(([, value]) => value)
    .map(([key, value]) => [key, command.flags[key]?.kind === "list" ? [value] : value]);
  return command.run(context, {
    names: [subject],
    more: command.argument ? [] : [subject],
    flags: Object.fromEntries(values),
  });
}
