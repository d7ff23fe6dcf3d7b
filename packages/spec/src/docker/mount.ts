import type { Mount } from "@swarmkit/proto/types";
import type { TemplateFields } from "../template/template-values.ts";
import { parseTmpfsOptions } from "../tmpfs-options.ts";
import { toDriver } from "./common.ts";
import { fileMode, group, ifSet, integer, word } from "./values.ts";

/** Consistency is omitted, because Docker converts it in neither direction. */
export function toMount(mount: Mount): TemplateFields {
  return group({
    Type: word(mount.type),
    Source: mount.source,
    Target: mount.target,
    ReadOnly: mount.readonly,
    BindOptions: ifSet(mount.bindOptions, (options) =>
      group({
        Propagation: word(options.propagation),
        NonRecursive: options.nonrecursive,
        CreateMountpoint: options.createmountpoint,
        ReadOnlyNonRecursive: options.readonlynonrecursive,
        ReadOnlyForceRecursive: options.readonlyforcerecursive,
      }),
    ),
    VolumeOptions: ifSet(mount.volumeOptions, (options) =>
      group({
        NoCopy: options.nocopy,
        Labels: { entries: options.labels },
        Subpath: options.subpath,
        DriverConfig: toDriver(options.driverConfig),
      }),
    ),
    TmpfsOptions: ifSet(mount.tmpfsOptions, (options) =>
      group({
        SizeBytes: integer(options, "sizeBytes"),
        Mode: fileMode(options.mode),
        Options: parseTmpfsOptions(options.options).map(splitOption),
      }),
    ),
  });
}

/** Splits an option into its name and optional value. */
function splitOption(option: string): readonly string[] {
  const at = option.indexOf("=");
  return at === -1 ? [option] : [option.slice(0, at), option.slice(at + 1)];
}
