// The mounts whose paths depend on the checkout, and their paths in a stack's home.

import { posix } from "node:path";
import { getCodec } from "@swarmkit/proto";
import type { Mount, Node } from "@swarmkit/proto/types";
import type { BindSource, Stack, StackService } from "@swarmkit/spec/compose";
import { hostPathOf, type StackHome } from "@swarmkit/spec/directories";
import { joinParts, listParts } from "@swarmkit/spec/pods";
import type { CommandContext } from "../../operations/command/context.ts";
import type { StackFiles } from "../load/load-files.ts";

export type Roots = Pick<StackHome, "directory" | "userDirectory">;

export interface RelativeMount extends BindSource {
  /** The swarm service, and the Compose service, which differ for a sidecar. */
  readonly owner: StackService;
  readonly part: StackService;
  readonly root: keyof Roots;
  /** The path from the root. */
  readonly tail: string;
}

export function mountsOf({ spec }: Pick<StackService, "spec">): readonly Mount[] {
  return (spec.task?.container?.mounts ?? []).map((it) => getCodec("Mount").create(it));
}

export function nameMount({ part, written }: RelativeMount): string {
  return `services.${part.key}.volumes: ${written}`;
}

export function findLocalRoots({ environment }: CommandContext, { loaded }: StackFiles): Roots {
  return {
    directory: loaded.folder,
    userDirectory: environment["HOME"] ?? environment["USERPROFILE"] ?? "",
  };
}

export function listRelativeMounts(
  context: CommandContext,
  files: StackFiles,
  stack: Stack,
): readonly RelativeMount[] {
  const roots = findLocalRoots(context, files);
  const mounts: RelativeMount[] = [];
  for (const owner of stack.services) {
    for (const { service: part } of listParts(owner)) {
      for (const bind of [...part.bindSources, ...listDevices(stack, part)]) {
        const root = findRoot(context, files, bind.written);
        if (root === undefined) continue;
        const tail = posix.relative(toPosix(roots[root]), toPosix(bind.path));
        mounts.push({ ...bind, owner, part, root, tail });
      }
    }
  }
  return mounts;
}

/**
 * Returns the directory that a path depends on, or undefined for an absolute path. `written` has its variables replaced,
 * so a path below `$PWD` or `$HOME` counts as relative if the files use that variable in a path.
 */
function findRoot(
  { environment }: CommandContext,
  { pathVariables }: StackFiles,
  written: string,
): keyof Roots | undefined {
  const startsWithVariable = (name: string): boolean => {
    const value = environment[name];
    if (!value || !pathVariables.has(name)) return false;
    return written === value || written.startsWith(`${value}/`);
  };
  if (written.startsWith("~")) return "userDirectory";
  if (!written.startsWith("/") || startsWithVariable("PWD")) return "directory";
  return startsWithVariable("HOME") ? "userDirectory" : undefined;
}

/** Turns a Windows path into one that `posix.relative` can compare. */
function toPosix(path: string): string {
  return path.startsWith("/") ? path : `/${path.replaceAll("\\", "/")}`;
}

/** Returns the volumes that bind a path with `o: bind`, in the form of bind mounts. */
function listDevices({ declaredVolumes }: Stack, part: StackService): readonly BindSource[] {
  return mountsOf(part).flatMap((mount) => {
    const { place, writtenDevice: written } =
      declaredVolumes.find(({ name }) => name === mount.source) ?? {};
    if (written === undefined) return [];
    return {
      path: hostPathOf(mount),
      written,
      target: mount.target,
      isReadOnly: mount.readonly,
      place,
    };
  });
}

/** Returns the mount's path in a home. */
export function resolveIn(roots: Roots, { path, root, tail }: RelativeMount): string {
  // A root that is unset, or a Windows path, means nothing on a node.
  if (!roots[root].startsWith("/")) return path;
  const resolved = posix.resolve(roots[root], tail);
  // Another spelling of the same path would replace the tasks.
  return path.endsWith("/") && resolved !== "/" ? `${resolved}/` : resolved;
}

/** Returns the service with the paths that its relative mounts have in a home. */
export function relocate(
  owner: StackService,
  relative: readonly RelativeMount[],
  roots: Roots,
): StackService {
  const parts = listParts(owner).map(({ role, service }) => {
    const mounts = mountsOf(service).map((mount) => {
      const found = relative.find(
        ({ part, target }) => part.key === service.key && target === mount.target,
      );
      return found === undefined ? mount : withHostPath(mount, resolveIn(roots, found));
    });
    const task = { ...service.spec.task, container: { ...service.spec.task?.container, mounts } };
    return { role, service: { ...service, spec: { ...service.spec, task } } };
  });
  return joinParts(parts);
}

/** The inverse of `hostPathOf`. */
export function withHostPath(mount: Mount, path: string): Mount {
  const { volumeOptions } = mount;
  if (volumeOptions?.driverConfig === undefined) return { ...mount, source: path };
  const { name, options } = volumeOptions.driverConfig;
  const driverConfig = { name, options: { ...options, device: path } };
  return { ...mount, volumeOptions: { ...volumeOptions, driverConfig } };
}

export interface Destination {
  readonly mount: RelativeMount;
  readonly path: string;
  /** The nodes that can get a task. */
  readonly nodes: readonly Node[];
}

/** False for a device and for a path that starts with a variable. Those deploy without --lenient. */
export function isPlainlyRelative({ part, target, written }: RelativeMount): boolean {
  return !written.startsWith("/") && part.bindSources.some((it) => it.target === target);
}

export function offerUpload({ isReadOnly, written }: RelativeMount): string {
  return isReadOnly && written.startsWith(".")
    ? "use --upload-binds to send it to the nodes, or "
    : "";
}
