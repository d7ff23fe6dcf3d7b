// Finds the digests that a deployment keeps, and tells the user about the tags that have moved.

import { listRecords } from "@swarmkit/proto/records";
import type { ClusterSpec, DeepPartial, Service, ServiceSpec } from "@swarmkit/proto/types";
import type { Stack, StackService } from "@swarmkit/spec/compose";
import { keepDigestRow, readSetting } from "@swarmkit/spec/defaults";
import { findKeptImage, isPushedImage, toRemovedImages } from "@swarmkit/spec/images";
import { unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { listParts } from "@swarmkit/spec/pods";
import { formatAction } from "@swarmkit/spec/text";
import { ignoring } from "../../client/rpc-error.ts";
import { formatPinnedImage } from "../../format/images.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { ImageChange, ImageValues } from "../../operations/service/find-image-change.ts";

/** By the name of a service or of a pod's part, the image to run in place of the tag in the file. */
export type KeptImages = ReadonlyMap<string, KeptImage>;

interface KeptImage {
  readonly image: string;
  /** The service that runs it. */
  readonly owner: string;
}

/** `present` is unfolded. */
export async function findKeptImages(
  context: CommandContext,
  stack: Stack,
  present: ReadonlyMap<string, Service>,
  cluster: ClusterSpec | undefined,
): Promise<KeptImages> {
  const parts = stack.services
    .filter(({ spec }) => {
      const labels = (spec.annotations?.labels ?? {}) as Record<string, string>;
      return readSetting(keepDigestRow, { annotations: { labels } }, cluster);
    })
    .flatMap((it) => listParts(it).map(({ service }) => ({ ...service, owner: it.name })));
  const hasNew = parts.some(({ name }) => !present.has(name));
  const removed = hasNew ? await loadRemovedImages(context, stack.name) : new Map<string, string>();
  return new Map(
    parts.flatMap(({ name, owner, spec }) => {
      const image = findKeptImage(name, imageOf(spec), { present, removed });
      return image === undefined ? [] : [[name, { image, owner }] as const];
    }),
  );
}

async function loadRemovedImages(
  { client }: CommandContext,
  stack: string,
): Promise<ReadonlyMap<string, string>> {
  const records = await listRecords(client, unmountedRecords, { fields: { stack } }).catch(
    ignoring("UNIMPLEMENTED"),
  );
  return toRemovedImages(records ?? []);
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
