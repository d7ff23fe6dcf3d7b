// The managers check a deployer's volumes by their names, but only the engine knows what a name already stands for.
import type { Mount, Task } from "@swarmkit/proto/types";
import { type Labels, readLabel } from "@swarmkit/spec/labels";
import { composeLabels } from "@swarmkit/spec/local-data-operations";
import { noProcessesConstraint } from "@swarmkit/spec/policies";
import { stackLabel } from "@swarmkit/spec/stack";
import type { Engine } from "../engine.ts";
import type { ExistingVolume } from "./volume-conflict.ts";

/** Returns why a deployer's task may not mount one of its volumes. The leader's constraint marks such a task. */
export async function findForeignVolume(
  engine: Pick<Engine, "findVolume">,
  task: Task,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { container, placement } = task.spec;
  if (container === undefined || !placement?.constraints.includes(noProcessesConstraint))
    return undefined;
  const stack =
    readLabel(task.serviceAnnotations.labels, stackLabel) ??
    readLabel(container.labels, stackLabel);
  for (const { source } of container.mounts.filter(isPlainVolume)) {
    const existing = await engine.findVolume(source, signal);
    const why = existing && describeForeign(existing, stack);
    if (why !== undefined) {
      const remedy = "roll the service back, or use another volume name";
      return `volume ${source} already exists on this node and ${why}, so a deployer's service may not mount it: ${remedy}`;
    }
  }
  return undefined;
}

/** A mount with a driver or options is an administrator's, and `ensureVolume` compares it with the volume. */
function isPlainVolume({ source, type, volumeOptions }: Mount): boolean {
  return (
    type === "VOLUME" &&
    source !== "" &&
    isPlain(volumeOptions?.driverConfig?.name, volumeOptions?.driverConfig?.options)
  );
}

function isPlain(driver = "", options: Labels | null = {}): boolean {
  return ["", "local"].includes(driver) && Object.keys(options ?? {}).length === 0;
}

function describeForeign(
  { Driver, Labels, Options }: ExistingVolume & { readonly Labels?: Labels | null },
  stack: string | undefined,
): string | undefined {
  if (!isPlain(Driver, Options)) return "has a driver or driver options";
  // A stack takes over the volumes of the Compose project that had its name.
  const owner =
    readLabel(Labels ?? undefined, stackLabel) ??
    readLabel(Labels ?? undefined, composeLabels.project);
  const isForeign = owner !== undefined && stack !== undefined && owner !== stack;
  return isForeign ? "belongs to another stack or Compose project" : undefined;
}
