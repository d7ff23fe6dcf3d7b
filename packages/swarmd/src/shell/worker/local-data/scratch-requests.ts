// The volume requests that keep the verification of a backup from harming this node.
import { statfs } from "node:fs/promises";
import { findPressures } from "../../../core/agent/pressure.ts";
import { runConfined } from "./confined.ts";
import type { LocalVolumes } from "./local-volumes.ts";
import { VolumeError } from "./volume-error.ts";
import { jsonReply, type VolumeReply, type VolumeRequest } from "./volume-request.ts";

/** Keeps the scratch volumes whose names begin with this one. Fails unless the disk has room for `bytes` more. */
export async function renewScratch({ volumes, name, query }: VolumeRequest): Promise<VolumeReply> {
  volumes.scratchLease = { name };
  await checkRoom(volumes, Number(query.get("bytes")), "free some, or set --backup-verify never");
  return jsonReply({});
}

export async function checkRoom(
  volumes: LocalVolumes,
  bytes: number,
  remedy: string,
): Promise<void> {
  const { bavail, blocks, bsize, ffree, files } = await statfs(await volumes.locateRoot());
  const supplies = {
    disk: [{ available: bavail * bsize - bytes, total: blocks * bsize }],
    inodes: [{ available: ffree, total: files }],
    memory: [],
  };
  // These are the limits at which pressure clears, so the copy stops well before it causes any.
  if (findPressures(supplies, ["disk", "inodes"]).length === 0) return;
  const why = `the disk has too little room for a second copy of the data (${Math.floor((bavail * bsize) / 2 ** 20)} MiB free)`;
  throw new VolumeError(507, `${why}; ${remedy}`);
}

/** Fails if a container could reach another process through the path, even with a read-only mount. */
export async function checkInert({ volumes, name, signal }: VolumeRequest): Promise<VolumeReply> {
  const { directory, file = "" } = await volumes.locateData(name, signal);
  const script = 'exec find "./$1" ! -type f ! -type d ! -type l -print -quit';
  const found = await runConfined({ directory, access: "ro", script, words: [file], signal });
  if (found !== "") throw new VolumeError(409, "the path has a socket, a pipe or a device");
  return jsonReply({});
}
