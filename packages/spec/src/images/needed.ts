// Which of an engine's images the swarm needs. `node prune`, `docker image prune` and a node's own collection keep these.
import type { Service, Task } from "@swarmkit/proto/types";
import { parseImageName } from "../image-name.ts";
import { listImages } from "../pods/members.ts";
import { toEngineImage } from "./pushed-names.ts";
import { listImageUses, type StackRecords } from "./users.ts";

/** Returns a test for the ID and names of an image: whether a service, a rollback or one of the tasks needs it. */
export function matchNeededImages(
  services: readonly Service[],
  records: StackRecords,
  tasks: readonly Pick<Task, "spec">[] = [],
): (names: readonly string[]) => boolean {
  const images = new Set([
    ...services.flatMap(({ spec }) => listImages(spec.task)),
    ...tasks.flatMap(({ spec }) => listImages(spec)),
    ...listImageUses(services, records).map(({ image }) => image),
  ]);
  const needed = new Set([...images].map(toEngineImage).flatMap(toIdentities));
  return (names) => names.flatMap(toIdentities).some((name) => needed.has(name));
}

/** Returns the tags and then the digests of an engine's image. */
export function listImageNames(image: {
  readonly RepoTags?: readonly string[] | null | undefined;
  readonly RepoDigests?: readonly string[] | null | undefined;
}): readonly string[] {
  const names = [...(image.RepoTags ?? []), ...(image.RepoDigests ?? [])]
    .filter((name) => !name.startsWith("<none>"))
    // The containerd image store shows NAME:TAG@DIGEST in some responses, although the image does not have that tag.
    .map((name) => name.replace(/:[^:/@]+@/, "@"));
  return [...new Set(names)];
}

/** Returns the forms under which an image can be recognized: by digest, and by its full name and tag. */
function toIdentities(reference: string): readonly string[] {
  const name = parseImageName(reference);
  if (name === undefined || reference.startsWith("sha256:")) return [reference];
  const { registry, repository, tag, digest } = name;
  const tagged = tag || !digest ? [`${registry}/${repository}:${tag || "latest"}`] : [];
  return [...tagged, ...(digest ? [digest] : [])];
}
