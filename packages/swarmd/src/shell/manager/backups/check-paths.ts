// Asks the nodes whether a restore would fill the wrong directory, or replace one that it does not name.

import { relative } from "node:path/posix";
import type { RestoreStep } from "@swarmkit/spec/backups";
import { isWithin } from "@swarmkit/spec/directories";
import {
  findExpectation,
  isUnmounted,
  listInnerMounts,
  type MissingMount,
  type ReplacedMount,
} from "../../../core/backups/restores/restore-paths.ts";
import type { Load, RestoreRequest } from "../../../core/backups/restores/restore-types.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { inspectOnNodes } from "../local-data/survey-paths.ts";
import { type JobContext, volumesOn } from "./job-context.ts";
import { inspectOn } from "./shared-directories.ts";

const witnessesMax = 10;
const answerMsMax: Millis = 5000;

/** Returns the paths that would be filled below the bare mount point of a share or a disk. */
export async function listMissingMounts(
  context: JobContext,
  request: RestoreRequest,
  loads: readonly Load[],
): Promise<readonly MissingMount[]> {
  const missing: MissingMount[] = [];
  for (const load of loads)
    for (const fill of load.fills.filter(({ kind }) => kind === "path")) {
      const { name } = fill;
      const expected = findExpectation(request, load, name, await inspectOn(context, load, name));
      if (expected === undefined) continue;
      if (expected.kind === "unknown" && !(await isShareElsewhere(context, load, name))) continue;
      const disk = expected.kind === "disk" ? expected : undefined;
      if (disk && !isUnmounted(disk, await inspectOn(context, load, disk.mountPoint))) continue;
      missing.push({ ...load, ...fill, mountPoint: disk?.mountPoint });
    }
  return missing;
}

async function isShareElsewhere(context: JobContext, load: Load, name: string): Promise<boolean> {
  const nodes = context.store
    .view()
    .find("node", { by: "all" })
    .filter(({ id, status }) => id !== load.nodeId && status.state === "READY")
    .slice(0, witnessesMax);
  const answers = await inspectOnNodes(context, { name, nodes, answerMsMax }, context.signal);
  return [...answers.values()].some(({ isLocal }) => isLocal === false);
}

/** Returns the mounts with files that the step replaces only because they lie inside its directory. */
export async function listReplacedMounts(
  context: JobContext,
  step: RestoreStep,
  steps: readonly RestoreStep[],
): Promise<readonly ReplacedMount[]> {
  const mounts = step.kind === "path" ? listInnerMounts(context.store.view(), step) : [];
  if (mounts.length === 0) return [];
  const filled = steps.filter(({ site }) => site === step.site).map(({ name }) => name);
  const outer = await inspectOn(context, step, step.name);
  const replaced: ReplacedMount[] = [];
  for (const mount of mounts) {
    // Of nested directories, the innermost decides what the mount gets.
    if (filled.some((it) => it.length > step.name.length && isWithin(mount.path, it))) continue;
    const inner = await inspectOn(context, step, mount.path);
    // A file system that is mounted inside the directory stays as it is.
    if (!inner.hasFiles || inner.isBare || inner.mountPoint !== outer.mountPoint) continue;
    const query = { subpath: relative(step.name, mount.path) };
    const call = { volume: step.staging, operation: "inspect", query } as const;
    const { hasFiles } = await volumesOn(context, step).ask(call, context.signal);
    replaced.push({ ...mount, isEmptied: !hasFiles });
  }
  return replaced;
}
