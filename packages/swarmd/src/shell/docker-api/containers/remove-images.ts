// `docker rmi` and `docker image prune`, on all nodes.

import { listRecords } from "@swarmkit/proto/records";
import type { Node } from "@swarmkit/proto/types";
import { listImageNames, matchNeededImages } from "@swarmkit/spec/images";
import { stackRecords } from "@swarmkit/spec/releases";
import { type Filters, readFilters } from "../../../core/docker-api/filters.ts";
import {
  type ImageUse,
  isIdOf,
  isRemovalRefused,
  isSameImage,
} from "../../../core/docker-api/image-copies.ts";
import { toTimestamp } from "../../../core/lib/time.ts";
import { hostOf, isEngineDown } from "../../../core/model/engine-support.ts";
import { ApiProblem, take, toProblem } from "../http/api-problem.ts";
import { isAsked } from "../http/read-request.ts";
import { readPruneRule } from "../swarm/prune-rule.ts";
import { type Engines, type NodeAnswer, whyNot } from "./engines.ts";
import { type ImageCopy, imagePath, type NamedImage, resolveImage, untag } from "./image-names.ts";
import type { PruneReport } from "./prune-report.ts";

type Container = { readonly ImageID: string; readonly State: string };

interface ImageSummary {
  readonly Id: string;
  readonly Created: number;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly RepoDigests?: readonly string[] | null;
  readonly ParentId?: string;
  readonly RepoTags?: readonly string[] | null;
}

/** A removal cannot be undone, so the nodes that will refuse it are asked first, and the first refusal ends it. */
export async function removeImage(connected: Engines): Promise<readonly unknown[]> {
  const engines = connected.detached();
  const { call } = engines;
  const image = await resolveImage(engines, call.parameters["id"] ?? "");
  const request = { reference: image.name, isForced: isAsked(call, "force") };
  checkRemovable(image, request.isForced);
  const down = (await engines.nodes()).filter(isEngineDown).map(whyNot).join(", ");
  if (down !== "" && image.current.length > 0 && !request.isForced) {
    const why = `${down}, and may still have the image; with --force, only the other nodes remove it`;
    throw new ApiProblem(409, `conflict: unable to delete ${image.name} (must be forced) - ${why}`);
  }
  const ranked = await Promise.all(
    image.current.map(async (copy) => {
      const use = await findUse(engines, copy);
      const risk = isRemovalRefused(request, copy.value, use) ? 2 : Number(use.hasContainers);
      return { copy, risk };
    }),
  );
  const ordered = ranked.sort((left, right) => right.risk - left.risk).map(({ copy }) => copy);
  const removed: unknown[] = [];
  for (const copy of [...ordered, ...image.outdated]) {
    const query = new URLSearchParams(call.query);
    // On a single engine, the containers of an earlier image would not hold the name.
    if (image.outdated.includes(copy)) query.set("force", "1");
    try {
      const path = imagePath(image.name, `?${query}`);
      removed.push(...(await engines.command<readonly unknown[]>(copy.node, "DELETE", path)));
    } catch (error) {
      const { message, status } = toProblem(error);
      if (status === 404) continue;
      const rest = removed.length === 0 ? "" : "; other nodes have already removed the image";
      throw new ApiProblem(status, `${message} (on node ${hostOf(copy.node)})${rest}`);
    }
  }
  const named = down === "" ? image.name : `${image.name} (skipped: ${down})`;
  if (removed.length === 0) throw new ApiProblem(404, `No such image: ${named}`);
  // The response has no field for warnings, and Docker's client prints this one as it is.
  return withoutRepeats(down === "" ? removed : [...removed, { Untagged: named }]);
}

/** Applies the rules that no engine can apply alone. */
function checkRemovable(
  { current, name, outdated, problems }: NamedImage,
  isForced: boolean,
): void {
  if (problems.length > 0) throw problems[0];
  const matches = [...current, ...outdated].filter(({ value }) => isIdOf(name, value));
  if (new Set(matches.map(({ value }) => value.Id)).size > 1)
    throw new ApiProblem(400, `${name} matches the IDs of several images; use a longer prefix`);
  if (!isForced && new Set(matches.flatMap(({ value }) => value.RepoTags ?? [])).size > 1) {
    const why = "image is referenced in multiple repositories";
    throw new ApiProblem(409, `conflict: unable to delete ${name} (must be forced) - ${why}`);
  }
}

