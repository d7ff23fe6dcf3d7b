// An adopted service runs the image of its container. The tag may name a newer one, on the node or in the registry, which
// could change the data so that the project cannot run again.

import { formatImageName, isSameTag, parseImageName } from "@swarmkit/spec";
import type { Problems, StackService } from "@swarmkit/spec/compose";
import { repositoryOf } from "@swarmkit/spec/images";
import { containerName, isActive } from "@swarmkit/spec/local-data-operations";
import { formatShellLine } from "@swarmkit/spec/parse";
import { stackLabel } from "@swarmkit/spec/stack";
import { CliError } from "../../base/errors.ts";
import { inTurns } from "../../base/in-turns.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findImageChange, type ImageChange } from "../../operations/service/find-image-change.ts";
import {
  chooseLookup,
  type ImageFlags,
  isLocalImage,
  lookupsMax,
  withOwnPlatforms,
} from "../load/find-images.ts";
import { type Adoption, serviceKeyOf } from "./adoption.ts";

interface RunningImage {
  readonly container: string;
  readonly id: string;
  /** The image's digest in the tag's repository, if the engine knows it. */
  readonly digest: string | undefined;
  /** Whether the tag on the node still names the image. */
  readonly isTagged: boolean;
}

/** Returns image changes by service name, for the services whose container was created from the tag in the file. */
export async function keepAdoptedImages(
  context: CommandContext,
  adoption: Adoption,
  services: readonly StackService[],
  flags: ImageFlags,
  problems: Problems,
): Promise<ReadonlyMap<string, ImageChange["apply"]>> {
  const changes = await inTurns(services, lookupsMax, async (service) => {
    const running = await findRunningImage(context, adoption, service);
    if (running === undefined) return [];
    const change = await chooseImage(context, service, running, flags, problems);
    context.report(change.warnings);
    return [[service.name, withOwnPlatforms(change.apply)] as const];
  });
  return new Map(changes.flat());
}

async function chooseImage(
  context: CommandContext,
  service: StackService,
  { container, digest, id, isTagged }: RunningImage,
  flags: ImageFlags,
  problems: Problems,
): Promise<ImageChange> {
  const { key, place, spec } = service;
  const tag = spec.task?.container?.image ?? "";
  const isOffline = chooseLookup(flags) === "never" || isLocalImage(service);
  const wantsNewest = flags.resolveImage === "always" && !isOffline;
  const find = (image: string, noResolveImage: boolean): Promise<ImageChange> =>
    findImageChange(context, {
      image,
      stack: spec.annotations?.labels?.[stackLabel],
      noResolveImage,
      isLocal: true,
      isOptional: !wantsNewest,
      withRegistryAuth: flags.withRegistryAuth === true,
    });
  // In the containerd store, the ID is the digest, and an image that has lost its tag has no other.
  const name = parseImageName(tag);
  const pinned = name ? formatImageName({ ...name, digest: digest ?? id }) : tag;
  const what = `services.${key} would run other contents of ${tag} than container ${container}`;
  if (wantsNewest) {
    const newest = await find(tag, false);
    const why = "--resolve-image always asks for the newest image";
    if (newest.resolved === undefined ? !isTagged : newest.resolved !== pinned)
      problems.warn(place, { what, why, remedy: "omit that flag to keep the running one" });
    return newest;
  }
  if (isTagged && (isOffline || digest === undefined)) return await find(tag, true);
  const change = await find(pinned, isOffline);
  // That store also gives local builds a digest, which no registry has and which the next build takes away.
  const isReliable = digest !== undefined && (digest !== id || !isTagged);
  if (isReliable || change.resolved !== undefined) return change;
  if (!isTagged)
    problems.cannot(place, {
      what,
      why: "the tag no longer names the container's image, and no digest is known for it",
      remedy: `to keep that image, run '${formatShellLine(["docker", "tag", id, tag])}' on its host, or add --lenient if you want that change`,
    });
  return await find(tag, true);
}

async function findRunningImage(
  context: CommandContext,
  { containers, node }: Adoption,
  { key, spec }: StackService,
): Promise<RunningImage | undefined> {
  const tag = spec.task?.container?.image ?? "";
  const own = containers.filter((it) => serviceKeyOf(it) === key && it.State !== "created");
  const sample = own.find(isActive) ?? own[0];
  if (sample === undefined || tag.includes("@")) return undefined;
  const inspect = async <T>(path: string): Promise<T> =>
    (await askEngine(context, { nodeId: node.id, method: "GET", path: `/${path}/json` })) as T;
  const findImage = (reference: string): Promise<{ Id?: string; RepoDigests?: string[] | null }> =>
    inspect<object>(`images/${reference}`).catch((error: unknown) => {
      if (error instanceof CliError && error.kind === "not-found") return {};
      throw error;
    });
  const { Config, Image: id } = await inspect<{ Config: { Image: string }; Image: string }>(
    `containers/${sample.Id}`,
  );
  // The check for drift reports an edited image.
  if (!isSameTag(Config.Image, tag)) return undefined;
  const [image, tagged] = await Promise.all([findImage(id), findImage(tag)]);
  const known = image.RepoDigests?.find((it) => repositoryOf(it) === repositoryOf(tag));
  const digest = known?.split("@")[1];
  return { container: containerName(sample), id, digest, isTagged: tagged.Id === id };
}
