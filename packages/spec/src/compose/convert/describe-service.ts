// Converts a running service back to a Compose service definition.

import type {
  ContainerSpec,
  Duration,
  Privileges,
  ResourceRequirements,
  Resources,
  ServiceSpec,
} from "@swarmkit/proto/types";
import { dependenciesLabel, dependenciesOf } from "../../dependencies.ts";
import { routesOf } from "../../gateway/routes.ts";
import { isIpv6 } from "../../ipv6.ts";
import { serviceMarkers } from "../../labels.ts";
import { toWrittenMounts } from "../../local-data/kept-mounts.ts";
import { formatDuration } from "../../parse/index.ts";
import { omitDerivedConstraints, omitDerivedLabels } from "../../policies/task-policies.ts";
import { type StatedConfig, toStatedConfigs } from "../../releases/update-rules.ts";
import { isJob } from "../../service-mode.ts";
import { imageLabel, restartsLabel } from "../../stack/labels.ts";
import { formatMode } from "../model/common.ts";
import type { ComposeDeploy, ComposeRollout } from "../model/deploy.ts";
import type { FileReference } from "../model/file-references.ts";
import type { ComposeAttachment } from "../model/networks.ts";
import type { ComposeService } from "../model/service.ts";
import { describeMounts } from "./describe-mounts.ts";
import { withoutStackLabel } from "./names.ts";
import type { UsedParts } from "./used-parts.ts";

export function describeService(spec: ServiceSpec, used: UsedParts): ComposeService {
  const { task, endpoint, annotations } = spec;
  const { container, networks, logDriver } = task;
  const own = `${used.stack}_`;
  const key = annotations.name.startsWith(own)
    ? annotations.name.slice(own.length)
    : annotations.name;
  const ports = endpoint?.ports ?? [];
  // The manager attaches a routed service to the gateway's network. A stack's own attachments have aliases.
  const declared = networks.filter(
    ({ aliases }) => aliases.length > 0 || routesOf(spec).length === 0,
  );
  const attachments = declared.map(({ target, aliases, addresses, driverAttachmentOpts }) => {
    const others = aliases.filter((alias) => alias !== key);
    const options = Object.entries(driverAttachmentOpts);
    const [address] = addresses;
    const attachment: ComposeAttachment = {
      ...(others.length === 0 ? {} : { aliases: others }),
      ...(options.length === 0 ? {} : { driver_opts: new Map(options) }),
      ...(address === undefined
        ? {}
        : { [isIpv6(address) ? "ipv6_address" : "ipv4_address"]: address }),
    };
    const isPlain = Object.keys(attachment).length === 0;
    return [used.useNetwork(target), isPlain ? null : attachment] as const;
  });
  return {
    ...(container === undefined ? {} : describeContainer(container, used)),
    ...describeSwap(task.resources),
    depends_on: describeDependencies(spec, own),
    deploy: describeDeploy(spec),
    ...(logDriver === undefined
      ? {}
      : {
          logging: { driver: logDriver.name, options: new Map(Object.entries(logDriver.options)) },
        }),
    networks: new Map(attachments),
    ports: ports.map(({ name, protocol, targetPort, publishedPort, publishMode }) => ({
      name,
      mode: publishMode === "HOST" ? "host" : "ingress",
      target: targetPort,
      ...(publishedPort === 0 ? {} : { published: String(publishedPort) }),
      protocol: protocol.toLowerCase() as "tcp",
    })),
  };
}

const conditions = {
  started: "service_started",
  healthy: "service_healthy",
  completed: "service_completed_successfully",
} as const;

function describeDependencies(
  spec: ServiceSpec,
  own: string,
): NonNullable<ComposeService["depends_on"]> {
  return new Map(
    [...dependenciesOf(spec)].map(([name, condition]) => [
      name.startsWith(own) ? name.slice(own.length) : name,
      { condition: conditions[condition], required: true },
    ]),
  );
}