async function findUse(engines: Engines, { node, value: { Id } }: ImageCopy): Promise<ImageUse> {
  const [containers, images] = await Promise.all([
    engines.ask<readonly Container[]>(node, "/containers/json?all=1"),
    engines.ask<readonly ImageSummary[]>(node, "/images/json?all=1"),
  ]);
  const states = containers.filter(({ ImageID }) => ImageID === Id).map(({ State }) => State);
  return {
    hasContainers: states.length > 0,
    hasRunningContainers: states.some((it) => ["running", "paused", "restarting"].includes(it)),
    hasChildren: images.some(({ ParentId }) => ParentId === Id),
  };
}

export async function pruneImages(engines: Engines): Promise<readonly NodeAnswer<PruneReport>[]> {
  const { call, swarm } = engines;
  const filters = take(
    readFilters(call.query.get("filters"), ["dangling", "label", "label!", "until"]),
  );
  const isAll = filters.get("dangling")?.some((word) => ["false", "0"].includes(word));
  const disputed = isAll ? await findDisputedNames(engines) : [];
  const isNeeded = matchNeededImages(
    (await swarm.call("ListServices")).services,
    new Map((await listRecords(swarm, stackRecords)).map(({ key, record }) => [key, record])),
  );
  const reports = await engines.atAll(async (node) => {
    const unused = await listUnused(engines, node, isAll ? {} : { dangling: ["true"] });
    const spare = unused.filter((image) => !isNeeded([image.Id, ...listImageNames(image)]));
    // An engine would also prune the images that a service needs for its next task or for a rollback.
    if (spare.length < unused.length) return await removeMatching(engines, node, spare, filters);
    return await engines.command<PruneReport>(node, "POST", `/images/prune?${call.query}`);
  });
  // A name whose image was pruned must not fall back to an earlier image that a container still uses.
  for (const { current, name } of disputed) {
    const after = await resolveImage(engines, name);
    const copies = [...after.current, ...after.outdated];
    if (copies.some((left) => current.some(({ value }) => isSameImage(left.value, value))))
      continue;
    for (const copy of copies) {
      if ((await findUse(engines, copy)).hasContainers) await untag(engines, copy.node, name);
    }
  }
  return reports;
}

async function listUnused(engines: Engines, node: Node, filters: object): Promise<ImageSummary[]> {
  const query = new URLSearchParams({ filters: JSON.stringify(filters) });
  const images = await engines.ask<readonly ImageSummary[]>(node, `/images/json?${query}`);
  const containers = await engines.ask<readonly Container[]>(node, "/containers/json?all=1");
  return images.filter(({ Id }) => !containers.some(({ ImageID }) => ImageID === Id));
}

/** Never forces a removal, so that the engine keeps an image that a container has started to use since. */
async function removeMatching(
  engines: Engines,
  node: Node,
  images: readonly ImageSummary[],
  filters: Filters,
): Promise<PruneReport> {
  const isUnwanted = take(readPruneRule(filters, Date.now()));
  // Measuring can time out, which must not keep the disk full. API 1.42 has both `type` and `LayersSize`.
  const measure = () =>
    engines
      .with({ version: 42 })
      .ask<{ readonly LayersSize: number }>(node, "/system/df?type=image")
      .catch(() => null);
  const before = await measure();
  const removed: object[] = [];
  // A child image is newer than its parent, and must go first.
  for (const { Created, Id, Labels, RepoTags } of images.toSorted(
    (a, b) => b.Created - a.Created,
  )) {
    if (!isUnwanted({ labels: Labels ?? {}, createdAt: toTimestamp(Created * 1000) })) continue;
    try {
      for (const name of [...listImageNames({ RepoTags }).slice(1), Id])
        removed.push(...(await engines.command<object[]>(node, "DELETE", imagePath(name, ""))));
    } catch (error) {
      if (![404, 409].includes(toProblem(error).status)) throw error;
    }
  }
  const after = await measure();
  const freed = before && after ? before.LayersSize - after.LayersSize : 0;
  return { ImagesDeleted: removed, SpaceReclaimed: Math.max(freed, 0) };
}

/** Returns the names that have different image IDs on different nodes. */
async function findDisputedNames(engines: Engines): Promise<readonly NamedImage[]> {
  const { answers } = await engines.askAll<readonly ImageSummary[]>("/images/json");
  const tags = answers
    .flatMap(({ value }) => value)
    .flatMap(({ Id, RepoTags }) => (RepoTags ?? []).map((name) => ({ Id, name })));
  const disputed: NamedImage[] = [];
  for (const [name, uses] of Map.groupBy(tags, (tag) => tag.name)) {
    if (new Set(uses.map(({ Id }) => Id)).size > 1)
      disputed.push(await resolveImage(engines, name));
  }
  return disputed;
}

/** Nodes with the same image report the same deletions. */
export function withoutRepeats(deletions: readonly unknown[]): readonly unknown[] {
  return [...new Map(deletions.map((item) => [JSON.stringify(item), item])).values()];
}
