// A later version of a config or secret has the name of the first version, with a digest of its data as a suffix.
import type { Annotations } from "@swarmkit/proto/types";
import { otherMarkers, readLabel } from "../labels.ts";
import { stackOf } from "./labels.ts";

/** A name has at most 64 characters, of which a version's suffix takes 13. */
export const versionPrefixLengthMax = 51;

export function withoutDigest(name: string): string {
  return name.replace(/-[0-9a-f]{12}$/, "");
}

export function seriesOf(object: {
  readonly spec: { readonly annotations: Pick<Annotations, "labels" | "name"> };
}): string {
  const { labels, name } = object.spec.annotations;
  const labeled = readLabel(labels, otherMarkers.series);
  return labeled ?? (stackOf(object) === undefined ? name : withoutDigest(name));
}
