// What the leader and a node agree on about the request that replaces data with a staging volume's.
import { type Labels, otherMarkers, readLabel } from "../labels.ts";
import { parseJson, selectLike } from "../records/json-fields.ts";
import { toVolumeName } from "./directories.ts";

/** On a node without this feature, a repeated `activate` request can destroy data. */
export const repeatableActivationFeature = "repeatable-activation";

/** Names the volume in which the activation of `staging` keeps the previous data of a volume or a path. */
export function toKeptName(nameOrPath: string, staging: string): string {
  return `${toVolumeName(nameOrPath)}.replaced-${staging.split("-").at(-1)}`;
}

/** Ends the name of a volume that keeps displaced data. */
export const replacedName: RegExp = /\.replaced-\w+$/;

/** Says what such a volume keeps. It is a label of the volume, so it lasts exactly as long as the data. */
export interface Displacement {
  /** A volume's name, a host path, or `SERVICE:PATH` for a container's own files. */
  readonly copyOf: string;
  /** docs/reference/data-protection.md lists the reasons. */
  readonly reason: string;
  /** Unix milliseconds. */
  readonly atMs: number;
  /** The ID of the restore or the revert, which may have displaced several volumes. */
  readonly operationId?: string | undefined;
  /** The slot of the task that had a database in no mount. */
  readonly slot?: number | undefined;
}

export function toDisplacementLabel(displacement: Displacement): Labels {
  return { [otherMarkers.oldCopy]: JSON.stringify(displacement) };
}

/** Returns undefined for a volume that a release up to 0.5.0 has created. */
export function readDisplacement(labels: Labels): Displacement | undefined {
  const stored = parseJson(readLabel(labels, otherMarkers.oldCopy) ?? "");
  return selectLike([stored], { copyOf: "", reason: "", atMs: 0 })[0];
}
