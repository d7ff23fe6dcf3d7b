// A copy's marker is a file beside the volume's data directory. Containers cannot see it, it does not depend on the
// state directory, and the engine deletes it with the volume.
import { createHash } from "node:crypto";
import { dirname, join } from "node:path";
import { blankMarker, type CopyMarker, copyStates, toMarker } from "@swarmkit/spec/records";
import { witnessPrefix } from "../../../core/local-data/volume-request.ts";
import { parseObject } from "../../base/json-fields.ts";
import type { Disk } from "./disk.ts";

const formatVersion = 1;

const steps = ["begun", "kept", "done"] as const;
/** How far the activation of a staging volume has come. The name of an empty file beside its data records that. */
type Step = (typeof steps)[number];

/** `directory` is the volume's data directory. */
export function markerPath(directory: string): string {
  return join(dirname(directory), "swarmkit-copy.json");
}

export function stepPath(directory: string, step: Step): string {
  return join(dirname(directory), `swarmkit-activation-${step}`);
}

export async function readStep(disk: Disk, directory: string): Promise<Step | undefined> {
  for (const step of steps) if (await disk.readFileIfAny(stepPath(directory, step))) return step;
  return undefined;
}

/** A volume without a valid marker gets an identity that stays the same for as long as it exists. */
export async function readMarker(disk: Disk, directory: string): Promise<CopyMarker> {
  const bytes = await disk.readFileIfAny(markerPath(directory));
  const marker = toMarker(parseObject(Buffer.from(bytes ?? [])) ?? blankMarker);
  if (marker.dataId !== "" && copyStates.includes(marker.state)) return marker;
  const { ino, birthtimeMs } = await disk.stat(dirname(directory));
  const hash = createHash("sha256").update(`${disk.hostname()} ${ino} ${birthtimeMs}`);
  const state = (await hasFiles(disk, directory)) ? "current" : "blank";
  return { ...blankMarker, dataId: hash.digest("hex").slice(0, 25), state };
}

export function writeMarker(disk: Disk, directory: string, marker: CopyMarker): Promise<void> {
  const text = `${JSON.stringify({ version: formatVersion, ...toMarker(marker) })}\n`;
  return disk.writeFile(markerPath(directory), text);
}

export async function hasFiles(disk: Disk, directory: string): Promise<boolean> {
  const entries = await disk.opendir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
  });
  if (entries === undefined) return false;
  // The witness file of an interrupted job must not make an empty mount point pass for data.
  for await (const { name } of entries) if (!name.startsWith(witnessPrefix)) return true;
  return false;
}
