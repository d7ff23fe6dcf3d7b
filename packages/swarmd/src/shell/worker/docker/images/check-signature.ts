// The node's check of the signatures that the manager has attached to a task.
import type { ContainerSpec } from "@swarmkit/proto/types";
import { parseImageName } from "@swarmkit/spec";
import { otherMarkers, readLabel } from "@swarmkit/spec/labels";
import { isSignedBy, type VerifiedSignature } from "../../../base/image-signature.ts";

/**
 * Returns why the image must not run. With keys of its own, the node does not have to trust the managers. Without, it
 * still notices an image that a manager without this feature has put in place of the signed one.
 */
export function findUnsigned(
  { image, labels }: Pick<ContainerSpec, "image" | "labels">,
  ownKeys: readonly string[],
): string | undefined {
  const label = readLabel(labels, otherMarkers.signatures);
  if (label === undefined && ownKeys.length === 0) return undefined;
  const digest = parseImageName(image)?.digest ?? "";
  const isValid = (signature: VerifiedSignature): boolean =>
    (ownKeys.length > 0 ? ownKeys : [signature.key]).some((key) =>
      isSignedBy(key, digest, signature),
    );
  if (parse(label).some(isValid)) return undefined;
  const remedy =
    "add the key with 'swarmctl cluster update --signature-keys', and update the service with a signed image";
  return `image ${image} has no valid signature${ownKeys.length > 0 ? " by this node's --signature-keys" : ""}: ${remedy}`;
}

function parse(label = "[]"): readonly VerifiedSignature[] {
  try {
    return JSON.parse(label).filter(
      (signature: unknown) => typeof signature === "object" && signature !== null,
    );
  } catch {
    return [];
  }
}
