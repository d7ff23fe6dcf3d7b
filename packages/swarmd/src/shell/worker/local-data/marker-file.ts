// A copy's marker is a file beside the volume's data directory. Containers cannot see it, it does not depend on the
// state directory, and the engine deletes it with the volume.
import { createHash } from "node:crypto";
import { open, opendir, stat } from "node:fs/promises";
import { hostname } from "node:os";
import { dirname, join } from "node:path";
import { blankMarker, type CopyMarker, copyStates, toMarker } from "@swarmkit/spec/records";
import { witnessPrefix } from "../../../core/local-data/volume-request.ts";
import { atomicWrite, readFileIfAny } from "../../base/atomic-file.ts";
import { SwarmdError } from "../../base/errors.ts";

const formatVersion = 1;

/** `directory` is the volume's data directory. */
export function markerPath(directory: string): string {
  return join(dirname(directory), "swarmkit-copy.json");
}

/** A volume without a valid marker gets an identity that stays the same for as long as it exists. */
export async function readMarker(directory: string): Promise<CopyMarker> {
  const marker = parse(await readFileIfAny(markerPath(directory)));
  if (marker !== undefined) return marker;
  const { ino, birthtimeMs } = await stat(dirname(directory));
  const hash = createHash("sha256").update(`${hostname()} ${ino} ${birthtimeMs}`);
  const state = (await hasFiles(directory)) ? "current" : "blank";
  return { ...blankMarker, dataId: hash.digest("hex").slice(0, 25), state };
}

export async function writeMarker(directory: string, marker: CopyMarker): Promise<void> {
  const path = markerPath(directory);
  const text = `${JSON.stringify({ version: formatVersion, ...toMarker(marker) })}\n`;
  try {
    await atomicWrite(path, text, 0o600);
  } catch (error) {
    if (!(error instanceof SwarmdError && error.code === "disk-full")) throw error;
    // A full disk is a reason to move a volume, and the old file's block has room.
    const file = await open(path, "r+").catch(() => Promise.reject(error));
    try {
      await file.write(text.padEnd((await file.stat()).size));
      await file.sync();
    } finally {
      await file.close();
    }
  }
}

export async function hasFiles(directory: string): Promise<boolean> {
  const entries = await opendir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
  });
  if (entries === undefined) return false;
  // The witness file of an interrupted job must not make an empty mount point pass for data.
  for await (const { name } of entries) if (!name.startsWith(witnessPrefix)) return true;
  return false;
}

function parse(bytes: Uint8Array | undefined): CopyMarker | undefined {
  if (bytes === undefined) return undefined;
  try {
    const marker = toMarker(JSON.parse(Buffer.from(bytes).toString()));
    return marker.dataId !== "" && copyStates.includes(marker.state) ? marker : undefined;
  } catch {
    return undefined;
  }
}
