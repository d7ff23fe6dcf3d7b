// Redacts the data that read-only clients must not see.
import type {
  Annotations,
  Cluster,
  Config,
  Driver,
  FileTarget,
  Mount,
  Secret,
  Service,
  ServiceSpec,
  Task,
  TaskSpec,
  Volume,
} from "@swarmkit/proto/types";
import { type CommonFilters, matchesLabels } from "../../../core/control/select.ts";
import { hideDigests, withoutDigests } from "../../../core/docker-api/content-digests.ts";
import { hideDriverOptions } from "../../../core/model/driver-options.ts";
import {
  maskQuotedError,
  maskReportedError,
  withoutHealthOutput,
} from "../../../core/model/masking/task-text.ts";

type Hide = (value: never) => unknown;

/** Redaction rules by response field. */
const rules: Readonly<Record<string, Hide>> = {
  service: hideInService,
  services: hideInAll(hideInService),
  task: hideInTask,
  tasks: hideInAll(hideInTask),
  secret: hideInSecret,
  secrets: hideInAll(hideInSecret),
  config: hideInConfig,
  configs: hideInAll(hideInConfig),
  volume: hideInVolume,
  volumes: hideInAll(hideInVolume),
  cluster: hideInCluster,
  clusters: hideInAll(hideInCluster),
};

/** Returns a Control API response without environment variables, config data, content digests and join tokens. */
export function hideSecrets<Answer extends object>(answer: Answer): Answer {
  const entries = Object.entries(answer).map(([field, value]) => {
    const hide = value === undefined ? undefined : rules[field];
    return [field, hide === undefined ? value : hide(value as never)];
  });
  return Object.fromEntries(entries) as Answer;
}

/** The Control API's filter for secrets and configs, for objects whose digests are already hidden. */
export function matchesDataFilters(
  { id, spec }: { readonly id: string; readonly spec: { readonly annotations: Annotations } },
  { idPrefixes = [], labels = {}, namePrefixes = [], names = [] }: Partial<CommonFilters>,
): boolean {
  const name = spec.annotations.name.toLowerCase();
  const matches = [
    ...names.map((wanted) => name === wanted.toLowerCase()),
    ...namePrefixes.map((prefix) => name.startsWith(prefix.toLowerCase())),
    ...idPrefixes.map((prefix) => id.startsWith(prefix)),
  ];
  const isSelected = matches.length === 0 || matches.includes(true);
  return isSelected && matchesLabels(spec.annotations.labels, labels);
}

function hideInAll<T>(hide: (value: T) => T): (values: readonly T[]) => readonly T[] {
  return (values) => values.map(hide);
}

function hideInService(service: Service): Service {
  const { previousSpec, spec, updateStatus } = service;
  const specs = previousSpec === undefined ? [spec.task] : [spec.task, previousSpec.task];
  return {
    ...service,
    updateStatus: updateStatus && {
      ...updateStatus,
      message: specs.reduce(hideInMessage, specs.reduce(maskQuotedError, updateStatus.message)),
    },
    spec: hideInServiceSpec(spec),
    previousSpec: previousSpec && hideInServiceSpec(previousSpec),
  };
}

function hideInServiceSpec(spec: ServiceSpec): ServiceSpec {
  return { ...spec, task: hideInTaskSpec(spec.task) };
}

function hideInTask(task: Task): Task {
  const { spec, status } = task;
  const err = hideInMessage(maskReportedError(task), spec);
  return { ...task, spec: hideInTaskSpec(spec), status: { ...status, err } };
}

/**
 * Docker's agents and earlier releases include driver options in errors. Health check output is also removed, since
 * logs do not show it.
 */
function hideInMessage(message: string, spec: TaskSpec): string {
  return hideDigests(hideDriverOptions(withoutHealthOutput(message), spec));
}

function hideInTaskSpec(spec: TaskSpec): TaskSpec {
  const { container, generic, logDriver } = spec;
  return {
    ...spec,
    logDriver: logDriver && withoutOptions(logDriver),
    // A plugin's settings include its environment variables.
    generic: generic && { ...generic, payload: undefined },
    container: container && {
      ...container,
      env: [],
      pullOptions: undefined,
      mounts: container.mounts.map(hideInMount),
      secrets: container.secrets.map((reference) => ({
        ...reference,
        secretName: hideDigests(reference.secretName),
        file: hideInFile(reference.file),
      })),
      configs: container.configs.map((reference) => ({
        ...reference,
        configName: hideDigests(reference.configName),
        file: hideInFile(reference.file),
      })),
    },
  };
}

/** The file name defaults to the name of the secret or config. */
function hideInFile(file: FileTarget | undefined): FileTarget | undefined {
  return file && { ...file, name: hideDigests(file.name) };
}

function hideInMount(mount: Mount): Mount {
  const { volumeOptions } = mount;
  const driverConfig = volumeOptions?.driverConfig && withoutOptions(volumeOptions.driverConfig);
  return { ...mount, volumeOptions: volumeOptions && { ...volumeOptions, driverConfig } };
}

/** Volume and log driver options can contain passwords. */
function withoutOptions(driver: Driver): Driver {
  return { ...driver, options: {} };
}

function hideInSecret(secret: Secret): Secret {
  const annotations = withoutDigests(secret.spec.annotations);
  return { ...secret, spec: { ...secret.spec, annotations } };
}

function hideInConfig(config: Config): Config {
  const annotations = withoutDigests(config.spec.annotations);
  return { ...config, spec: { ...config.spec, annotations, data: new Uint8Array() } };
}

function hideInVolume(volume: Volume): Volume {
  const { driver } = volume.spec;
  return { ...volume, spec: { ...volume.spec, driver: driver && withoutOptions(driver) } };
}

function hideInCluster(cluster: Cluster): Cluster {
  const joinTokens = { worker: "", manager: "" };
  return { ...cluster, rootCa: { ...cluster.rootCa, joinTokens } };
}
