// The requests that copy a volume to another node; docs/inside/stateful.md explains how they fit together. `checkpoint`,
// `changes`, `invalidate` and `digest` serve moves in which the leader or the other node cannot verify contents. Restores
// use the first two as well.
import { toCheckpoint } from "../../../core/local-data/volume-request.ts";
import type { Handlers } from "./volume-request.ts";

const abilities = { verifiesContents: true, hasLinks: true } as const;

export const moveHandlers: Handlers<
  | "measure"
  | "stage"
  | "unstage"
  | "send"
  | "receive"
  | "progress"
  | "hash"
  | "verify"
  | "manifest"
  | "repair"
  | "checkpoint"
  | "changes"
  | "invalidate"
  | "digest"
> = {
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
