// The normalized form of a Compose service. Keys use the file's own names, in the order that `config` prints them.

import { accept, refuse } from "../../parse/index.ts";
import { dictionary, type Pairs, pairs, variables } from "../shape/dictionary.ts";
import { list, textOrTexts, texts, uniqueTexts } from "../shape/list.ts";
import { lastOfAnything, type Raw } from "../shape/raw.ts";
import { record } from "../shape/record.ts";
import {
  bytes,
  bytesOrUnlimited,
  choice,
  count,
  cpus,
  decimal,
  duration,
  integer,
  text,
  truth,
} from "../shape/scalars.ts";
import { type Shape, scalar, unused } from "../shape/shape.ts";
import { build, type ComposeBuild } from "./build.ts";
import { type Command, command } from "./command.ts";
import { type ComposeDependency, dependencies } from "./dependencies.ts";
import { type ComposeDeploy, deploy } from "./deploy.ts";
import { type DeviceMapping, type DeviceRequest, deviceMappings, gpus } from "./devices.ts";
import { type ComposeExtends, extending } from "./extends.ts";
import { type FileReference, fileReferences } from "./file-references.ts";
import { type EnvFileReference, envFiles, labelFiles } from "./files.ts";
import { type ComposeHealthCheck, healthCheck } from "./health.ts";
import { extraHosts } from "./hosts.ts";
import { type ComposeLogging, logging } from "./logging.ts";
import { type ComposeMount, mounts } from "./mounts.ts";
import { type Attachments, attachments } from "./networks.ts";
import { type ComposePort, ports } from "./ports.ts";
import { type ComposePreDeploy, preDeploy } from "./pre-deploy.ts";
import {
  blkio,
  type ComposeBlkio,
  type ComposeCredentialSpec,
  type ComposeDevelop,
  type ComposeHook,
  type ComposeProvider,
  credentialSpec,
  develop,
  hooks,
  provider,
} from "./rare.ts";
import { type Ulimit, ulimits } from "./ulimits.ts";

export interface ComposeService {
  readonly profiles?: readonly string[];
  readonly annotations?: Pairs;
  readonly attach?: boolean;
  readonly build?: ComposeBuild;
  readonly develop?: ComposeDevelop;
  readonly blkio_config?: ComposeBlkio;
  readonly cap_add?: readonly string[];
  readonly cap_drop?: readonly string[];
  readonly cgroup_parent?: string;
  readonly cgroup?: string;
  readonly cgroupns_mode?: string;
  readonly cpu_count?: number;
  readonly cpu_percent?: number;
  readonly cpu_period?: number;
  readonly cpu_quota?: number;
  readonly cpu_rt_period?: number;
  readonly cpu_rt_runtime?: number;
  readonly cpus?: number;
  readonly cpuset?: string;
  readonly cpu_shares?: number;
  readonly command?: Command;
  readonly configs?: readonly FileReference[];
  readonly container_name?: string;
  readonly credential_spec?: ComposeCredentialSpec;
  readonly depends_on?: ReadonlyMap<string, ComposeDependency>;
  readonly deploy?: ComposeDeploy;
  readonly device_cgroup_rules?: readonly string[];
  readonly devices?: readonly DeviceMapping[];
  readonly dns?: readonly string[];
  readonly dns_opt?: readonly string[];
  readonly dns_search?: readonly string[];
  readonly domainname?: string;
  readonly entrypoint?: Command;
  readonly provider?: ComposeProvider;
  readonly environment?: Pairs<string | null>;
  readonly env_file?: readonly EnvFileReference[];
  readonly expose?: readonly string[];
  readonly extends?: ComposeExtends;
  readonly external_links?: readonly string[];
  readonly extra_hosts?: readonly string[];
  readonly group_add?: readonly string[];
  readonly gpus?: readonly DeviceRequest[];
  readonly hostname?: string;
  readonly healthcheck?: ComposeHealthCheck;
  readonly image?: string;
  readonly init?: boolean;
  readonly ipc?: string;
  readonly isolation?: string;
  readonly labels?: Pairs;
  readonly label_file?: readonly string[];
  readonly links?: readonly string[];
  readonly logging?: ComposeLogging;
  readonly mem_limit?: string;
  readonly mem_reservation?: string;
  readonly memswap_limit?: string;
  readonly mem_swappiness?: number;
  readonly mac_address?: string;
  readonly models?: ReadonlyMap<string, Raw>;
  readonly network_mode?: string;
  readonly networks?: Attachments;
  readonly oom_kill_disable?: boolean;
  readonly oom_score_adj?: number;
  readonly pid?: string;
  readonly pids_limit?: number;
  readonly platform?: string;
  readonly ports?: readonly ComposePort[];
  readonly privileged?: boolean;
  readonly pull_policy?: string;
  readonly pull_refresh_after?: string;
  readonly read_only?: boolean;
  readonly restart?: string;
  readonly runtime?: string;
  readonly scale?: number;
  readonly secrets?: readonly FileReference[];
  readonly security_opt?: readonly string[];
  readonly shm_size?: string;
  readonly stdin_open?: boolean;
  readonly stop_grace_period?: string;
  readonly stop_signal?: string;
  readonly storage_opt?: Pairs;
  readonly sysctls?: Pairs;
  readonly tmpfs?: readonly string[];
  readonly tty?: boolean;
  readonly ulimits?: ReadonlyMap<string, Ulimit>;
  readonly use_api_socket?: boolean;
  readonly user?: string;
  readonly userns_mode?: string;
  readonly uts?: string;
  readonly volumes?: readonly ComposeMount[];
  readonly volumes_from?: readonly string[];
  readonly working_dir?: string;
  readonly pre_start?: readonly ComposeHook[];
  readonly "x-pre_deploy"?: ComposePreDeploy;
  readonly "x-upload-binds"?: boolean;
  readonly post_start?: readonly ComposeHook[];
  readonly pre_stop?: readonly ComposeHook[];
}

