// Keeps a tag's meaning within a stack from one deployment to the next, as Compose does by pulling only missing images.
// swarmctl and the Docker API both deploy by this rule.
import type { DeepPartial, Service, ServiceSpec } from "@swarmkit/proto/types";
import { isSameTag } from "../image-name.ts";
import { readLabel } from "../labels.ts";
import type { UnmountedRecord } from "../local-data/records.ts";
import { parseJson } from "../records/json-fields.ts";
import { imageLabel } from "../stack/labels.ts";

/** The images that a stack has, by the name of a service. */
export interface StackImages {
  readonly present: ReadonlyMap<string, { readonly spec: ServiceSpec }>;
  readonly removed: ReadonlyMap<string, string>;
}

/** Returns the image to run in place of the tag that a service has in its file. */
export function findKeptImage(
  name: string,
  written: string,
  { present, removed }: StackImages,
): string | undefined {
  const own = present.get(name)?.spec;
  // Adding or removing a digest is an edit.
  if (`${written}${own && readLabel(own.annotations.labels, imageLabel)}`.includes("@"))
    return undefined;
  // Another user of a tag, such as a new worker or migration, needs the version that the stack has.
  const running = Array.from(present.values(), ({ spec }) => imageOf(spec));
  const others = [...running, ...removed.values()].filter((it) => it.includes("@"));
  return [imageOf(own), removed.get(name) ?? "", ...others].find((it) => isSameTag(it, written));
}

/** Data outlives `stack rm`, and its records name the version that has written it. */
export function toRemovedImages(
  records: readonly { readonly record: UnmountedRecord }[],
): StackImages["removed"] {
  return new Map(
    records.flatMap(({ record: { removed, service } }) => {
      const saved = parseJson(removed ?? "") as DeepPartial<Service> | undefined;
      return saved?.spec ? [[service, imageOf(saved.spec)] as const] : [];
    }),
  );
}

function imageOf(spec: DeepPartial<ServiceSpec> | undefined): string {
  return spec?.task?.container?.image ?? "";
}
