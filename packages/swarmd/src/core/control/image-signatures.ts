// Requires a signature for each image that a request gives to a service, and passes it on to the nodes in a label.
import type { ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { parseImageName } from "@swarmkit/spec";
import { isPushedImage } from "@swarmkit/spec/images";
import { otherMarkers, readLabel } from "@swarmkit/spec/labels";
import { findCounterpart, listMembers, type Member, mapMembers } from "@swarmkit/spec/pods";
import { readPolicy, signatureKeysPolicy, unsignedPushesPolicy } from "@swarmkit/spec/policies";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";

/** The signatures that the manager has fetched and verified before the transaction. */
export interface FoundSignatures {
  /** The keys that it accepted. */
  readonly keys: readonly string[];
  /** The label's value, by image. */
  readonly labels: ReadonlyMap<string, string>;
}

/** Returns the members whose images the request must have checked, and the keys of which one must have signed each. */
export function findRequiredChecks(
  view: ReadView,
  { task }: ServiceSpec,
  before: ServiceSpec | undefined,
): { readonly keys: readonly string[]; readonly members: readonly Member[] } {
  const cluster = findCluster(view)?.spec;
  const keys = cluster === undefined ? [] : readPolicy(signatureKeysPolicy, cluster);
  if (cluster === undefined || keys.length === 0) return { keys, members: [] };
  // Forcing an update is the way to check a service that is older than the policy.
  const checked = task.forceUpdate === before?.task.forceUpdate ? before.task : undefined;
  const members = listMembers(task).filter((member) => {
    const image = member.spec.container?.image;
    // A step without an image has its container's image and signatures.
    if (image === undefined || (image === "" && member.parent !== "")) return false;
    if (isPushedImage(image) && readPolicy(unsignedPushesPolicy, cluster)) return false;
    return image !== findCounterpart(member, checked)?.container?.image;
  });
  return { keys, members };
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
  const { keys, members } = findRequiredChecks(view, spec, before);
  if (members.length > 0 && found?.ok === false) return found;
  const isCurrent = found?.ok && found.value.keys.join() === keys.join();
  const verified = isCurrent ? found.value.labels : undefined;
  if (!members.every((member) => verified?.has(member.spec.container?.image ?? ""))) {
    const why = "the swarm's signature keys or the service changed during the request";
    return refuse("aborted", `${why}; try again`);
  }
  const signed = mapMembers(spec.task, (member) => {
    const image = member.spec.container?.image ?? "";
    if (members.some(({ name }) => name === member.name))
      return withLabel(member.spec, verified?.get(image));
    const old = findCounterpart(member, before?.task)?.container;
    const kept = old?.image === image ? readLabel(old.labels, otherMarkers.signatures) : undefined;
    return withLabel(member.spec, kept);
  });
  // Only the labels, because joining the members can reorder the lists that a client has sent.
  const { labels } = signed.container ?? container;
  return succeed({ ...spec, task: { ...spec.task, container: { ...container, labels } } });
}

function withLabel(spec: TaskSpec, label: string | undefined): TaskSpec {
  const { container } = spec;
  if (container === undefined || readLabel(container.labels, otherMarkers.signatures) === label)
    return spec;
  const { [otherMarkers.signatures]: _, ...others } = container.labels;
  const labels = label === undefined ? others : { ...others, [otherMarkers.signatures]: label };
  return { ...spec, container: { ...container, labels } };
}
