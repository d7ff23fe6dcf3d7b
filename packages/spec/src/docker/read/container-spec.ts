import type {
  ContainerSpec,
  ContainerSpecUlimit,
  DeepPartial,
  HealthConfig,
} from "@swarmkit/proto/types";
import { configReference, secretReference } from "./file-references.ts";
import { message, named } from "./message.ts";
import { mount } from "./mount.ts";
import { privileges } from "./privileges.ts";
import { convert, countZero, group, type Shape, since } from "./shape.ts";
import {
  duration,
  flag,
  int32,
  int64,
  list,
  noDuration,
  text,
  textMap,
  texts,
  wordOf,
} from "./values.ts";

const healthcheckFields = group("container.HealthConfig", {
  Test: texts,
  Interval: duration,
  Timeout: duration,
  StartPeriod: duration,
  StartInterval: since(44, duration),
  Retries: int32,
});

/** All four durations are stored even when unset, as Docker does. */
const healthcheck: Shape<DeepPartial<HealthConfig>> = convert(healthcheckFields, (given) => ({
  test: given.Test,
  interval: given.Interval ?? noDuration,
  timeout: given.Timeout ?? noDuration,
  startPeriod: given.StartPeriod ?? noDuration,
  startInterval: given.StartInterval ?? noDuration,
  retries: given.Retries,
}));

const ulimit = message<DeepPartial<ContainerSpecUlimit>>("units.Ulimit", {
  name: text,
  hard: int64,
  soft: int64,
});

/** Excludes the PID limit, which Docker's API groups with the resource limits. */
export const containerSpec: Shape<DeepPartial<ContainerSpec>> = message("swarm.ContainerSpec", {
  image: text,
  labels: textMap,
  command: texts,
  args: texts,
  hostname: text,
  env: texts,
  dir: text,
  user: text,
  groups: texts,
  privileges,
  init: convert(flag, (value) => ({ value })),
  stopSignal: text,
  tty: named("TTY", flag),
  openStdin: flag,
  readOnly: flag,
  mounts: list(mount),
  stopGracePeriod: countZero(duration),
  healthcheck,
  hosts: texts,
  dnsConfig: named(
    "DNSConfig",
    message("swarm.DNSConfig", { nameservers: texts, search: texts, options: texts }),
  ),
  secrets: list(secretReference, "[]*swarm.SecretReference"),
  configs: list(configReference, "[]*swarm.ConfigReference"),
  isolation: wordOf(
    { default: "ISOLATION_DEFAULT", process: "ISOLATION_PROCESS", hyperv: "ISOLATION_HYPERV" },
    { goType: "container.Isolation", anyCase: true },
  ),
  sysctls: since(40, textMap),
  capabilityAdd: since(41, texts),
  capabilityDrop: since(41, texts),
  ulimits: since(41, list(ulimit, "[]*units.Ulimit")),
  oomScoreAdj: since(46, int64),
});
