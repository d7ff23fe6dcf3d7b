// Builds the images of a stack's services with the user's Docker. Nothing reaches the swarm until the plan is applied.

import { getCodec } from "@swarmkit/proto";
import type { Node, ProjectImage, ServiceSpec } from "@swarmkit/proto/types";
import { defaultPlacement, meetsConstraints } from "@swarmkit/spec";
import type { StackService } from "@swarmkit/spec/compose";
import { formatPlatform, toPlacementPlatform } from "@swarmkit/spec/images";
import { hasFeature } from "@swarmkit/spec/policies";
import { CliError } from "../../base/errors.ts";
import { formatElapsed } from "../../format/progress.ts";
import { marks } from "../../format/style.ts";
import type { BuildCommand } from "../../local/local-engine.ts";
import type { SavedImage } from "../../local/saved-image.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type LocalImage, toLocalImage, toSwarmName } from "../../operations/images/push-image.ts";
import { foldsBuilds, withFoldedLog } from "./build-log.ts";

/** The images of one deployment, by service name. Services can share one. */
export class BuiltImages {
  readonly #byService = new Map<string, LocalImage>();
  readonly #folded: string[] = [];

  /** A line for each build whose log was folded. */
  get folded(): readonly string[] {
    return this.#folded;
  }

  get all(): readonly LocalImage[] {
    return [...new Set(this.#byService.values())];
  }

  /** Returns, by service name, a function that pins the image. */
  get changes(): ReadonlyMap<string, (spec: ServiceSpec) => ServiceSpec> {
    return new Map(
      [...this.#byService].map(([name, image]) => [name, (spec) => withImage(spec, image)]),
    );
  }

  async build(
    context: CommandContext,
    services: readonly StackService[],
    nodes: readonly Node[],
    isQuiet: boolean,
  ): Promise<void> {
    const byName = new Map<string, LocalImage>();
    for (const service of orderBuilds(services)) {
      const { build, key } = service;
      if (build === undefined || byName.has(build.image)) continue;
      const platform = choosePlatform(context, service, nodes);
      const [words, startedMs] = [["--platform", platform, ...build.words], context.now()];
      const name = toSwarmName(build.image, build.pushedName);
      const command = { ...build, words, usesLocalImages: build.needs.length > 0 };
      const subject = `${build.image} for ${platform}`;
      const saved = await runBuild(context, command, `Building ${subject}`, isQuiet).catch(
        (error: unknown) => {
          if (!(error instanceof CliError) || error.kind !== "failed") throw error;
          throw new CliError("failed", { ...error.parts, what: `cannot build services.${key}` });
        },
      );
      if (foldsBuilds(context))
        this.#folded.push(
          `${marks.good} Built ${subject} (${formatElapsed(context.now() - startedMs)})`,
        );
      const image = await toLocalImage(saved, { wanted: build.image, name }, nodes);
      byName.set(build.image, image);
      this.#byService.set(service.name, image);
    }
    // As in Compose, a service without `build` can use the image that another service builds.
    for (const { name, spec } of services) {
      const image = byName.get(spec.task?.container?.image ?? "");
      if (image !== undefined) this.#byService.set(name, image);
    }
  }

  async discard(): Promise<void> {
    await Promise.all(this.all.map(({ saved }) => saved.discard()));
  }
}

async function runBuild(
  context: CommandContext,
  command: BuildCommand,
  title: string,
  isQuiet: boolean,
): Promise<SavedImage> {
  const engine = await context.openLocalEngine();
  const build = (onOutput?: (text: string) => void): Promise<SavedImage> =>
    engine.build(command, { onOutput, signal: context.signal });
  if (isQuiet) return await build(() => undefined);
  if (foldsBuilds(context)) return await withFoldedLog(context, title, build);
  context.report({ kind: "progress", text: title });
  return await build();
}

/** Puts each service after those whose images its build uses. */
function orderBuilds(services: readonly StackService[]): readonly StackService[] {
  const [seen, ordered] = [new Set<string>(), [] as StackService[]];
  const visit = (service: StackService): void => {
    if (seen.has(service.key)) return;
    seen.add(service.key);
    for (const other of services) if (service.build?.needs.includes(other.key)) visit(other);
    ordered.push(service);
  };
  for (const service of services) visit(service);
  return ordered;
}

/** An image has one platform: the service's own, or the most common one among the nodes that may run it. */
function choosePlatform(
  { report }: CommandContext,
  { build, key, spec }: StackService,
  nodes: readonly Node[],
): string {
  if (build?.platform !== undefined) return build.platform;
  const { task } = getCodec("ServiceSpec").create(spec);
  const capable = nodes.filter((node) => hasFeature(node, "pushed-images"));
  const eligible = capable.filter((node) => meetsConstraints(task, node));
  const platforms = (eligible.length > 0 ? eligible : capable).flatMap(
    ({ description }) => description?.platform ?? [],
  );
  const groups = [...Map.groupBy(platforms, formatPlatform)].sort(
    ([left, a], [right, b]) => b.length - a.length || (left < right ? -1 : 1),
  );
  const [chosen] = groups[0] ?? [];
  if (chosen === undefined) {
    const remedy =
      "run a current swarmd with the docker executor on a node, or push the image to a registry";
    throw new CliError("failed", {
      what: `cannot build services.${key}`,
      why: "no node can run pushed images",
      remedy,
    });
  }
  if (groups.length > 1)
    report({
      kind: "note",
      text: `the nodes differ, so services.${key} runs only on ${chosen}; set platform to choose`,
    });
  return chosen;
}

export function withImage(spec: ServiceSpec, { reference, saved }: LocalImage): ServiceSpec {
  const platforms = [toPlacementPlatform(saved.platform)];
  return withPinnedImage(spec, { image: reference, platforms });
}

export function withPinnedImage(
  spec: ServiceSpec,
  { image, platforms }: Pick<ProjectImage, "image" | "platforms">,
): ServiceSpec {
  const { container, placement = defaultPlacement } = spec.task;
  return {
    ...spec,
    task: {
      ...spec.task,
      container: container && { ...container, image },
      placement: { ...placement, platforms },
    },
  };
}