function describeContainer(container: ContainerSpec, used: UsedParts): ComposeService {
  const { healthcheck, stopGracePeriod, init, dnsConfig } = container;
  const environment = container.env.map((variable): [string, string | null] => {
    const equals = variable.indexOf("=");
    return equals === -1
      ? [variable, null]
      : [variable.slice(0, equals), variable.slice(equals + 1)];
  });
  return {
    image: container.image,
    ...(container.command.length === 0 ? {} : { entrypoint: container.command }),
    ...(container.args.length === 0 ? {} : { command: container.args }),
    environment: new Map(environment),
    labels: withoutStackLabel(omitDerivedLabels(container.labels)),
    user: container.user,
    working_dir: container.dir,
    hostname: container.hostname,
    group_add: container.groups,
    extra_hosts: container.hosts.flatMap((line) => {
      const [address = "", ...names] = line.split(/\s+/);
      return names.map((name) => `${name}=${address}`);
    }),
    dns: dnsConfig?.nameservers ?? [],
    dns_search: dnsConfig?.search ?? [],
    dns_opt: dnsConfig?.options ?? [],
    ...describeMounts(toWrittenMounts(container.mounts), used),
    secrets: container.secrets.map(({ secretName, file }) => ({
      source: used.useSecret(secretName),
      ...describeFile(file),
    })),
    configs: container.configs.flatMap(({ configId, configName, file }) =>
      file === undefined
        ? []
        : [{ source: used.useConfig(configId, configName), ...describeFile(file) }],
    ),
    ...(healthcheck === undefined ? {} : { healthcheck: describeHealth(healthcheck) }),
    ...(stopGracePeriod === undefined
      ? {}
      : { stop_grace_period: formatDuration(stopGracePeriod) }),
    stop_signal: container.stopSignal,
    tty: container.tty,
    stdin_open: container.openStdin,
    read_only: container.readOnly,
    ...(init === undefined ? {} : { init: init.value }),
    cap_add: container.capabilityAdd,
    cap_drop: container.capabilityDrop,
    security_opt: describePrivileges(container.privileges),
    sysctls: new Map(Object.entries(container.sysctls)),
    ulimits: new Map(container.ulimits.map(({ name, soft, hard }) => [name, { soft, hard }])),
    oom_score_adj: container.oomScoreAdj,
  };
}

function describeFile(
  file:
    | { readonly name: string; readonly uid: string; readonly gid: string; readonly mode: number }
    | undefined,
): Partial<FileReference> {
  if (file === undefined) return {};
  const { name: target, uid, gid, mode } = file;
  return {
    target,
    ...(uid === "0" ? {} : { uid }),
    ...(gid === "0" ? {} : { gid }),
    ...(mode === 0o444 ? {} : { mode: formatMode(mode) }),
  };
}

function describeHealth(
  config: NonNullable<ContainerSpec["healthcheck"]>,
): NonNullable<ComposeService["healthcheck"]> {
  const { test, interval, timeout, startPeriod, startInterval, retries } = config;
  if (test[0] === "NONE") return { disable: true };
  return {
    test,
    ...timeOf("timeout", timeout),
    ...timeOf("interval", interval),
    ...(retries === 0 ? {} : { retries }),
    ...timeOf("start_period", startPeriod),
    ...timeOf("start_interval", startInterval),
  };
}

type Times = Readonly<Record<string, string>>;

/** For durations where 0 means unset. */
function timeOf(key: string, duration: Duration | undefined): Times {
  const isSet = duration !== undefined && duration.seconds + duration.nanos > 0;
  return isSet ? { [key]: formatDuration(duration) } : {};
}

/** For durations where 0 differs from unset. */
function exactTimeOf(key: string, duration: Duration | undefined): Times {
  return duration === undefined ? {} : { [key]: formatDuration(duration) };
}

function describePrivileges(privileges: Privileges | undefined): readonly string[] {
  const { noNewPrivileges = false, seccomp, apparmor, selinuxContext: label } = privileges ?? {};
  const parts = (["user", "role", "type", "level"] as const).filter((part) => label?.[part]);
  return [
    ...(noNewPrivileges ? ["no-new-privileges:true"] : []),
    ...(seccomp?.mode === "UNCONFINED" ? ["seccomp=unconfined"] : []),
    ...(apparmor?.mode === "DISABLED" ? ["apparmor=unconfined"] : []),
    ...(label?.disable === true ? ["label=disable"] : []),
    ...parts.map((part) => `label=${part}:${label?.[part]}`),
  ];
}

