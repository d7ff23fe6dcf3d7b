// What a node does for each volume request. docs/inside/stateful.md explains how they fit together.

import { readRequestName } from "@swarmkit/spec/directories";
import { isSuperseded } from "@swarmkit/spec/local-data";
import { blankMarker } from "@swarmkit/spec/records";
import { wireTexts } from "@swarmkit/spec/text";
import { findPressures, toSupplies } from "../../../core/agent/pressure.ts";
import { handOver } from "../../../core/local-data/markers.ts";
import {
  type StreamOperation,
  toCheckpoint,
  type VolumeOperation,
  type VolumeResult,
} from "../../../core/local-data/volume-request.ts";
import type { TreeFailure } from "../../../core/model/backup-trees.ts";
import { activate } from "./activation.ts";
import type { Bytes, Disk } from "./disk.ts";
import {
  findMountPoint,
  identifyDirectory,
  inspectPath,
  inspectSubpath,
  isBareTree,
  isLocalPath,
  locateExport,
  locateSubpath,
  reportDeadMount,
} from "./host-paths.ts";
import type { LocalVolumes, VolumeRequest } from "./local-volumes.ts";
import { hasFiles, markerPath } from "./marker-file.ts";
import { VolumeError } from "./volume-error.ts";
import { probe } from "./volume-link.ts";
import { snapshot } from "./volume-snapshot.ts";
import { saveTree } from "./volume-trees.ts";

/** A stream can still fail after it has begun. */
type Handlers = {
  readonly [Name in VolumeOperation]: (
    request: VolumeRequest<Name>,
  ) => Promise<Name extends StreamOperation ? Bytes : VolumeResult<Name>>;
};

const abilities = { verifiesContents: true, hasLinks: true } as const;