const pullPolicy: Shape<string> = scalar((written) => {
  const isKnown =
    /^(?:always|never|build|if_not_present|missing|refresh|daily|weekly|every_(?:[0-9]+[wdhms])+)$/;
  if (!isKnown.test(written)) {
    return refuse(
      `"${written}" is not a valid pull policy`,
      "use always, missing, never, build, daily, weekly, or a period such as every_12h",
    );
  }
  return accept(written === "if_not_present" ? "missing" : written);
});

const restart: Shape<string> = scalar((written) => {
  // YAML 1.1 parsers read an unquoted `no` as false, and some tools write it back that way.
  if (written === "false") return accept("no");
  return /^(?:no|always|unless-stopped|on-failure(?::[0-9]+)?)$/.test(written)
    ? accept(written)
    : refuse(
        `"${written}" is not a valid restart policy`,
        "use no, always, unless-stopped or on-failure[:COUNT]",
      );
});

const profile: Shape<string> = scalar((written) =>
  /^[a-zA-Z0-9][a-zA-Z0-9_.-]*$/.test(written)
    ? accept(written)
    : refuse(
        `"${written}" is not a valid profile name`,
        "use letters, digits, and the characters . _ -",
      ),
);

const exposed: Shape<string> = scalar((written) =>
  /^[0-9]{1,5}(?:-[0-9]{1,5})?(?:\/(?:tcp|udp|sctp))?$/i.test(written)
    ? accept(written)
    : refuse(`"${written}" is not a valid port`, "use a port such as 80 or 53/udp"),
);

const models: Shape<ReadonlyMap<string, Raw>> = dictionary<Raw>(lastOfAnything, {
  nothing: null,
  listed: null,
});

export const service: Shape<ComposeService> = record<ComposeService>(
  {
    profiles: list(profile, { keyOf: (name) => name }),
    annotations: pairs,
    attach: unused(truth, "a deployment does not follow logs"),
    build,
    develop: unused(develop, "it applies only to docker compose watch"),
    blkio_config: blkio,
    cap_add: uniqueTexts,
    cap_drop: uniqueTexts,
    cgroup_parent: text,
    cgroup: choice("host", "private"),
    cgroupns_mode: choice("host", "private"),
    cpu_count: count,
    cpu_percent: decimal,
    cpu_period: count,
    cpu_quota: integer,
    cpu_rt_period: count,
    cpu_rt_runtime: count,
    cpus,
    cpuset: text,
    cpu_shares: count,
    command,
    configs: fileReferences(),
    container_name: text,
    credential_spec: credentialSpec,
    depends_on: dependencies,
    deploy,
    device_cgroup_rules: texts,
    devices: deviceMappings,
    dns: textOrTexts,
    dns_opt: uniqueTexts,
    dns_search: textOrTexts,
    domainname: text,
    entrypoint: command,
    provider,
    environment: variables,
    env_file: envFiles,
    expose: unused(
      list(exposed, { keyOf: (port) => port }),
      "services on one network reach all of each other's ports",
    ),
    extends: extending,
    external_links: texts,
    extra_hosts: extraHosts,
    group_add: texts,
    gpus,
    hostname: text,
    healthcheck: healthCheck,
    image: text,
    init: truth,
    ipc: text,
    isolation: text,
    labels: pairs,
    label_file: labelFiles,
    links: uniqueTexts,
    logging,
    mem_limit: bytesOrUnlimited,
    mem_reservation: bytes,
    memswap_limit: bytesOrUnlimited,
    mem_swappiness: count,
    mac_address: text,
    models,
    network_mode: text,
    networks: attachments,
    oom_kill_disable: truth,
    oom_score_adj: integer,
    pid: text,
    pids_limit: integer,
    platform: text,
    ports,
    privileged: truth,
    pull_policy: pullPolicy,
    pull_refresh_after: duration,
    read_only: truth,
    restart,
    runtime: text,
    scale: count,
    secrets: fileReferences("/run/secrets"),
    security_opt: texts,
    shm_size: bytes,
    stdin_open: truth,
    stop_grace_period: duration,
    stop_signal: text,
    storage_opt: pairs,
    sysctls: pairs,
    tmpfs: textOrTexts,
    tty: truth,
    ulimits,
    use_api_socket: truth,
    user: text,
    userns_mode: text,
    uts: text,
    volumes: mounts,
    volumes_from: texts,
    working_dir: text,
    pre_start: hooks,
    post_start: hooks,
    pre_stop: hooks,
    "x-pre_deploy": preDeploy,
    "x-upload-binds": truth,
  },
  {
    hints: {
      name: "a service's name is its key under services",
      replicas: "move it under deploy",
      placement: "move it under deploy",
      resources: "move it under deploy",
      restart_policy: "move it under deploy, or use restart",
      env: 'did you mean "environment"?',
      volume: 'did you mean "volumes"?',
      cmd: 'did you mean "command"?',
      log_driver: "use logging.driver",
      log_opt: "use logging.options",
      net: 'did you mean "network_mode"?',
    },
  },
);
