// Compose keeps a service's anonymous volumes, but a task takes its own with it. A deployment says so when such a volume
// first appears, and again before it replaces a task that has files in one.

import type { Finding, ServiceSpec } from "@swarmkit/proto/types";
import { describePath, toWarning } from "@swarmkit/spec/local-data-operations";
import { formatShellLine } from "@swarmkit/spec/parse";
import { splitMark } from "@swarmkit/spec/pods";
import { stackOf } from "@swarmkit/spec/stack";
import type { CommandContext } from "../../operations/command/context.ts";
import { sampleImageVolumes } from "../../operations/local-data/check-image-volumes.ts";
import { type ImageVolume, isEmptyVolume } from "../../operations/local-data/image-volumes.ts";
import { describeTask } from "../../operations/task/find-running.ts";
import type { StackPlan } from "../../stack/plan/plan.ts";

interface MountPoint extends Pick<ImageVolume, "path" | "sidecar"> {
  readonly service: string;
}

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

/** `canCancel` is whether the user can still act before the tasks are replaced. */
export async function findLosses(
  context: CommandContext,
  volumes: readonly ImageVolume[],
  { canCancel }: { readonly canCancel: boolean },
): Promise<readonly Finding[]> {
  const areEmpty = await Promise.all(
    volumes.map((volume) => isEmptyVolume(context, volume).catch(() => false)),
  );
  return volumes
    .filter((_, index) => !areEmpty[index])
    .map((volume) => {
      const { nodeId, path, sidecar, task } = volume;
      const point = toMountPoint(volume);
      const name = `${stackOf({ spec: { annotations: task.serviceAnnotations } })}_${keyOf(point)}`;
      const save = `swarmctl task cp${sidecar && ` --container ${sidecar}`} ${formatShellLine([`${describeTask(task)}:${path}/.`])} - | swarmctl volume import ${name} --node ${nodeId}`;
      const subject = `the files in ${describe(point)}`;
      return toWarning(
        "dropped-volume",
        subject,
        `this deployment discards ${subject}`,
        canCancel
          ? `to keep them, first run '${save}', and ${adviseKey(point)}`
          : `it is too late to save them; to keep future data, ${adviseKey(point)}`,
      );
    });
}

/** The volumes that the files add are known before the deployment, even if it does not wait or starts no task. */
export function describeDeclaredVolumes({ services }: StackPlan): readonly Finding[] {
  return services.flatMap((step) => {
    if (step.kind === "keep") return [];
    const before = step.kind === "create" ? [] : listDeclared(step.service.spec);
    return describeAdded(before, listDeclared(step.spec));
  });
}

/** An image's volumes are known only once a task runs. One inside a named volume has a warning of its own. */
export async function findNewImageVolumes(
  context: CommandContext,
  plan: StackPlan,
  before: readonly ImageVolume[],
): Promise<readonly Finding[]> {
  const names = listChanged(plan).map(({ annotations }) => annotations.name);
  const after = (await sampleImageVolumes(context, names)).filter((it) => !it.outerVolume);
  return describeAdded(before.map(toMountPoint), after.map(toMountPoint));
}

function describeAdded(
  before: readonly MountPoint[],
  after: readonly MountPoint[],
): readonly Finding[] {
  const known = new Set(before.map(describe));
  return after
    .filter((point) => !known.has(describe(point)))
    .map((point) =>
      toWarning(
        "dropped-volume",
        describe(point),
        `${describe(point)} loses its data with every restart or update, unlike under Compose`,
        adviseKey(point),
      ),
    );
}

function listDeclared({ annotations, task }: ServiceSpec): readonly MountPoint[] {
  return (task.container?.mounts ?? [])
    .filter(({ source, type }) => type === "VOLUME" && source === "")
    .map(({ target }) => splitMark(target))
    .map(([sidecar, path]) => ({ service: annotations.name, sidecar, path }));
}

function toMountPoint({ path, sidecar, task }: ImageVolume): MountPoint {
  return { service: task.serviceAnnotations.name, sidecar, path };
}

function describe({ path, service, sidecar }: MountPoint): string {
  return `the anonymous volume of ${service} at ${describePath(sidecar, path)}`;
}

function keyOf({ path, service, sidecar }: MountPoint): string {
  return `${sidecar || service.replace(/^.*?_/, "")}${path}`.replace(/[^\w]+/g, "-");
}

function adviseKey(point: MountPoint): string {
  const key = keyOf(point);
  return `add '${key}:${point.path}' to the service's volumes and '${key}:' to the top-level volumes, or use a tmpfs for temporary files`;
}
