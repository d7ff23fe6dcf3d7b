// Loads koffi's native module. koffi's own loader is not used, because it searches directories that a bundle lacks.
import { closeSync, lstatSync, openSync, readSync, type Stats } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import type koffi from "koffi";

/** koffi's API, without the deprecated functions that its JavaScript wrapper adds. */
export type Koffi = Omit<typeof koffi, "introspect" | "resolve">;

/** The path of the running bundle. Defined by the build, and undefined when swarmd runs from source. */
declare const bundlePath: string | undefined;

/** The architectures that have a module, by Node's names. */
export const koffiArchitectures: readonly string[] = ["arm64", "x64"];

/** The module's file name in the bundle's directory. Every release of `swarmctl up` compares the files that start with `swarm`. */
export function nameKoffiFile(architecture: string): string {
  return `swarmd-koffi-${architecture}.node`;
}

/** The module's path among the dependencies of the sources. */
export function findKoffiDependency(architecture: string): string {
  const name = `@koromix/koffi-linux-${architecture}/linux_${architecture}/koffi.node`;
  return createRequire(import.meta.url).resolve(name);
}

let outcome: { readonly koffi: Koffi } | { readonly error: unknown } | undefined;

/**
 * Returns koffi, or throws an error that states the cause. Only the first call tries to load it, because an upgrade may
 * put another release's module at the same path.
 */
export function loadKoffi(): Koffi {
  outcome ??= openModule();
  if ("error" in outcome) throw outcome.error;
  return outcome.koffi;
}

function openModule(): NonNullable<typeof outcome> {
  const module = { exports: {} };
  try {
    process.dlopen(module, findModule());
    return { koffi: module.exports as Koffi };
  } catch (error) {
    return { error };
  }
}

function findModule(): string {
  const { arch, platform } = process;
  if (platform !== "linux" || !koffiArchitectures.includes(arch)) {
    throw new Error(`there is no native module for ${platform} on ${arch}`);
  }
  if (typeof bundlePath === "undefined") return findKoffiDependency(arch);
  const path = join(dirname(bundlePath), nameKoffiFile(arch));
  const file = lstatSync(path, { throwIfNoEntry: false });
  if (file === undefined) throw new Error(`${path} is missing`);
  if (!isProtected(file, lstatSync(bundlePath))) {
    throw new Error(`${path} is writable by users who cannot write ${bundlePath}`);
  }
  if (isTruncated(path, file.size)) throw new Error(`${path} is incomplete`);
  return path;
}

/** dlopen ends the process with SIGBUS on a truncated library. The section headers are the last part of an ELF file. */
function isTruncated(path: string, size: number): boolean {
  const header = Buffer.alloc(64);
  const descriptor = openSync(path, "r");
  try {
    readSync(descriptor, header);
  } finally {
    closeSync(descriptor);
  }
  const [offset, entryBytes, count] = [
    Number(header.readBigUInt64LE(40)),
    header.readUInt16LE(58),
    header.readUInt16LE(60),
  ];
  return header.toString("latin1", 1, 4) === "ELF" && size < offset + entryBytes * count;
}

type Access = Pick<Stats, "uid" | "gid" | "mode">;

/**
 * Whether only root, and those who could change the bundle itself, can change the file. In a shared directory such as
 * /tmp, anyone can put a file beside the bundle.
 */
function isProtected(file: Access, bundle: Access): boolean {
  const writers = file.mode & 0o022;
  const sharedWriters = bundle.mode & (file.gid === bundle.gid ? 0o022 : 0o002);
  return (file.uid === 0 || file.uid === bundle.uid) && (writers & ~sharedWriters) === 0;
}
