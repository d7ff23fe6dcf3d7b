import { nameSome } from "@swarmkit/spec/parse";
import { CliError } from "../../base/errors.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";

export const backupRm: AnyCommand = defineCommand<{ readonly force: boolean }>({
  summary: "Remove backups from the repository permanently",
  argument: { name: "id", isVariadic: true },
  flags: { force: { kind: "switch", short: "f", summary: "do not ask for confirmation" } },
  async run({ client, confirm, write }, { names, flags }) {
    if (!flags.force && !(await confirm?.(`Remove ${nameSome(names)} permanently?`)))
      throw new CliError("failed", {
        what: "nothing was removed",
        why: "a removed backup cannot be restored",
        remedy: "confirm with --force",
      });
    await client.call("RemoveBackups", { backupIds: names });
    for (const id of names) write(`${id}\n`);
  },
});
