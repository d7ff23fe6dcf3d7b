// Compose keeps a service's anonymous volumes, but a task takes its own with it. A deployment says so when such a volume
// first appears, and again before it replaces a task that has files in one.
import type { Finding, ServiceSpec } from "@swarmkit/proto/types";
import { describePath, toWarning } from "@swarmkit/spec/local-data-operations";
import { stackOf } from "@swarmkit/spec/stack";
import type { CommandContext } from "../../operations/command/context.ts";
import { sampleImageVolumes } from "../../operations/local-data/check-image-volumes.ts";
import { type ImageVolume, isEmptyVolume } from "../../operations/local-data/image-volumes.ts";
import { describeTask } from "../../operations/task/find-running.ts";
import type { StackPlan } from "../../stack/plan/plan.ts";

/** The services whose tasks the plan replaces or creates. */
function listChanged({ services }: StackPlan): readonly ServiceSpec[] {
  return services.flatMap((step) =>
    step.kind === "keep" || (step.kind === "update" && !step.changes.replacesTasks)
      ? []
      : step.spec,
  );
}

/** Returns the anonymous volumes of the changed services' running tasks, from the files or from the images. */
export async function findAnonymousVolumes(
  context: CommandContext,
  plan: StackPlan,
): Promise<readonly ImageVolume[]> {
  const pruned = plan.removals.filter(({ kind }) => kind === "service");
  const names = [...listChanged(plan).map(({ annotations }) => annotations), ...pruned].map(
    ({ name }) => name,
  );
  return await sampleImageVolumes(context, names, { withDeclared: true });
}

export async function findLosses(
  context: CommandContext,
  volumes: readonly ImageVolume[],
): Promise<readonly Finding[]> {
  const areEmpty = await Promise.all(
    volumes.map((volume) => isEmptyVolume(context, volume).catch(() => false)),
  );
  return volumes
    .filter((_, index) => !areEmpty[index])
    .map((volume) => {
      const { nodeId, path, sidecar, task } = volume;
      const name = `${stackOf({ spec: { annotations: task.serviceAnnotations } })}_${keyOf(volume)}`;
      const save = `swarmctl task cp${sidecar && ` --container ${sidecar}`} ${describeTask(task)}:${path}/. - | swarmctl volume import ${name} --node ${nodeId}`;
      const subject = `the files in ${describe(volume)}`;
      return toWarning(
        "dropped-volume",
        subject,
        `this deployment discards ${subject}`,
        `to keep them, first run '${save}', and ${adviseKey(volume)}`,
      );
    });
}

/** An image's volume inside a named one has a warning of its own. */
export function describeNewVolumes(
  before: readonly ImageVolume[],
  after: readonly ImageVolume[],
): readonly Finding[] {
  const known = new Set(before.map(describe));
  return after
    .filter((volume) => !known.has(describe(volume)) && volume.outerVolume === undefined)
    .map((volume) =>
      toWarning(
        "dropped-volume",
        describe(volume),
        `${describe(volume)} loses its data with every restart or update, unlike under Compose`,
        adviseKey(volume),
      ),
    );
}

function describe({ path, sidecar, task }: ImageVolume): string {
  return `the anonymous volume of ${task.serviceAnnotations.name} at ${describePath(sidecar, path)}`;
}

function keyOf({ path, sidecar, task }: ImageVolume): string {
  return `${sidecar || task.serviceAnnotations.name.replace(/^.*?_/, "")}${path}`.replace(
    /[^\w]+/g,
    "-",
  );
}

function adviseKey(volume: ImageVolume): string {
  const key = keyOf(volume);
  return `add '${key}:${volume.path}' to the service's volumes and '${key}:' to the top-level volumes, or use a tmpfs for temporary files`;
}
