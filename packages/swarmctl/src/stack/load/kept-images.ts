// Finds the digests that a deployment keeps, and tells the user about the tags that have moved.

import type { ResourceFilter } from "@swarmkit/proto/records";
import type { DeepPartial, Service, ServiceSpec } from "@swarmkit/proto/types";
import type { Stack, StackService } from "@swarmkit/spec/compose";
import { keepDigestRow, readSetting } from "@swarmkit/spec/defaults";
import { findKeptImage, isPushedImage, toRemovedImages } from "@swarmkit/spec/images";
import { unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { listParts } from "@swarmkit/spec/pods";
import { findResources } from "@swarmkit/spec/swarm-state";
import { formatAction } from "@swarmkit/spec/text";
import { formatPinnedImage } from "../../format/images.ts";
import type { ImageChange, ImageValues } from "../../operations/service/find-image-change.ts";
import type { StackSnapshot } from "../snapshot.ts";

/** By the name of a service or of a pod's part, the image to run in place of the tag in the file. */
export type KeptImages = ReadonlyMap<string, KeptImage>;

interface KeptImage {
  readonly image: string;
  /** The service that runs it. */
  readonly owner: string;
}

export function removedServiceFilter(stack: string): ResourceFilter {
  return {
    namePrefixes: [unmountedRecords.namePrefix],
    labels: unmountedRecords.toLabels({ stack }),
  };
}

/** `snapshot` has the records of `removedServiceFilter`, and `present` is unfolded. */
export function findKeptImages(
  { present: { cluster }, records }: StackSnapshot,
  stack: Stack,
  present: ReadonlyMap<string, Service>,
): KeptImages {
  const parts = stack.services
    .filter(({ spec }) => {
      const labels = (spec.annotations?.labels ?? {}) as Record<string, string>;
      return readSetting(keepDigestRow, { annotations: { labels } }, cluster);
    })
    .flatMap((it) => listParts(it).map(({ service }) => ({ ...service, owner: it.name })));
  const hasNew = parts.some(({ name }) => !present.has(name));
  const unmounted = hasNew ? findResources(records, unmountedRecords) : [];
  const removed = toRemovedImages(unmounted.map((it) => ({ record: unmountedRecords.read(it) })));
  return new Map(
    parts.flatMap(({ name, owner, spec }) => {
      const image = findKeptImage(name, imageOf(spec), { present, removed });
      return image === undefined ? [] : [[name, { image, owner }] as const];
    }),
  );
}

/** Looks the tag up only to tell the user what the service is missing, because "up to date" would mislead. */
export async function keepImage(
  { key, spec }: StackService,
  { image, owner }: KeptImage,
  known: ServiceSpec | undefined,
  find: (values: Partial<ImageValues>) => Promise<ImageChange>,
): Promise<ImageChange> {
  const newest = await find({ isOptional: true });
  const { resolved = "" } = newest;
  // A push to the swarm is a request for that version, like a local build under Compose.
  if (resolved === image || isPushedImage(resolved)) return newest;
  const values = { image, isLocal: true, isOptional: true };
  const isPinned = image.includes("@");
  // The platforms of another service's image need a lookup.
  const kept = await find({ ...values, noResolveImage: !isPinned || image === imageOf(known) });
  const [, digest] = resolved.split("@");
  if (digest === undefined || image.endsWith(digest)) return kept;
  const isGone = isPinned && (await find(values)).isMissing;
  const state = isPinned
    ? `keeps ${formatPinnedImage(image)}, although the tag has moved`
    : `keeps the ${image} that each node has, without a digest`;
  const risk = isGone ? "; the registry has deleted it, so only nodes that have it can run it" : "";
  const how = isPinned
    ? `run '${formatAction({ kind: "update-image", name: owner })}'`
    : "deploy it once with pull_policy: always";
  const remedy = `to update to the registry's ${imageOf(spec)}, ${how}`;
  const text = `services.${key} ${state}${risk}`;
  return {
    ...kept,
    warnings: [...kept.warnings, { kind: isGone ? "warning" : "note", text, remedy }],
  };
}

function imageOf(spec: DeepPartial<ServiceSpec> | undefined): string {
  return spec?.task?.container?.image ?? "";
}
