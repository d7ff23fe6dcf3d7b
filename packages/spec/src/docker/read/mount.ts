import type { DeepPartial, Mount, MountBindOptions } from "@swarmkit/proto/types";
import { mountDriver } from "./common.ts";
import { convert, group, type Shape, since } from "./shape.ts";
import {
  fileMode,
  flag,
  int64,
  list,
  text,
  textMap,
  texts,
  withIntegers,
  wordOf,
} from "./values.ts";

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

const bindFields = group("mount.BindOptions", {
  Propagation: wordOf(propagations, {
    goType: "mount.Propagation",
    anyCase: true,
    refusal: (word) => `invalid MountPropagation: ${JSON.stringify(word)}`,
  }),
  NonRecursive: flag,
  // Docker returns the next three fields but ignores them in requests. They are read here so that clients can unset
  // them.
  CreateMountpoint: flag,
  ReadOnlyNonRecursive: flag,
  ReadOnlyForceRecursive: flag,
});

/** Empty bind options are treated as unset. */
const bindOptions: Shape<DeepPartial<MountBindOptions> | undefined> = convert(
  bindFields,
  (given) => {
    if (Object.values(given).every((value) => value === undefined)) return undefined;
    return {
      propagation: given.Propagation,
      nonrecursive: given.NonRecursive,
      createmountpoint: given.CreateMountpoint,
      readonlynonrecursive: given.ReadOnlyNonRecursive,
      readonlyforcerecursive: given.ReadOnlyForceRecursive,
    };
  },
);

const mountFields = group("mount.Mount", {
  Type: wordOf(types, {
    goType: "mount.Type",
    anyCase: true,
    refusal: (word) => `invalid MountType: ${JSON.stringify(word)}`,
  }),
  Source: text,
  Target: text,
  ReadOnly: flag,
  BindOptions: bindOptions,
  VolumeOptions: group("mount.VolumeOptions", {
    NoCopy: flag,
    Labels: textMap,
    Subpath: text,
    DriverConfig: mountDriver,
  }),
  TmpfsOptions: group("mount.TmpfsOptions", {
    SizeBytes: int64,
    Mode: fileMode,
    Options: since(46, list(texts)),
  }),
});

export const mount: Shape<DeepPartial<Mount>> = convert(mountFields, (given) => {
  const { VolumeOptions: volume, TmpfsOptions: tmpfs } = given;
  return {
    type: given.Type,
    source: given.Source,
    target: given.Target,
    readonly: given.ReadOnly,
    bindOptions: given.BindOptions,
    volumeOptions: volume && {
      nocopy: volume.NoCopy,
      labels: volume.Labels,
      subpath: volume.Subpath,
      driverConfig: volume.DriverConfig,
    },
    tmpfsOptions: tmpfs && {
      ...withIntegers({ sizeBytes: tmpfs.SizeBytes }),
      mode: tmpfs.Mode,
      // SwarmKit stores the options as a JSON string.
      options: tmpfs.Options && JSON.stringify(tmpfs.Options),
    },
  };
});
