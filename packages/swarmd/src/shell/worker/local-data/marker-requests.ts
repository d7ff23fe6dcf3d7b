// The volume requests that concern a copy's marker.
import { stat } from "node:fs/promises";
import { readRequestName } from "@swarmkit/spec/directories";
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import { toMarker } from "@swarmkit/spec/records";
import { handOver } from "../../../core/local-data/markers.ts";
import { runConfined } from "./confined.ts";
import { inspectPath } from "./host-paths.ts";
import { hasFiles, markerPath } from "./marker-file.ts";
import { VolumeError } from "./volume-error.ts";
import { jsonReply, type VolumeReply, type VolumeRequest } from "./volume-request.ts";

/** Brings the index up to date, and tells what it does not record. */
export async function inspect({
  volumes,
  name,
  query,
  signal,
}: VolumeRequest): Promise<VolumeReply> {
  const hostPath = readRequestName(name);
  if (hostPath !== undefined) {
    const staleTaskIds = query.has("tasks") ? await volumes.listStaleTasks(hostPath, signal) : [];
    const idShift = await volumes.idShift();
    return jsonReply({ ...(await inspectPath(hostPath)), idShift, staleTaskIds });
  }
  await volumes.reports.report();
  let directory = "";
  const marker = await volumes.markers.change(name, signal, (old, path) => {
    directory = path;
    return old;
  });
  const isModified = marker.state === "outdated" && (await isChangedSinceMarker(directory, signal));
  const inspection: VolumeInspection = { hasFiles: await hasFiles(directory), isModified };
  const outer = query.get("outer");
  if (outer === null) return jsonReply(inspection);
  const nestedPaths = await volumes.listNestedPaths(outer, signal);
  return jsonReply({ ...inspection, nestedPaths, idShift: await volumes.idShift() });
}

export async function freeze({ volumes, name, query }: VolumeRequest): Promise<VolumeReply> {
  volumes.markers.freeze(name, query.get("move") ?? "");
  return jsonReply({});
}

/** The moment at which a move takes effect. */
export async function handover(request: VolumeRequest): Promise<VolumeReply> {
  const { volumes, name, query, signal } = request;
  const move = { moveId: query.get("move") ?? "", successor: query.get("successor") ?? "" };
  const basedOn = query.get("basedOn") ?? undefined;
  const moved = { ...toMarker(JSON.parse(query.get("marker") ?? "{}")), basedOn };
  await volumes.markers.change(name, signal, async (marker) => {
    await volumes.checkUnused(name, "write", signal);
    const outdated = handOver(marker, moved, move);
    if (volumes.markers.thaw(name, move.moveId) && outdated !== undefined) return outdated;
    throw new VolumeError(409, `volume ${name} has been used since it was copied`);
  });
  volumes.reports.changed();
  return jsonReply({});
}

/** A container that the swarm does not manage can write to an outdated copy. */
async function isChangedSinceMarker(directory: string, signal: AbortSignal): Promise<boolean> {
  const { mtimeMs } = await stat(markerPath(directory));
  const script = 'exec find . -mindepth 1 -newerct "@$1" -print -quit';
  const words = [(Math.ceil(mtimeMs) / 1000).toFixed(3)];
  return (await runConfined({ directory, access: "ro", script, words, signal })) !== "";
}

/** Puts a volume in the index before any task has used it, even if it is anonymous or still empty. */
export async function track({ volumes, name, signal }: VolumeRequest): Promise<VolumeReply> {
  await volumes.markers.change(name, signal, (marker) =>
    marker.generation === 0 ? { ...marker, generation: 1, state: "current" } : marker,
  );
  await volumes.reports.report();
  return jsonReply({});
}
