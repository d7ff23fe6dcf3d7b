// Requires a signature for each image that a request gives to a service, and passes it on to the nodes in a label.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { parseImageName } from "@swarmkit/spec";
import { isPushedImage } from "@swarmkit/spec/images";
import { otherMarkers, readLabel } from "@swarmkit/spec/labels";
import { readPolicy, signatureKeysPolicy, unsignedPushesPolicy } from "@swarmkit/spec/policies";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { findCluster } from "../store/find-cluster.ts";
import type { ReadView } from "../store/types.ts";

/** The signatures that the manager has fetched and verified before the transaction. */
export interface FoundSignatures {
  /** The keys that it accepted. */
  readonly keys: readonly string[];
  readonly label: string;
}

/** Returns the keys of which one must have signed the image. Empty if the request needs no check. */
export function findRequiredKeys(
  view: ReadView,
  { task }: ServiceSpec,
  before: ServiceSpec | undefined,
): readonly string[] {
  const cluster = findCluster(view)?.spec;
  const image = task.container?.image;
  // Forcing an update is the way to check a service that is older than the policy.
  const isSame =
    image === before?.task.container?.image && task.forceUpdate === before?.task.forceUpdate;
  if (cluster === undefined || image === undefined || isSame) return [];
  return isPushedImage(image) && readPolicy(unsignedPushesPolicy, cluster)
    ? []
    : readPolicy(signatureKeysPolicy, cluster);
}

/** Returns why the image's signatures cannot even be looked up. */
export function findUnverifiable(image: string): string | undefined {
  if (isPushedImage(image)) {
    return "a pushed image has no signature; sign it in a registry, or run 'swarmctl cluster update --allow-unsigned-pushes'";
  }
  if (parseImageName(image)?.digest !== undefined) return undefined;
  return "it has no digest; omit --no-resolve-image, and check that the managers can reach its registry";
}

export function refuseImage(image: string, why: string): Outcome<never> {
  return refuse(
    "failed-precondition",
    `this swarm requires signed images, and ${image} was rejected: ${why}`,
  );
}

/** Returns the spec to store. Whatever signature the client has sent is replaced. */
export function withSignatures(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  view: ReadView,
  found: Outcome<FoundSignatures> | undefined,
): Outcome<ServiceSpec> {
  const { container } = spec.task;
  if (container === undefined) return succeed(spec);
  const keys = findRequiredKeys(view, spec, before);
  if (keys.length === 0) {
    const old = before?.task.container;
    return succeed(
      withLabel(
        spec,
        old?.image === container.image ? readLabel(old.labels, otherMarkers.signatures) : undefined,
      ),
    );
  }
  if (found?.ok === false) return found;
  if (found?.value.keys.join() === keys.join()) return succeed(withLabel(spec, found.value.label));
  return refuse(
    "aborted",
    "the swarm's signature keys or the service changed during the request; try again",
  );
}

function withLabel(spec: ServiceSpec, label: string | undefined): ServiceSpec {
  const { container } = spec.task;
  if (container === undefined || readLabel(container.labels, otherMarkers.signatures) === label)
    return spec;
  const { [otherMarkers.signatures]: _, ...others } = container.labels;
  const labels = label === undefined ? others : { ...others, [otherMarkers.signatures]: label };
  return { ...spec, task: { ...spec.task, container: { ...container, labels } } };
}
