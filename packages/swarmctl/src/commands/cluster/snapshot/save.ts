import { createHash } from "node:crypto";
import type { SnapshotEnd, SnapshotInfo } from "@swarmkit/proto/types";
import { CliError } from "../../../base/errors.ts";
import { type ReportFlags, reportFlags, writeReport } from "../../../cli/print/inspect-output.ts";
import { formatBackup } from "../../../format/local-data/backup.ts";
import type { NewFile } from "../../../local/new-file.ts";
import type { CommandContext } from "../../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../../operations/command/define-command.ts";

interface SaveFlags extends ReportFlags {
  readonly force: boolean;
}

interface Saved {
  readonly info: SnapshotInfo;
  readonly bytes: number;
}

export const clusterSnapshotSave: AnyCommand = defineCommand<SaveFlags>({
  summary: "Save a backup of the swarm's current state to a file",
  argument: { name: "file" },
  flags: {
    ...reportFlags,
    force: { kind: "switch", short: "f", summary: "overwrite the file if it exists" },
  },
  async run(context, { names: [path], flags }) {
    const file = await context.createFile(path, { replaces: flags.force === true });
    let saved: Saved;
    try {
      saved = await receive(context, file);
      await file.commit();
    } finally {
      await file.discard();
    }
    const { info, bytes } = saved;
    const backup = { path, bytes, ...info };
    await writeReport(context, flags, backup, () => formatBackup(backup));
  },
});

/** Writes the manager's stream to the file and verifies its length and checksum. */
async function receive({ client }: CommandContext, file: NewFile): Promise<Saved> {
  const hash = createHash("sha256");
  let bytes = 0;
  let info: SnapshotInfo | undefined;
  let end: SnapshotEnd | undefined;
  for await (const chunk of client.saveSnapshot()) {
    if (end !== undefined) throw broken("data arrived after the end marker");
    info ??= chunk.info;
    end = chunk.end;
    if (chunk.data === undefined) continue;
    hash.update(chunk.data);
    bytes += chunk.data.length;
    await file.write(chunk.data);
  }
  if (info === undefined || end === undefined) throw broken("it is truncated");
  if (end.bytes !== bytes) throw broken(`received ${bytes} of ${end.bytes} bytes`);
  if (Buffer.compare(hash.digest(), end.sha256) !== 0) throw broken("its checksum does not match");
  return { info, bytes };
}

function broken(why: string): CliError {
  return new CliError("failed", {
    what: "the backup was corrupted in transit",
    why,
    remedy: "nothing was written; try again",
  });
}
