import type { ContainerSpec, DeepPartial, HealthConfig } from "@swarmkit/proto/types";
import { configReference, secretReference } from "./file-references.ts";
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
  withIntegers,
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

const ulimitFields = group("units.Ulimit", { Name: text, Hard: int64, Soft: int64 });

const containerFields = group("swarm.ContainerSpec", {
  Image: text,
  Labels: textMap,
  Command: texts,
  Args: texts,
  Hostname: text,
  Env: texts,
  Dir: text,
  User: text,
  Groups: texts,
  Privileges: privileges,
  Init: countZero(flag),
  StopSignal: text,
  TTY: flag,
  OpenStdin: flag,
  ReadOnly: flag,
  Mounts: list(mount),
  StopGracePeriod: countZero(duration),
  Healthcheck: healthcheck,
  Hosts: texts,
  DNSConfig: group("swarm.DNSConfig", { Nameservers: texts, Search: texts, Options: texts }),
  Secrets: list(secretReference, "[]*swarm.SecretReference"),
  Configs: list(configReference, "[]*swarm.ConfigReference"),
  Isolation: wordOf(
    { default: "ISOLATION_DEFAULT", process: "ISOLATION_PROCESS", hyperv: "ISOLATION_HYPERV" },
    { goType: "container.Isolation", anyCase: true },
  ),
  Sysctls: since(40, textMap),
  CapabilityAdd: since(41, texts),
  CapabilityDrop: since(41, texts),
  Ulimits: since(41, list(ulimitFields, "[]*units.Ulimit")),
  OomScoreAdj: since(46, int64),
});

/** Excludes the PID limit, which Docker's API groups with the resource limits. */
export const containerSpec: Shape<DeepPartial<ContainerSpec>> = convert(
  containerFields,
  (given) => ({
    image: given.Image,
    labels: given.Labels,
    command: given.Command,
    args: given.Args,
    hostname: given.Hostname,
    env: given.Env,
    dir: given.Dir,
    user: given.User,
    groups: given.Groups,
    privileges: given.Privileges,
    init: given.Init === undefined ? undefined : { value: given.Init },
    stopSignal: given.StopSignal,
    tty: given.TTY,
    openStdin: given.OpenStdin,
    readOnly: given.ReadOnly,
    mounts: given.Mounts,
    stopGracePeriod: given.StopGracePeriod,
    healthcheck: given.Healthcheck,
    hosts: given.Hosts,
    dnsConfig: given.DNSConfig && {
      nameservers: given.DNSConfig.Nameservers,
      search: given.DNSConfig.Search,
      options: given.DNSConfig.Options,
    },
    secrets: given.Secrets,
    configs: given.Configs,
    isolation: given.Isolation,
    sysctls: given.Sysctls,
    capabilityAdd: given.CapabilityAdd,
    capabilityDrop: given.CapabilityDrop,
    ulimits: given.Ulimits?.map(({ Name, Hard, Soft }) => ({
      name: Name,
      ...withIntegers({ hard: Hard, soft: Soft }),
    })),
    ...withIntegers({ oomScoreAdj: given.OomScoreAdj }),
  }),
);
