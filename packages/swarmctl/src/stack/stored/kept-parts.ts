// The swarm stores neither build contexts nor the files of secrets. A deployment of stored files keeps what was made
// from them.

import { getCodec } from "@swarmkit/proto";
import type { ProjectImage } from "@swarmkit/proto/types";
import type { LoadedProject, Problems, Stack, StackService } from "@swarmkit/spec/compose";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { withPinnedImage } from "../load/build-images.ts";
import { loadData } from "../load/load-data.ts";
import { isVersionOf, type WantedData } from "../plan/data-plan.ts";
import type { PlanInput } from "../plan/plan.ts";
import { unfoldStack } from "../plan/pod-parts.ts";

const remedy = "deploy from the project's directory";

/** Only a build would read these variables, so they may be unset. */
export function withoutBuildSecrets(loaded: LoadedProject): LoadedProject {
  const { secrets, services } = loaded.project;
  const names = [...services.values()]
    .flatMap(({ build }) => build?.secrets ?? [])
    .map(({ source }) => secrets.get(source)?.environment);
  return {
    ...loaded,
    lookupAt: (place, name) =>
      loaded.lookupAt(place, name) ?? (names.includes(name) ? "" : undefined),
  };
}

/** Like `loadData`. */
export async function loadStoredData(
  context: CommandContext,
  stack: Stack,
  problems: Problems,
): Promise<readonly WantedData[]> {
  const fromFiles = stack.secrets.filter(({ source }) => source.kind === "file");
  const { secrets: present } = await context.client.call("ListSecrets", {});
  const kept = fromFiles.flatMap(({ isNamed, key, name, place, spec = {} }): WantedData[] => {
    if (present.some((secret) => isVersionOf(name, secret)))
      return [{ kind: "secret", name, isNamed, spec, data: new Uint8Array(), isKept: true }];
    const why = "the stack has no such secret, and the files of secrets are not stored";
    problems.refuse(place, { what: `secrets.${key} cannot be used`, why, remedy });
    return [];
  });
  const secrets = stack.secrets.filter((secret) => !fromFiles.includes(secret));
  return [...kept, ...(await loadData(context, { ...stack, secrets }, problems))];
}

/** Returns the built images of a plan. */
export function listBuiltImages({ images, stack }: PlanInput): readonly ProjectImage[] {
  return selectBuilt(unfoldStack(stack).services).flatMap(({ name, spec }) => {
    const task = images.get(name)?.(getCodec("ServiceSpec").create(spec)).task;
    const [image, platforms = []] = [task?.container?.image, task?.placement?.platforms];
    return image === undefined ? [] : { service: name, image, platforms };
  });
}

/**
 * Returns, by service name, a function that sets the image that was built with the files. The image that the service
 * runs now may be a deployer's, and must not get the rights of an administrator's files.
 */
export function keepBuiltImages(
  parts: readonly StackService[],
  images: readonly ProjectImage[],
): PlanInput["images"] {
  return new Map(
    selectBuilt(parts).map(({ key, name }) => {
      const built = images.find(({ service }) => service === name);
      if (built !== undefined) return [name, (spec) => withPinnedImage(spec, built)];
      const why = "its image was not built with these files, and build contexts are not stored";
      throw new CliError("failed", { what: `cannot build services.${key}`, why, remedy });
    }),
  );
}

/** A service can use the image that another one builds. */
function selectBuilt(parts: readonly StackService[]): readonly StackService[] {
  const images = parts.flatMap(({ build }) => build?.image ?? []);
  return parts.filter(({ spec }) => images.includes(spec.task?.container?.image ?? ""));
}
