// The volume requests that concern a copy's marker.
import { readRequestName } from "@swarmkit/spec/directories";
import { handOver } from "../../../core/local-data/markers.ts";
import { inspectPath, isLocalPath } from "./host-paths.ts";
import { hasFiles, markerPath } from "./marker-file.ts";
import { VolumeError } from "./volume-error.ts";
import type { Handlers } from "./volume-request.ts";

export const markerHandlers: Handlers<"inspect" | "freeze" | "handover" | "track"> = {
  /** Brings the index up to date, and tells what it does not record. */
  async inspect({ volumes, name, query, signal }) {
    const { disk } = volumes;
    const path = readRequestName(name);
    if (path !== undefined) {
      const staleTaskIds = query.tasks ? await volumes.listStaleTasks(path, signal) : [];
      const [idShift, isLocal] = [await volumes.idShift(), await isLocalPath(disk, path)];
      return { ...(await inspectPath(disk, path)), idShift, isLocal, staleTaskIds };
    }
    await volumes.reports.report();
    let directory = "";
    const marker = await volumes.markers.change(name, signal, (old, found) => {
      directory = found;
      return old;
    });
    // A container that the swarm does not manage can write to an outdated copy.
    const markerInfo = marker.state === "outdated" && (await disk.stat(markerPath(directory)));
    const isModified =
      markerInfo && (await disk.isChangedSince(directory, markerInfo.mtimeMs, signal));
    const inspection = { hasFiles: await hasFiles(disk, directory), isModified };
    if (query.outer === undefined) return inspection;
    const nestedPaths = await volumes.listNestedPaths(query.outer, signal);
    return { ...inspection, nestedPaths, idShift: await volumes.idShift() };
  },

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
};
