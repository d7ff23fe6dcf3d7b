// An image name means one image in the whole swarm. If engines disagree, for example after a build on one of them, it
// means the image that was built or tagged last, as it would on a single engine.

import type { Node } from "@swarmkit/proto/types";
import { type InspectedImage, isSameImage } from "../../../core/docker-api/image-copies.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import { shortIdLength } from "../../../core/model/networks/task-dns-names.ts";
import { ApiProblem, toProblem } from "../http/api-problem.ts";
import type { Engines, NodeAnswer, NodeProblem } from "./engines.ts";

export type ImageCopy = NodeAnswer<InspectedImage>;

export interface NamedImage {
  readonly name: string;
  /** The copies of the image that the name means, by hostname. Empty if no node knows the name. */
  readonly current: readonly ImageCopy[];
  /** Other images that still have the name on their nodes. */
  readonly outdated: readonly ImageCopy[];
  /** The errors of the nodes that could not tell. */
  readonly problems: readonly NodeProblem[];
}

export async function resolveImage(engines: Engines, name: string): Promise<NamedImage> {
  const { answers, problems } = await engines.tryAll<InspectedImage>(imagePath(name, "/json"));
  const isLocal = ({ node }: ImageCopy): number => Number(node.id === engines.localNodeId);
  const [newest] = answers.toSorted(
    (left, right) => namedAt(right) - namedAt(left) || isLocal(right) - isLocal(left),
  );
  const current = answers.filter(({ value }) => newest && isSameImage(value, newest.value));
  const outdated = answers.filter((copy) => !current.includes(copy));
  return { name, current, outdated, problems };
}

/** Clients pull only after a 404, so a silent engine changes the message but not the status. */
export function noSuchImage({ name, problems: [problem] }: NamedImage): ApiProblem {
  if (problem?.isSilence === false) return problem;
  const doubt = problem === undefined ? "" : ` (unless it is on ${problem.message})`;
  return new ApiProblem(404, `No such image: ${name}${doubt}`);
}

/** The classic image store records no time for a pull or a load. */
function namedAt({ value: { Created = "", Metadata } }: ImageCopy): number {
  return Math.max(Date.parse(Created) || 0, Date.parse(Metadata?.LastTagTime ?? "") || 0);
}

/** Escapes an image name but keeps its slashes, which the route accepts. */
export function imagePath(name: string, suffix: string): string {
  return `/images/${name.split("/").map(encodeURIComponent).join("/")}${suffix}`;
}

export function copyOn(copies: readonly ImageCopy[], { id }: Node): ImageCopy | undefined {
  return copies.find(({ node }) => node.id === id);
}

/** Makes `name`, in Docker's short form, mean the image of these copies. If a node fails, the others are restored. */
export async function nameImage(
  connected: Engines,
  copies: readonly ImageCopy[],
  name: string,
): Promise<void> {
  const engines = connected.detached();
  const { current, outdated } = await resolveImage(engines, name);
  const before = [...current, ...outdated];
  const otherNames = new Set(copies.flatMap(({ value }) => value.RepoTags ?? []));
  otherNames.delete(name);
  const others: NamedImage[] = [];
  for (const other of otherNames) others.push(await resolveImage(engines, other));
  await tagAll(engines, copies, name, before);
  // An engine keeps one tag time per image, so the image's outdated names would now count as the newest.
  for (const other of others) {
    for (const { node } of other.outdated) {
      const isTagged = copyOn(copies, node)?.value.RepoTags?.includes(other.name);
      if (isTagged) await untag(engines, node, other.name);
    }
  }
}

/** Takes a name that has moved to `copies` from the other nodes, where tasks would still get its earlier image. */
export async function dropOutdatedName(
  engines: Engines,
  copies: readonly ImageCopy[],
  { current, name, outdated }: NamedImage,
): Promise<void> {
  const named = copies.map(({ value }) => value);
  for (const copy of [...current, ...outdated]) {
    const { node, value } = copy;
    if (copyOn(copies, node) || named.some((it) => isSameImage(it, value))) continue;
    try {
      // An engine deletes an image with its last name, whereas a single engine would keep it for a rollback.
      const same = (await resolveImage(engines, value.Id)).current;
      if (same.every((it) => it.value.RepoTags?.join() === name)) {
        const shortId = value.Id.replace("sha256:", "").slice(0, shortIdLength);
        await tag(engines, copy, `${name.replace(/:[^:/]*$/, "")}:replaced-${shortId}`);
      }
      await removeName(engines, node, name);
    } catch (error) {
      const { message, status } = toProblem(error);
      if (status === 404) continue;
      const state = `node ${hostOf(node)} still has an earlier image named ${name}`;
      throw new ApiProblem(status, `${state}: ${message}; repeat the command`);
    }
  }
}

async function tagAll(
  engines: Engines,
  copies: readonly ImageCopy[],
  name: string,
  before: readonly ImageCopy[],
): Promise<void> {
  for (const [index, copy] of copies.entries()) {
    try {
      await tag(engines, copy, name);
    } catch (error) {
      const cleanup = engines.detached();
      for (const { node, value } of copies.slice(0, index)) {
        const old = copyOn(before, node);
        if (old !== undefined) await tag(cleanup, old, name).catch(() => undefined);
        else if (value.RepoTags?.length) await untag(cleanup, node, name);
      }
      const { message, status } = toProblem(error);
      throw new ApiProblem(status, `node ${hostOf(copy.node)}: ${message}`);
    }
  }
}

async function tag(engines: Engines, { node, value }: ImageCopy, repo: string): Promise<void> {
  await engines.command(node, "POST", imagePath(value.Id, `/tag?${new URLSearchParams({ repo })}`));
}

/** Keeps an image that containers use. A failure is ignored, because a name that remains is only outdated. */
export async function untag(engines: Engines, node: Node, name: string): Promise<void> {
  await removeName(engines, node, name).catch(() => undefined);
}

async function removeName(engines: Engines, node: Node, name: string): Promise<void> {
  await engines.command(node, "DELETE", imagePath(name, "?force=1&noprune=1"));
}
