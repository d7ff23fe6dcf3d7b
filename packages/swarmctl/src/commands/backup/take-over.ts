import { swarmKey } from "@swarmkit/spec/backups";
import { CliError } from "../../base/errors.ts";
import { awaitBackup } from "../../operations/backups/await-jobs.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";

const consequence =
  "every other copy of this swarm stops backing up, and a recovery uses this one's data";

export const backupTakeOver: AnyCommand = defineCommand<{ readonly force: boolean }>({
  summary: "Take the repository back from a swarm that was recovered from this one",
  flags: { force: { kind: "switch", short: "f", summary: "do not ask for confirmation" } },
  async run(context, { flags }) {
    if (!flags.force && !(await context.confirm?.(`After a take-over, ${consequence}. Continue?`)))
      throw new CliError("failed", {
        what: "the repository was not taken over",
        why: `afterward, ${consequence}`,
        remedy: "if this swarm is the one in production, confirm with --force",
      });
    const { ticket } = await context.client.call("TakeOverRepository", {});
    await awaitBackup(context, swarmKey, ticket);
  },
});
