// The `volumes` key of a service: `[SOURCE:]TARGET[:OPTIONS]`, or a mapping.
import { cleanPath } from "../../clean-path.ts";
import {
  accept,
  isPropagationMode,
  type Parsed,
  propagationModes,
  refuse,
  splitShortMount,
} from "../../parse/index.ts";
import { type Pairs, pairs } from "../shape/dictionary.ts";
import { list } from "../shape/list.ts";
import { withWritten } from "../shape/origin.ts";
import { record } from "../shape/record.ts";
import { bytes, choice, text, truth } from "../shape/scalars.ts";
import { type Reading, type Shape, take } from "../shape/shape.ts";
import { isInOtherHome, isWindowsPath, resolveMountSource } from "../source/paths.ts";
import type { Tree } from "../source/tree.ts";
import { modeNumber } from "./common.ts";

export interface ComposeMount {
  readonly type: "bind" | "volume" | "tmpfs" | "cluster" | "npipe" | "image";
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  readonly consistency?: string;
  readonly bind?: BindOptions;
  readonly volume?: VolumeOptions;
  readonly tmpfs?: { readonly size?: string; readonly mode?: number };
  readonly image?: { readonly subpath?: string };
  readonly cluster?: object;
}

export interface BindOptions {
  readonly selinux?: string;
  readonly propagation?: string;
  /** Unless this is false, the source path is created on the node. */
  readonly create_host_path?: boolean;
  readonly recursive?: "enabled" | "disabled" | "writable" | "readonly";
}

export interface VolumeOptions {
  readonly labels?: Pairs;
  readonly nocopy?: boolean;
  readonly subpath?: string;
}

const longMount: Shape<ComposeMount> = record<ComposeMount>(
  {
    type: choice("bind", "volume", "tmpfs", "cluster", "npipe", "image"),
    source: text,
    target: text,
    read_only: truth,
    consistency: text,
    bind: record<BindOptions>({
      selinux: text,
      propagation: choice(...propagationModes),
      create_host_path: truth,
      recursive: choice("enabled", "disabled", "writable", "readonly"),
    }),
    volume: record<VolumeOptions>({ labels: pairs, nocopy: truth, subpath: text }),
    tmpfs: record<NonNullable<ComposeMount["tmpfs"]>>({ size: bytes, mode: modeNumber }),
    image: record<NonNullable<ComposeMount["image"]>>({ subpath: text }),
    cluster: record<object>({}),
  },
  {
    required: ["type", "target"],
    short: (tree, reading) =>
      tree.kind === "text" ? take(tree, reading, parseShort(tree.text, reading)) : undefined,
    finish: finishMount,
  },
);

export const mounts: Shape<readonly ComposeMount[]> = list(longMount, {
  keyOf: ({ target }) => target,
});

function finishMount(mount: ComposeMount, tree: Tree, reading: Reading): ComposeMount | undefined {
  const { type, source } = mount;
  const target = cleanTarget(mount.target);
  if (type !== "bind") return { ...mount, target };
  if (source === undefined) {
    const remedy = "set source to a path on the node";
    const parts = {
      what: `${reading.path} cannot be used`,
      why: "a bind mount requires a source",
      remedy,
    };
    reading.problems.refuse(tree.place, parts);
    return undefined;
  }
  const resolved = resolveMountSource(reading.folder, source, reading.home);
  return withWritten(mount, { ...mount, source: resolved, target }, ["source", source]);
}

function cleanTarget(target: string): string {
  return isWindowsPath(target) ? target : cleanPath(target);
}

const example = "use [SOURCE:]TARGET[:ro], for example data:/var/lib/data";

function parseShort(given: string, reading: Reading): Parsed<ComposeMount> {
  const { source: first, target: second, options, extra } = splitShortMount(given, "compose");
  if ([first, second, ...extra].includes("") || (options.length === 1 && options[0] === "")) {
    return refuse("it has an empty field", example);
  }
  if (extra.length > 0) return refuse("it has too many colons", example);
  const [source, target] = second === undefined ? [undefined, first] : [first, second];
  if (!target.startsWith("/") && !isWindowsPath(target)) {
    return refuse(`"${target}" is not an absolute path in the container`, example);
  }
  const mount =
    source !== undefined && isPath(source)
      ? parseBind(source, reading)
      : accept({
          type: "volume" as const,
          ...(source === undefined ? {} : { source }),
          volume: {},
        });
  if (!mount.ok) return mount;
  const complete = addOptions({ ...mount.value, target: cleanTarget(target) }, options);
  if (!complete.ok || source === undefined) return complete;
  return accept(withWritten({}, complete.value, ["source", source]));
}

function isPath(source: string): boolean {
  return /^[./~]/.test(source) || isWindowsPath(source);
}

type Source = Pick<ComposeMount, "type" | "source" | "bind" | "volume">;

function parseBind(source: string, { folder, home }: Reading): Parsed<Source> {
  if (isInOtherHome(folder, source)) {
    return refuse(`"${source}" is in another user's home directory`, "use an absolute path");
  }
  return accept({ type: "bind", source: resolveMountSource(folder, source, home), bind: {} });
}

/** Consistency options for Docker on macOS. They have no effect on Linux. */
const consistencies: ReadonlySet<string> = new Set(["cached", "delegated", "consistent"]);

function addOptions(mount: ComposeMount, options: readonly string[]): Parsed<ComposeMount> {
  let result = mount;
  for (const option of options) {
    const { bind, volume } = result;
    // Zabbix's official Compose files combine both in one option, as in `roz`.
    const [, access = option, selinux] = /^(ro|rw)?([zZ])$/.exec(option) ?? [];
    if (selinux !== undefined) result = { ...result, bind: { ...bind, selinux } };
    if (access === "ro") result = { ...result, read_only: true };
    else if (option === "nocopy" && volume !== undefined) {
      result = { ...result, volume: { ...volume, nocopy: true } };
    } else if (isPropagationMode(option) && bind !== undefined) {
      result = { ...result, bind: { ...bind, propagation: option } };
    } else if (access !== "rw" && selinux === undefined && !consistencies.has(option)) {
      return refuse(`"${option}" is not a valid mount option`, "use ro, or remove it");
    }
  }
  return accept(result);
}
