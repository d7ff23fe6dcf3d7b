// Keeps the digests of a stack that a Docker client deploys. That client has already resolved each tag, and sends the same
// request for its default as for `--resolve-image always`.
import { listRecords } from "@swarmkit/proto/records";
import type { ServiceSpec } from "@swarmkit/proto/types";
import { defaultPlacement, isSameTag } from "@swarmkit/spec";
import { keepDigestRow, readSetting } from "@swarmkit/spec/defaults";
import { findKeptImage, isPushedImage, toRemovedImages } from "@swarmkit/spec/images";
import { readLabel } from "@swarmkit/spec/labels";
import { unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { formatShellLine } from "@swarmkit/spec/parse";
import { imageLabel, stackLabel, stackOf } from "@swarmkit/spec/stack";
import { formatAction } from "@swarmkit/spec/text";
import type { SwarmClient } from "./swarm-client.ts";

interface KeptDigest {
  readonly spec: ServiceSpec;
  readonly warnings: readonly string[];
}

/** `spec` is what `posted` has become with the IDs of its networks. */
export async function keepDigest(
  swarm: SwarmClient,
  posted: ServiceSpec,
  spec: ServiceSpec,
  stored: ServiceSpec | undefined,
): Promise<KeptDigest> {
  const unchanged = { spec, warnings: [] };
  const { annotations, task } = spec;
  const { container } = task;
  const [stack, written] = [stackOf({ spec }), readLabel(annotations.labels, imageLabel)];
  if (!container || !stack || !written || !isFromFile(posted, spec)) return unchanged;
  const { image } = container;
  // A push to the swarm is a request for that version.
  if (image === stored?.task.container?.image || isPushedImage(image)) return unchanged;
  if (!isSameTag(image, written)) return unchanged;
  const { clusters } = await swarm.call("ListClusters", {});
  if (!readSetting(keepDigestRow, spec, clusters[0]?.spec)) return unchanged;
  const filters = { labels: { [stackLabel]: stack } };
  const { services } = await swarm.call("ListServices", { filters });
  const records = stored ? [] : await listRecords(swarm, unmountedRecords, { fields: { stack } });
  const kept = findKeptImage(annotations.name, written, {
    present: new Map(services.map((it) => [it.spec.annotations.name, it])),
    removed: toRemovedImages(records),
  });
  if (kept === undefined) return unchanged;
  // The client has sent the platforms of the newer image.
  const user = [stored, ...services.map((it) => it.spec)].find(
    (it) => it?.task.container?.image === kept,
  );
  const { platforms } = (user ?? spec).task.placement ?? defaultPlacement;
  const placement = { ...(task.placement ?? defaultPlacement), platforms };
  return {
    spec: { ...spec, task: { ...task, container: { ...container, image: kept }, placement } },
    warnings: warnOfMovedTag(annotations.name, kept, image),
  };
}

/**
 * `service update --image` sends the same labels and image as a deployment. But it edits the stored spec, which has the IDs
 * of its networks, whereas a file has their names, and gives every service at least one. Unlike the order of a command's
 * requests, this survives a proxy, and holds for programs that embed the Docker CLI's code.
 */
function isFromFile(posted: ServiceSpec, { task }: ServiceSpec): boolean {
  return posted.task.networks.some(({ target }, index) => target !== task.networks[index]?.target);
}

function warnOfMovedTag(name: string, kept: string, resolved: string): readonly string[] {
  const [, digest] = resolved.split("@");
  if (digest === undefined || kept.endsWith(digest)) return [];
  // `image update` cannot compare an image without a digest.
  const update = kept.includes("@")
    ? formatAction({ kind: "update-image", name })
    : formatShellLine(["swarmctl", "service", "update", name, "--image", kept]);
  const remedy = `to update it, run '${update}', or set the label ${keepDigestRow.policy.label}=false so that every deployment does`;
  return [`Service ${name} keeps ${kept}, although its tag is now ${digest}; ${remedy}`];
}
