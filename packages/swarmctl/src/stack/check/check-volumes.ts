// Rejects volume changes that cannot be applied. A deployment never deletes a volume to match the files.
import type { Mount, TaskSpec } from "@swarmkit/proto/types";
import type { Problems, Stack, StackVolume } from "@swarmkit/spec/compose";
import { toPlainMount } from "@swarmkit/spec/kept-mounts";
import { stackLabel } from "@swarmkit/spec/stack";
import type { StackPlan } from "../plan/plan.ts";
import { byName, ofStack, type Present } from "../present.ts";

type Noting = Pick<Problems, "refuse" | "cannot">;

export function checkVolumes(
  plan: StackPlan,
  stack: Stack,
  present: Present,
  problems: Noting,
): void {
  const declared = new Map(stack.declaredVolumes.map((volume) => [volume.name, volume]));
  for (const step of plan.volumes) {
    const volume = declared.get(step.spec.annotations.name);
    if (volume === undefined || step.kind === "create") continue;
    if (step.volume.pendingDelete) {
      problems.refuse(volume.place, {
        what: `volumes.${volume.key} cannot be used`,
        why: `volume ${volume.name} is being deleted`,
        remedy: "deploy again when 'swarmctl volume ls' no longer lists it",
      });
    } else if (step.kind === "conflict") {
      const remove = `remove the stack and then the volume: swarmctl volume rm ${volume.name}`;
      problems.refuse(volume.place, cannotChange(volume, step.fields, remove));
    }
  }
  const created = findCreatedVolumes(stack, present);
  const known = new Set([...byName(present.volumes).keys()]);
  for (const { spec } of plan.volumes) known.add(spec.annotations.name);
  for (const step of plan.services) {
    for (const mount of step.kind === "keep" ? [] : mountsOf(step.spec.task)) {
      const volume = declared.get(mount.source);
      if (mount.type === "CLUSTER") checkExists(mount, known, step.wanted, problems);
      else if (volume?.isExternal === false) checkLocal(volume, mount, created, problems);
    }
  }
}

function checkExists(
  { source }: Mount,
  known: ReadonlySet<string>,
  { key, place, keyPlaces }: Stack["services"][number],
  problems: Noting,
): void {
  if (known.has(source) || source.startsWith("group:") || source.includes("{{")) return;
  problems.refuse(keyPlaces.get("volumes") ?? place, {
    what: `services.${key}.volumes cannot be used`,
    why: `cluster volume ${source} does not exist`,
    remedy: `create it: swarmctl volume create ${source}`,
  });
}

/** The engine creates a volume once and ignores the options of later mounts. */
function checkLocal(
  volume: StackVolume,
  mount: Mount,
  created: ReadonlyMap<string, readonly Mount[]>,
  problems: Noting,
): void {
  const differences = (created.get(mount.source) ?? []).map((old) => findDifferences(old, mount));
  const [fields] = differences.sort((left, right) => left.length - right.length);
  if (mount.type !== "VOLUME" || fields === undefined || fields.length === 0) return;
  const remove = `remove the stack and run 'swarmctl volume rm ${volume.name} --node NODE --force' for each node`;
  const text = cannotChange(volume, fields, remove);
  if (fields.some((field) => !field.startsWith("labels."))) problems.refuse(volume.place, text);
  else {
    const remedy =
      "the labels of an existing volume cannot be changed: use --lenient to keep the old labels, or use a new name to create a new volume";
    problems.cannot(volume.place, { ...text, remedy });
  }
}

/**
 * Returns, by volume name, the mounts of stack services that have started a container. A spec whose tasks were all
 * rejected created no volume, so it must not block a return to the old options.
 */
function findCreatedVolumes(stack: Stack, present: Present): ReadonlyMap<string, readonly Mount[]> {
  const tasks = Map.groupBy(present.tasks, ({ serviceId }) => serviceId);
  const mounts = ofStack(present.services, stack.name).flatMap(({ id, spec }) => {
    const started = (tasks.get(id) ?? []).filter(
      ({ status }) => status.state === "RUNNING" || Boolean(status.container?.containerId),
    );
    return mountsOf(spec.task).filter(
      (mount) =>
        mount.volumeOptions?.labels[stackLabel] !== undefined &&
        started.some((task) =>
          mountsOf(task.spec).some(
            (one) => one.source === mount.source && findDifferences(one, mount).length === 0,
          ),
        ),
    );
  });
  return Map.groupBy(mounts, ({ source }) => source);
}

/** Returns only keys, because option values may be passwords. */
function findDifferences(left: Mount, right: Mount): readonly string[] {
  const [old, next] = [describe(left), describe(right)];
  return [...new Set([...old.keys(), ...next.keys()])].filter(
    (key) => old.get(key) !== next.get(key),
  );
}

function describe(mount: Mount): ReadonlyMap<string, string> {
  const { driverConfig, labels = {} } = toPlainMount(mount).volumeOptions ?? {};
  const below = (key: string, values: Readonly<Record<string, string>>): [string, string][] =>
    Object.entries(values).map(([name, value]) => [`${key}.${name}`, value]);
  return new Map([
    ["driver", driverConfig?.name || "local"],
    ...below("driver_opts", driverConfig?.options ?? {}),
    ...below("labels", labels),
  ]);
}

function cannotChange(
  { key, name }: StackVolume,
  fields: readonly string[],
  remove: string,
): Parameters<Noting["refuse"]>[1] {
  return {
    what: `volumes.${key} cannot be changed`,
    why: `volume ${name} was deployed with different settings (${fields.join(", ")})`,
    remedy: `use a new name to create a new volume or, if you no longer need the data, ${remove}`,
  };
}

function mountsOf({ container }: TaskSpec): readonly Mount[] {
  return container?.mounts ?? [];
}
