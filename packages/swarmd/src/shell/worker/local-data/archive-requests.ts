// The requests that export and import volumes, and that load and verify backups.
import { readRequestName } from "@swarmkit/spec/directories";
import { wireTexts } from "@swarmkit/spec/text";
import { findPressures } from "../../../core/agent/pressure.ts";
import type { TreeFailure } from "../../../core/model/backup-trees.ts";
import { activate } from "./activation.ts";
import type { LocalVolumes } from "./local-volumes.ts";
import { VolumeError } from "./volume-error.ts";
import type { Handlers, VolumeRequest } from "./volume-request.ts";

export const archiveHandlers: Handlers<
  "export" | "import" | "restore" | "unused" | "witness" | "scratch" | "inert"
> = {
  export: async ({ volumes, name, ...call }) =>
    volumes.disk.pack(await volumes.locateData(name, call.signal), call),

  async import({ volumes, name, query, body, signal }) {
    await volumes.checkUnused(name, "any", signal);
    if ((await volumes.hasData(name, signal)) && !query.replace)
      throw new VolumeError(409, wireTexts.volumeNotEmpty.format(name));
    return await volumes.withStaging(name, async (staging) => {
      await volumes.disk.unpack(await volumes.locateStaging(staging, signal), body, signal);
      return await activate({ volumes, name, query: { staging }, signal });
    });
  },

  /** Creates a staging volume beside one that may be in use, and fills it if there is an `archive` or a `tree`. */
  async restore(request) {
    const { volumes, name, query, body, signal } = request;
    const [saved, own] = [query.idShift, await volumes.idShift()];
    // The task could not use its files, because an archive has the host's numeric owners.
    if (saved && saved !== own) {
      const why = `the backup comes from a node with another userns-remap setting: a container's root was ${saved} there, and is ${own} here`;
      throw new VolumeError(409, `${why}; restore it on a node with the same setting`);
    }
    // Fails for a volume that cannot be replaced.
    await volumes.hasData(name, signal);
    const source = readRequestName(name) ?? query.like;
    const path = source && (await volumes.resolvePath(source, signal));
    const { staging, directory } = await volumes.stage(name, "job", signal);
    if (query.tree !== undefined) return (await unpackTree(directory, request)) ?? { staging };
    if (query.archive) await volumes.disk.unpack(directory, body, signal);
    // The program that loads a dump needs the access that the user has given it to its directory.
    else if (path) await volumes.disk.copyOwner(path, directory);
    return { staging };
  },

  unused: ({ volumes, name, signal }) => volumes.checkUnused(name, "any", signal),

  async witness({ volumes, name, query: { token = "" }, signal }) {
    const { directory, file } = await volumes.locateData(name, signal);
    if (file !== undefined || !/^[\w-]*$/.test(token))
      throw new VolumeError(400, "a witness file needs a directory and an alphanumeric token");
    await volumes.disk.setWitness(directory, token, signal);
  },

  /** Keeps the scratch volumes whose names begin with this one. Fails unless the disk has room for `bytes` more. */
  async scratch({ volumes, name, query }) {
    volumes.scratchLease = { name };
    await checkRoom(volumes, query.bytes, "free some, or set --backup-verify never");
  },

  /** Fails if a container could reach another process through the path, even with a read-only mount. */
  async inert({ volumes, name, signal }) {
    if (await volumes.disk.hasSpecialFiles(await volumes.locateData(name, signal), signal))
      throw new VolumeError(409, "the path has a socket, a pipe or a device");
  },
};

/** A failure of restic is a result, because it can show damage, and otherwise another manager may succeed. */
async function unpackTree(
  directory: string,
  { volumes, query, signal, openRepository }: VolumeRequest<"restore">,
): Promise<TreeFailure | undefined> {
  const repository = openRepository?.(signal);
  if (repository === undefined) return { error: "its manager is not running", evidence: "" };
  if (query.room !== undefined) await checkRoom(volumes, query.room, "free some");
  const failure = await repository.restore(directory, query.tree ?? "");
  if (failure === undefined) await volumes.disk.sync(directory, signal);
  return failure;
}

async function checkRoom(volumes: LocalVolumes, bytes: number, remedy: string): Promise<void> {
  const root = await volumes.locateRoot();
  const { bavail, blocks, bsize, ffree, files } = await volumes.disk.statfs(root);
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
