// The swarm stores neither build contexts nor the files of secrets. A deployment of stored files keeps what was made
// from them.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { defaultPlacement } from "@swarmkit/spec";
import type { LoadedProject, Problems, Stack, StackService } from "@swarmkit/spec/compose";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { loadData } from "../load/load-data.ts";
import { isVersionOf, type WantedData } from "../plan/data-plan.ts";
import { unfoldPresent } from "../plan/pod-parts.ts";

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

/** Returns, by service name, a function that sets the image that the service runs now. */
export function keepBuiltImages(
  parts: readonly StackService[],
  deployed: ReadonlyMap<string, Service>,
): ReadonlyMap<string, (spec: ServiceSpec) => ServiceSpec> {
  const present = unfoldPresent(deployed, parts);
  const images = parts.flatMap(({ build }) => build?.image ?? []);
  const built = parts.filter(({ spec }) => images.includes(spec.task?.container?.image ?? ""));
  return new Map(
    built.map(({ key, name }) => {
      const running = present.get(name)?.spec.task;
      if (running !== undefined) return [name, (spec) => withImageOf(running, spec)];
      const why = "it has no image yet, and build contexts are not stored";
      throw new CliError("failed", { what: `cannot build services.${key}`, why, remedy });
    }),
  );
}

function withImageOf(running: ServiceSpec["task"], spec: ServiceSpec): ServiceSpec {
  const { container, placement = defaultPlacement } = spec.task;
  const task = {
    ...spec.task,
    container: container && { ...container, image: running.container?.image ?? "" },
    placement: { ...placement, platforms: running.placement?.platforms ?? [] },
  };
  return { ...spec, task };
}
