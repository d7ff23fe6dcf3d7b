// Mounts in the syntax of `docker run -v`: SOURCE:TARGET[:OPTION[,OPTION…]].
import type { Mount, MountType } from "@swarmkit/proto/types";
import {
  accept,
  findTargetFault,
  isAbsolute,
  type Parsed,
  refuse,
  splitShortMount,
} from "@swarmkit/spec/parse";
import { parseMountOptions } from "./mount-options.ts";

const bindRemedy = "use SOURCE:TARGET[:OPTIONS], for example /srv/data:/data:ro";
const volumeRemedy = "use NAME:TARGET[:OPTIONS], for example data:/data, or just a path";
const npipeRemedy = "use SOURCE:TARGET, for example \\\\.\\pipe\\a:\\\\.\\pipe\\b";

/** Warns about anonymous volumes, because users have stored databases in them. */
const namelessNote =
  "has no volume name, so it creates an anonymous volume that is removed with its task, unless the service's data is protected; use NAME:PATH to keep the data";

/** Parses a bind mount, `SOURCE:TARGET[:OPTIONS]`. */
export function parseBind(text: string): Parsed<Mount> {
  const { source, target = "", options, extra } = splitShortMount(text, "flag");
  if (source === "" || target === "") {
    return refuse(`"${text}" must specify both a source and a target`, bindRemedy);
  }
  if (!isAbsolute(source)) {
    const remedy = `${bindRemedy}; to mount a volume, use --volume`;
    return refuse(`"${source}" is not an absolute path on the node`, remedy);
  }
  return parseRest(newMount("BIND", source, target), { options, extra, remedy: bindRemedy });
}

/** Parses a Windows named pipe mount, `SOURCE:TARGET`. */
export function parseNpipe(text: string): Parsed<Mount> {
  const { source, target = "", options } = splitShortMount(text, "flag");
  if (source === "" || target === "") {
    return refuse(`"${text}" must specify both a source and a target`, npipeRemedy);
  }
  if (options.length > 0) return refuse(`"${text}" has too many fields`, npipeRemedy);
  return accept(newMount("NPIPE", source, target));
}

/**
 * Parses `NAME:TARGET[:OPTIONS]`, or a bare target for an anonymous volume. A path as the source makes it a bind mount.
 */
export function parseVolume(text: string): Parsed<Mount> {
  const { source, target, options, extra } = splitShortMount(text, "flag");
  if (text === "") return refuse("the path is missing", volumeRemedy);
  if (target === undefined) {
    if (!isAbsolute(source)) return refuse(`"${source}" is not an absolute path`, volumeRemedy);
    return accept(newMount("VOLUME", "", source), namelessNote);
  }
  if (isAbsolute(source) && !source.startsWith("{{")) return parseBind(text);
  if (!isVolumeName(source)) {
    const remedy = `${volumeRemedy}; a name must be at least two characters long and contain only letters, digits, "_", "." and "-"`;
    return refuse(`"${source}" is not a valid volume name`, remedy);
  }
  return parseRest(newMount("VOLUME", source, target), { options, extra, remedy: volumeRemedy });
}

/** Creates a mount with default options. */
export function newMount(type: MountType, source: string, target: string): Mount {
  return { type, source, target, readonly: false, consistency: "DEFAULT" };
}

/** Applies Docker Engine's rule for volume names. Templates are allowed, since they are expanded later. */
export function isVolumeName(name: string): boolean {
  return /^[A-Za-z0-9][A-Za-z0-9_.-]+$/.test(name.replace(/\{\{.*?\}\}/gs, "xx"));
}

interface Rest {
  readonly options: readonly string[];
  readonly extra: readonly string[];
  readonly remedy: string;
}

function parseRest(mount: Mount, { options, extra, remedy }: Rest): Parsed<Mount> {
  const { target } = mount;
  if (!isAbsolute(target)) {
    return refuse(`"${target}" is not an absolute path in the container`, remedy);
  }
  const fault = findTargetFault(mount);
  if (fault !== undefined) return refuse(fault, remedy);
  if (extra.length > 0) return refuse("it has too many colons", remedy);
  if (options.length === 0) return accept(mount);
  return parseMountOptions(mount, options);
}
