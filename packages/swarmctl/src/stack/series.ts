// The versions of a config or secret form a series. The first has the plain name, and the others have a digest of their
// data as a suffix, as in a stack. Unless a stack's files decide, labels say which version is the newest.
import { otherMarkers, readLabel } from "@swarmkit/spec/labels";
import { type Described, nameOf } from "../stack/present.ts";

export function numberOf({ spec }: Described): number {
  return Number(readLabel(spec.annotations.labels, otherMarkers.seriesNumber)) || 1;
}

/** Returns the object that a name stands for: the newest version of its series, or the object with exactly that name. */
export function findNewest<T extends Described>(
  objects: readonly T[],
  name: string,
): T | undefined {
  const isMeant = (object: T): boolean =>
    nameOf(object) === name ||
    readLabel(object.spec.annotations.labels, otherMarkers.series) === name;
  return objects.filter(isMeant).sort((left, right) => numberOf(right) - numberOf(left))[0];
}
