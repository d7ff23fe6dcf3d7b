import type { DeepPartial, Mount, MountBindOptions } from "@swarmkit/proto/types";
import { mountDriver } from "./common.ts";
import { message, named } from "./message.ts";
import { convert, type Shape, since } from "./shape.ts";
import { fileMode, flag, int64, list, text, textMap, texts, wordOf } from "./values.ts";

const types = {
  bind: "BIND",
  volume: "VOLUME",
  tmpfs: "TMPFS",
  npipe: "NPIPE",
  cluster: "CLUSTER",
} as const;

const propagations = {
  rprivate: "RPRIVATE",
  private: "PRIVATE",
  rshared: "RSHARED",
  shared: "SHARED",
  rslave: "RSLAVE",
  slave: "SLAVE",
} as const;

const bindFields = message<DeepPartial<MountBindOptions>>("mount.BindOptions", {
  propagation: wordOf(propagations, {
    goType: "mount.Propagation",
    anyCase: true,
    refusal: (word) => `invalid MountPropagation: ${JSON.stringify(word)}`,
  }),
  nonrecursive: named("NonRecursive", flag),
  // Docker returns the next three fields but ignores them in requests. They are read here so that clients can unset
  // them.
  createmountpoint: named("CreateMountpoint", flag),
  readonlynonrecursive: named("ReadOnlyNonRecursive", flag),
  readonlyforcerecursive: named("ReadOnlyForceRecursive", flag),
});

/** Empty bind options are treated as unset. */
const bindOptions = convert(bindFields, (given) =>
  Object.values(given).every((value) => value === undefined) ? undefined : given,
);

/** SwarmKit stores the options as a JSON string. */
const tmpfsOptions = convert(list(texts), (options) =>
  options.length === 0 ? undefined : JSON.stringify(options),
);

export const mount: Shape<DeepPartial<Mount>> = message("mount.Mount", {
  type: wordOf(types, {
    goType: "mount.Type",
    anyCase: true,
    refusal: (word) => `invalid MountType: ${JSON.stringify(word)}`,
  }),
  source: text,
  target: text,
  readonly: named("ReadOnly", flag),
  bindOptions,
  volumeOptions: message("mount.VolumeOptions", {
    nocopy: named("NoCopy", flag),
    labels: textMap,
    subpath: text,
    driverConfig: mountDriver,
  }),
  tmpfsOptions: message("mount.TmpfsOptions", {
    sizeBytes: int64,
    mode: fileMode,
    options: since(46, tmpfsOptions),
  }),
});
