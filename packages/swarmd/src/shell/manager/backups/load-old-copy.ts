// Copies an old copy into a staging volume, with requests that every node with backups serves. The old copy stays as it is.

import { toHostName } from "@swarmkit/spec/directories";
import type { StagedFill } from "../../../core/backups/restores/restore-types.ts";
import type { RevertPlan } from "../../../core/backups/restores/revert.ts";
import { type JobContext, volumesOn } from "./job-context.ts";

export async function loadOldCopy(
  context: JobContext,
  { fill, load, revert: { name: volume, subpath }, source }: RevertPlan,
): Promise<StagedFill> {
  const { signal } = context;
  const [from, to] = [volumesOn(context, toHostName(source)), volumesOn(context, load)];
  // Only with `outer` does a node tell the ID shift of a volume.
  const old = await from.ask({ volume, operation: "inspect", query: { outer: volume } }, signal);
  if (!old.hasFiles) throw new Error(`${volume} on ${from.hostname} has no files`);
  const present = await to.ask({ volume: fill.name, operation: "inspect" }, signal);
  const types = [old.pathType ?? "volume", present.pathType ?? "directory"];
  // A volume keeps a replaced file as well as a directory.
  if (types.includes("file") && types.includes("directory"))
    throw new Error(`only one of ${volume} and ${fill.name} is a single file`);
  const query = { strict: true, subpath: subpath || undefined };
  let bytes = 0;
  async function* read(): AsyncGenerator<Uint8Array> {
    for await (const chunk of from.stream({ volume, operation: "export", query }, signal)) {
      bytes += chunk.length;
      yield chunk;
    }
  }
  const reply = await to.ask(
    {
      volume: fill.name,
      operation: "restore",
      query: { archive: true, idShift: old.idShift },
      body: read(),
    },
    signal,
  );
  if ("error" in reply) throw new Error(reply.error);
  return { ...fill, staging: reply.staging, bytes, isUnfilled: false };
}
