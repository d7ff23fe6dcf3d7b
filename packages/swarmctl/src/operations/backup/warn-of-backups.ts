import { findRecord } from "@swarmkit/proto/records";
import type { ServiceSpec } from "@swarmkit/proto/types";
import {
  backupPolicy,
  currentKey,
  lacksRestoreCommand,
  repositoryRecords,
} from "@swarmkit/spec/backups";
import { isPolicySet, showPolicy } from "@swarmkit/spec/policies";
import type { CommandContext } from "../../cli/command/context.ts";
import { nameSome } from "../../format/names.ts";

/** Warns about backup settings that will not work, unless the services had them `before`, and about lost schedules. */
export async function warnOfBackups(
  { client, tell }: CommandContext,
  specs: readonly ServiceSpec[],
  before: readonly ServiceSpec[],
): Promise<void> {
  const nameNew = (applies: (spec: ServiceSpec) => boolean): string => {
    const known = before.filter(applies).map(({ annotations }) => annotations.name);
    const names = specs.filter(applies).map(({ annotations }) => annotations.name);
    return nameSome(names.filter((name) => !known.includes(name)));
  };
  const scheduled = nameNew((spec) => isPolicySet(backupPolicy, spec));
  if (scheduled !== "" && (await findRecord(client, repositoryRecords, currentKey)) === undefined)
    tell(
      `Warning: ${scheduled} will not be backed up: backups are not enabled; run 'swarmctl backup enable LOCATION'\n`,
    );
  const dropped = before
    .filter((spec) => isPolicySet(backupPolicy, spec))
    .map(({ annotations }) => annotations.name)
    .filter((name) =>
      specs.some((it) => it.annotations.name === name && showPolicy(backupPolicy, it) === ""),
    );
  if (dropped.length > 0)
    tell(
      `Warning: ${nameSome(dropped)} will no longer be backed up: this version has no label ${backupPolicy.label}; set the backup options again, in the Compose file if there is one\n`,
    );
  const unloadable = nameNew(lacksRestoreCommand);
  if (unloadable !== "")
    tell(
      `Warning: ${unloadable} cannot be restored automatically: no command loads the output of --backup-command; set --restore-command\n`,
    );
}