function describeDeploy(spec: ServiceSpec): ComposeDeploy {
  const { annotations, task, replicated, replicatedJob, global } = spec;
  const {
    [imageLabel]: _,
    [dependenciesLabel]: __,
    [restartsLabel]: ___,
    [serviceMarkers.unstated]: ____,
    ...labels
  } = annotations.labels;
  const { update, rollback } = toStatedConfigs(spec);
  const { restart, placement, resources, container } = task;
  const replicas = replicated?.replicas ?? replicatedJob?.totalCompletions;
  const kind = global === undefined ? "replicated" : "global";
  const pids = container?.pidsLimit ?? 0;
  const limits = describeResources(resources?.limits);
  return {
    mode: isJob(spec) ? (replicatedJob === undefined ? "global-job" : "replicated-job") : kind,
    ...(replicas === undefined ? {} : { replicas }),
    labels: withoutStackLabel(labels),
    ...(update === undefined ? {} : { update_config: describeRollout(update) }),
    ...(rollback === undefined ? {} : { rollback_config: describeRollout(rollback) }),
    resources: {
      ...(Object.keys(limits).length + pids === 0 ? {} : { limits: { ...limits, pids } }),
      ...(resources?.reservations === undefined
        ? {}
        : {
            reservations: {
              ...describeResources(resources.reservations),
              generic_resources: resources.reservations.generic.flatMap(
                ({ discreteResourceSpec }) =>
                  discreteResourceSpec === undefined
                    ? []
                    : [{ discrete_resource_spec: { ...discreteResourceSpec } }],
              ),
            },
          }),
    },
    ...(restart === undefined
      ? {}
      : {
          restart_policy: {
            condition: restart.condition.toLowerCase().replace("_", "-") as "any",
            ...exactTimeOf("delay", restart.delay),
            max_attempts: restart.maxAttempts,
            ...exactTimeOf("window", restart.window),
          },
        }),
    placement: {
      constraints: omitDerivedConstraints(spec.task),
      preferences: (placement?.preferences ?? []).map(({ spread }) => ({
        spread: spread?.spreadDescriptor ?? "",
      })),
      max_replicas_per_node: placement?.maxReplicas ?? 0,
    },
    ...(spec.endpoint?.mode === "DNSRR" ? { endpoint_mode: "dnsrr" } : {}),
  };
}

/** In Compose, `memswap_limit` is memory plus swap. */
function describeSwap(
  resources: ResourceRequirements | undefined,
): Pick<ComposeService, "memswap_limit" | "mem_swappiness"> {
  const { limits, swapBytes: swap, memorySwappiness: swappiness } = resources ?? {};
  const total = swap?.value === -1 ? -1 : (swap?.value ?? 0) + (limits?.memoryBytes ?? 0);
  return {
    ...(swap === undefined ? {} : { memswap_limit: String(total) }),
    ...(swappiness === undefined ? {} : { mem_swappiness: swappiness.value }),
  };
}

function describeResources(resources: Resources | undefined): {
  readonly cpus?: number;
  readonly memory?: string;
} {
  const { nanoCpus = 0, memoryBytes = 0 } = resources ?? {};
  return {
    ...(nanoCpus === 0 ? {} : { cpus: nanoCpus / 1e9 }),
    ...(memoryBytes === 0 ? {} : { memory: String(memoryBytes) }),
  };
}

function describeRollout(config: StatedConfig): ComposeRollout {
  return {
    parallelism: config.parallelism,
    ...timeOf("delay", config.delay),
    ...(config.failureAction && { failure_action: config.failureAction.toLowerCase() as "pause" }),
    ...exactTimeOf("monitor", config.monitor),
    max_failure_ratio: config.maxFailureRatio,
    ...(config.order && { order: config.order === "START_FIRST" ? "start-first" : "stop-first" }),
  };
}
