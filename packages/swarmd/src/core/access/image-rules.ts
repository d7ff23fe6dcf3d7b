// The pushed images that a user may see, push, remove and run. The handlers keep a deployer within its stacks
// (`core/images/image-owners.ts`).
import type { Resource } from "@swarmkit/proto/types";
import { parseImageName } from "@swarmkit/spec";
import {
  formatBlobs,
  type ImageRecord,
  imageRecords,
  isPushedImage,
  listOwners,
  parseBlobs,
  tagRecords,
} from "@swarmkit/spec/images";
import { listDeployedDigests, mayStackUse } from "../images/image-owners.ts";
import { findRecord } from "../records/records.ts";
import { describeForeignStack } from "./field-rules.ts";
import { ownsServiceId, ownsStack } from "./ownership.ts";
import type { Problems, RpcRules, Scope } from "./scope.ts";

const inOwnStack = {
  check: ({ stack }: { readonly stack: string }, scope: Scope): Problems =>
    stack === "" || ownsStack(scope, stack) ? [] : [describeForeignStack(stack, scope)],
};

export const imageRules: RpcRules = {
  ResolveImage: { deployer: inOwnStack },
  CheckImages: {
    viewer: {},
    deployer: {
      check: ({ serviceIds }, scope) =>
        serviceIds
          .filter((id) => scope.view.get("service", id) !== undefined && !ownsServiceId(scope, id))
          .map((id) => `service ${id} is outside the user's stacks`),
    },
  },
  FindBlobs: { deployer: {} },
  PushBlob: { deployer: {} },
  CommitImage: { deployer: inOwnStack },
  RemoveImage: { deployer: inOwnStack },
  FindMissingImages: {
    viewer: {},
    deployer: {
      show: ({ digests }, scope) => ({ digests: digests.filter((it) => seesImage(it, scope)) }),
    },
  },
};

/** Returns the reasons why a service of the stack may not run the image. A missing image looks like a foreign one. */
export function checkImageUse(image: string, stack: string, { isDryRun, view }: Scope): Problems {
  // An engine runs any image in its cache whose ID starts with such a name.
  if (/^(?:sha256:)?[0-9a-f]+$/.test(image))
    return [`${image} can be an image ID, which needs the admin role; use a name with a tag`];
  const name = parseImageName(image);
  if (name === undefined) return [`"${image}" is not a valid image name`];
  const digest = name.digest ?? "";
  const record = findRecord(view, imageRecords, digest);
  const isAllowed = record !== undefined && mayStackUse(view, stack, digest, record);
  const refusal = `${image} is not an image of stack ${stack} or a shared one; see 'swarmctl image ls'`;
  if (isPushedImage(image)) {
    if (digest === "") return [`${image} needs its digest; see 'swarmctl image ls'`];
    // A deployment checks its plan before it pushes its builds.
    return isAllowed || isDryRun === true ? [] : [refusal];
  }
  // Engines shorten docker.io/swarm.localhost/NAME to the name under which they cache a pushed image.
  if (/(?:^|\/)swarm\.localhost[.:/]/i.test(image) || name.repository === "library/moby-dangling")
    return [`${image} is a name for the nodes' image cache, which needs the admin role`];
  // An engine has an image under the address of the node's own registry until it has renamed the image.
  return name.registry.startsWith("127.0.0.1:") && record !== undefined && !isAllowed
    ? [refusal]
    : [];
}

/** Returns an image or tag record as a viewer or a deployer may see it. */
export function showImageRecord(resource: Resource, scope: Scope): Resource | undefined {
  const isViewer = scope.user.role === "viewer";
  if (resource.kind === tagRecords.kind) {
    const { builtFor, digest, stack } = tagRecords.read(resource);
    const isSeen =
      isViewer ||
      (stack === "" ? builtFor === "" && seesImage(digest, scope) : ownsStack(scope, stack));
    return isSeen ? resource : undefined;
  }
  const digest = resource.annotations.name.slice(imageRecords.namePrefix.length);
  const record = imageRecords.read(resource);
  if (!isViewer && !seesImage(digest, scope, record)) return undefined;
  // An engine does not download a layer that it has, so the digest alone can be enough to read it in another image.
  const size = parseBlobs(record).reduce((total, blob) => total + blob.size, 0);
  const stacks = listOwners(record).filter((stack) => isViewer || ownsStack(scope, stack));
  const shown = { ...record, blobs: formatBlobs([{ digest, size }]), stacks: stacks.join() };
  return { ...resource, annotations: imageRecords.write(digest, shown) };
}

/** A scope lasts for one response, which can have thousands of records. */
const deployedByScope = new WeakMap<Scope, ReadonlySet<string>>();

function seesImage(
  digest: string,
  scope: Scope,
  record: ImageRecord | undefined = findRecord(scope.view, imageRecords, digest),
): boolean {
  if (record === undefined) return false;
  if (record.isShared || listOwners(record).some((stack) => ownsStack(scope, stack))) return true;
  const deployed = deployedByScope.get(scope) ?? listDeployedDigests(scope.view, scope.user.stacks);
  deployedByScope.set(scope, deployed);
  return deployed.has(digest);
}