export const handlers: Handlers = {
  // Markers.

  /** Brings the index up to date, and tells what it does not record. */
  async inspect({ volumes, name, query, signal }) {
    const { disk } = volumes;
    const path = readRequestName(name);
    if (query.digest) {
      const digests = await disk.digestCopy(await volumes.locateData(name, signal), query, signal);
      return { hasFiles: true, isModified: false, digests };
    }
    if (query.except?.length) {
      const { directory, file } = await volumes.locateData(name, signal);
      const otherFiles = file ? [] : await disk.listFiles(directory, query.except, signal);
      return { hasFiles: otherFiles.length > 0, isModified: false, otherFiles };
    }
    if (path !== undefined) {
      const staleTaskIds = query.tasks ? await volumes.listStaleTasks(path, signal) : [];
      const isLocal = await isLocalPath(disk, path).catch(reportDeadMount);
      const idShift = await volumes.idShift();
      if (isLocal) volumes.reports.foundLocal?.(path);
      const size = query.size && {
        bytes: await disk.measureUsage(await volumes.locateData(name, signal), signal),
      };
      const real = await disk.realpath(path).catch(() => path);
      const inner = query.tasks && { innerMounts: disk.listInnerMounts(real) };
      const found = await inspectPath(disk, path);
      const identity = found.pathType === "missing" ? "" : await identifyDirectory(disk, path);
      const contents = {
        isBare:
          found.pathType === "directory" &&
          (await isBareTree(disk, path, query.ignore).catch(() => false)),
        freeBytes: found.pathType === "directory" ? await findRoom(disk, path) : undefined,
        isReadOnly: await disk.isReadOnly(path),
        mountPoint: findMountPoint(disk, real),
        exportPath: isLocal ? undefined : await locateExport(disk, path),
      };
      return { ...found, ...size, ...inner, ...contents, identity, idShift, isLocal, staleTaskIds };
    }
    await volumes.reports.report();
    const { marker, directory } = await volumes.markers.find(name, signal);
    // A container that the swarm does not manage can write to an outdated copy.
    const markerInfo = isSuperseded(marker) && (await disk.stat(markerPath(directory)));
    const isModified =
      markerInfo &&
      marker.state === "outdated" &&
      (await disk.isChangedSince(directory, markerInfo.mtimeMs, signal));
    const since = markerInfo && { supersededAt: Math.floor(markerInfo.mtimeMs) };
    const size = query.size && { bytes: await disk.measureUsage({ directory }, signal) };
    const files = query.subpath
      ? await inspectSubpath(disk, directory, query.subpath)
      : { hasFiles: await hasFiles(disk, directory) };
    const inspection = { ...files, isModified, ...since, ...size };
    if (query.outer === undefined) return inspection;
    const nestedPaths = await volumes.listNestedPaths(query.outer, signal);
    return { ...inspection, nestedPaths, idShift: await volumes.idShift() };
  },

  /** Brings the index and the directory records up to date, with the volumes of the tasks in `keeps`. */
  async report({ volumes, query, signal }) {
    if (query.keeps) await volumes.reports.examine?.(query.keeps, signal);
    await volumes.reports.report();
  },

  /** Tells whether a replica that must stay with its data could publish the ports. */
  listeners: async ({ volumes, query }) => ({
    listeners: await volumes.disk.findListeners(query.ports),
  }),

  freeze: async ({ volumes, name, query }) => volumes.markers.freeze(name, query.move),

  /** The moment at which a move takes effect. */
  async handover({ volumes, name, query, signal }) {
    const { move: moveId, successor, basedOn } = query;
    await volumes.markers.change(name, signal, async (marker) => {
      await volumes.checkUnused(name, "write", signal);
      const outdated = handOver(marker, { ...query.marker, basedOn }, { moveId, successor });
      if (volumes.markers.thaw(name, moveId) && outdated !== undefined) return outdated;
      throw new VolumeError(409, `volume ${name} has been used since it was copied`);
    });
    volumes.reports.changed();
  },

  /** Puts a volume in the index before any task has used it, even if it is anonymous or still empty. */
  async track({ volumes, name, signal }) {
    await volumes.markers.change(name, signal, (marker) =>
      marker.generation === 0 ? { ...marker, generation: 1, state: "current" } : marker,
    );
    await volumes.reports.report();
  },

  // A leader that keeps no index sends no marker.
  activate: ({ query: { marker = blankMarker, ...query }, ...request }) =>
    activate({ ...request, query: { ...query, marker } }),

  // Archives and backups.

  snapshot,
  save: saveTree,

  async export({ volumes, name, ...call }) {
    const { subpath } = call.query;
    const place = subpath
      ? await locateSubpath(volumes.disk, await volumes.locate(name, call.signal), subpath)
      : await volumes.locateData(name, call.signal);
    return volumes.disk.pack(place, call);
  },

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
    // Fails without rsync, which the swap of a path would miss only after the service has stopped.
    if (readRequestName(name) !== undefined) await volumes.disk.measure(directory, signal);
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

  // Moves.

  async measure({ volumes, name, signal }) {
    const directory = await volumes.locate(name, signal);
    await volumes.checkMovable(name, signal);
    const size = await volumes.disk.measure(directory, signal);
    return { ...size, idShift: await volumes.idShift(), ...abilities };
  },

  async stage({ volumes, name, signal }) {
    await volumes.checkUnused(name, "any", signal);
    const { staging, directory } = await volumes.stage(name, "move", signal);
    const { bavail, bsize } = await volumes.disk.statfs(directory);
    return { staging, freeBytes: bavail * bsize, idShift: await volumes.idShift(), ...abilities };
  },

  unstage: ({ volumes, name, signal }) => volumes.unstage(name, signal),

  probe,

  async send({ volumes, name, ...call }) {
    if (call.query.final) await volumes.checkUnused(name, "write", call.signal);
    return volumes.disk.send(await volumes.locate(name, call.signal), call);
  },

  async receive({ volumes, name, ...call }) {
    const directory = await volumes.locateStaging(name, call.signal);
    return volumes.disk.receive(directory, call, (bytes) => {
      if (bytes > 0) volumes.received.set(name, bytes);
      else volumes.received.delete(name);
    });
  },

  progress: async ({ volumes, name }) => ({ bytes: volumes.received.get(name) ?? 0 }),

  async hash({ volumes, name, ...call }) {
    await volumes.disk.hash(await volumes.locate(name, call.signal), call);
    // This is the last request before the task is stopped, and a container may have started during the copy.
    if (call.query.original) await volumes.checkMovable(name, call.signal);
  },

  verify: async ({ volumes, name, ...call }) => ({
    digest: await volumes.disk.verify(await volumes.locate(name, call.signal), call),
  }),

  manifest: async ({ volumes, name, ...call }) =>
    volumes.disk.listManifest(await volumes.locate(name, call.signal), call),

  repair: async ({ volumes, name, ...call }) =>
    volumes.disk.repair(await volumes.locateStaging(name, call.signal), call),

  // The next four serve moves in which the leader or the other node cannot verify contents. Restores use two of them too.

  /** Every later write updates its file's ctime. One to a mapped page does that only if the page is clean. */
  async checkpoint({ volumes, name, signal }) {
    const directory = await volumes.locate(name, signal);
    const seconds = toCheckpoint(volumes.disk.now());
    await volumes.disk.sync(directory, signal);
    return { seconds };
  },

  changes: async ({ volumes, name, ...call }) =>
    volumes.disk.listChanges(await volumes.locate(name, call.signal), call),

  invalidate: async ({ volumes, name, ...call }) =>
    volumes.disk.invalidate(await volumes.locateStaging(name, call.signal), call),

  digest: async ({ volumes, name, signal }) => ({
    digest: await volumes.disk.digest(await volumes.locate(name, signal), signal),
  }),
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

/** Returns undefined for a file system that reports no size. */
async function findRoom(disk: Disk, path: string): Promise<number | undefined> {
  const space = await disk.statfs(path).catch(() => undefined);
  return space?.blocks ? space.bavail * space.bsize : undefined;
}

async function checkRoom(volumes: LocalVolumes, bytes: number, remedy: string): Promise<void> {
  const root = await volumes.locateRoot();
  const { disk, inodes } = toSupplies(await volumes.disk.statfs(root));
  const supplies = {
    disk: [{ ...disk, available: disk.available - bytes }],
    inodes: [inodes],
    memory: [],
  };
  // These are the limits at which pressure clears, so the copy stops well before it causes any.
  if (findPressures(supplies, ["disk", "inodes"]).length === 0) return;
  const why = `the disk has too little room for a second copy of the data (${Math.floor(disk.available / 2 ** 20)} MiB free)`;
  throw new VolumeError(507, `${why}; ${remedy}`);
}
