// A later version of a config or secret has the name of the first version, with a digest of its data as a suffix.
import type { Annotations } from "@swarmkit/proto/types";
import { otherMarkers, readLabel } from "../labels.ts";
import { stackOf } from "./labels.ts";

/** A name has at most 64 characters, of which a version's suffix takes 13. */
export const versionPrefixLengthMax = 51;

export function withoutDigest(name: string): string {
  return name.replace(/-[0-9a-f]{12}$/, "");
}

interface Version {
  readonly spec: { readonly annotations: Pick<Annotations, "labels" | "name"> };
}

export function seriesOf(object: Version): string {
  const { labels, name } = object.spec.annotations;
  const labeled = readLabel(labels, otherMarkers.series);
  return labeled ?? (stackOf(object) === undefined ? name : withoutDigest(name));
}

/** A stack's own versions are not numbered, because its files say which one is current. */
export function numberOf({ spec }: Version): number {
  return Number(readLabel(spec.annotations.labels, otherMarkers.seriesNumber)) || 1;
}

/** Returns the object that a name stands for: the newest version of its series, or the object with exactly that name. */
export function findNewest<T extends Version>(objects: readonly T[], name: string): T | undefined {
  const isMeant = ({ spec: { annotations } }: T): boolean =>
    annotations.name === name || readLabel(annotations.labels, otherMarkers.series) === name;
  return objects.filter(isMeant).sort((left, right) => numberOf(right) - numberOf(left))[0];
}
