import { listRecords } from "@swarmkit/proto/records";
import { exposesBackups, formatOffboardCommand, offboardingRecords } from "@swarmkit/spec/access";
import {
  backupMethodPolicy,
  backupPolicy,
  checkVariables,
  redactLocation,
  selectCredentials,
  swarmKey,
} from "@swarmkit/spec/backups";
import { usageError } from "../../base/errors.ts";
import { textFlag, toggle } from "../../cli/flags/flag-records.ts";
import { toPrintable } from "../../format/printable.ts";
import { awaitBackup, readBackupStatus } from "../../operations/backups/await-jobs.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { readPem } from "../../operations/gateway/read-pem.ts";
import { type KitFlags, kitFlags, saveKit } from "./kit.ts";

interface Flags extends KitFlags {
  readonly sshKey: string;
  readonly caCert: string;
  readonly appendOnly: boolean;
  readonly shareRepository: boolean;
  readonly exposeKeys: boolean;
}

export const backupEnable: AnyCommand = defineCommand<Flags>({
  summary: "Start backing up to a restic repository, and write a recovery kit",
  examples: [
    [
      "Back up to S3, using $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY",
      "swarmctl backup enable s3:https://s3.example.com/shop",
    ],
  ],
  argument: { name: "location" },
  flags: {
    ...kitFlags,
    appendOnly: {
      kind: "switch",
      summary: "never remove backups, for a repository that refuses deletions",
    },
    shareRepository: {
      kind: "switch",
      summary: "use a repository that has the backups of another swarm",
    },
    exposeKeys: toggle("use a repository that a removed administrator can read"),
    sshKey: textFlag("file", "private key for an sftp: location, without a passphrase"),
    caCert: textFlag("file", "CA certificate of a server that the managers do not trust"),
  },
  async run(context, { names: [location], flags }) {
    const { client } = context;
    const variables = {
      ...selectCredentials(location, context.environment),
      ...(flags.appendOnly !== undefined && { SWARM_APPEND_ONLY: String(flags.appendOnly) }),
      ...(flags.sshKey && { SWARM_SSH_KEY: await readFile(context, flags.sshKey) }),
      ...(flags.caCert && { SWARM_CA_CERT: await readFile(context, flags.caCert) }),
    };
    const what = `cannot use ${redactLocation(location)}`;
    const checked = checkVariables(variables);
    if (!checked.ok) throw usageError(what, checked.why, checked.remedy);
    if (flags.sshKey && !location.startsWith("sftp:"))
      throw usageError(what, "--ssh-key applies only to sftp: locations", "remove the flag");
    const request = {
      variables,
      sharesRepository: flags.shareRepository === true,
      exposesKeys: flags.exposeKeys === true,
    };
    await saveKit(context, flags, () => client.call("EnableBackups", request));
    const swarm = await readBackupStatus(context, swarmKey);
    const removals = (await listRecords(client, offboardingRecords))
      .map(({ record }) => record)
      .filter(({ isFinished }) => !isFinished);
    for (const { name } of removals.filter(exposesBackups))
      context.tell(
        `Warning: ${toPrintable(name)}, who has been removed, may know this repository's key or password, and can then read the swarm's current keys\n`,
      );
    // A removal checks the location and the password itself.
    if (swarm.savedAt > 0 && removals.length === 0)
      context.tell(
        "Note: earlier kits can decrypt new backups too, unless both the location and the password are new\n",
      );
    if (/^(local:)?\//.test(location))
      context.tell(
        "Warning: every manager must mount this directory from other storage, or the backups are lost with the leader's disk\n",
      );
    if ("AWS_SESSION_TOKEN" in variables)
      context.tell("Warning: backups and the kit stop working when AWS_SESSION_TOKEN expires\n");
    await awaitBackup(context, swarmKey, swarm.requested);
    const commands = removals.map(({ name }) => `'${formatOffboardCommand(name)}'`).join(" and ");
    if (commands !== "") return context.tell(`Next step: run ${toPrintable(commands)}\n`);
    context.tell(
      `Next step: set the labels ${backupPolicy.label} and ${backupMethodPolicy.label} in your Compose file, and deploy it.\n` +
        "For a service outside a stack: swarmctl service update SERVICE --backup @daily --backup-method pause\n",
    );
  },
});

/** ssh rejects a key with Windows line endings, or without the last line break. */
async function readFile(context: CommandContext, path: string): Promise<string> {
  const text = (await readPem(context, path)).replace(/\r\n?/g, "\n").trim();
  if (!text.includes("-----BEGIN "))
    throw usageError(
      `cannot use ${path}`,
      "it has no private key or certificate",
      "check the file's name",
    );
  return Buffer.from(`${text}\n`).toString("base64");
}
