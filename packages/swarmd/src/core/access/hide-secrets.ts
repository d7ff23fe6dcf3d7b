// Removes environment variables, config data, driver options, content digests and join tokens from RPC responses.
import type {
  Annotations,
  Cluster,
  Config,
  FileTarget,
  MessageName,
  MessageTypes,
  Secret,
  Service,
  ServiceSpec,
  Object as StoreObject,
  Task,
  TaskSpec,
  Volume,
} from "@swarmkit/proto/types";
import { withoutOptions, withoutValues } from "@swarmkit/spec/access";
import { containerOfLine, type Member, mapMembers, markLine } from "@swarmkit/spec/pods";
import { type CommonFilters, matchesLabels } from "../control/select.ts";
import { hideDigests, withoutDigests } from "../docker-api/content-digests.ts";
import { hideDriverOptions } from "../model/masking/driver-options.ts";
import {
  maskQuotedError,
  maskReportedError,
  withoutHealthOutput,
} from "../model/masking/task-text.ts";

type Rule<Message> = (response: Message, request: FilteredRequest) => Message;

interface FilteredRequest {
  readonly filters?: Partial<CommonFilters> | undefined;
}

const unchanged = <Message>(response: Message): Message => response;

/** The rule for each response. A principal who must not see secrets cannot call an RPC whose response has none. */
const rules: { readonly [Type in MessageName]?: Rule<MessageTypes[Type]> } = {
  GetClusterResponse: hideInObject,
  GetConfigResponse: hideInObject,
  GetSecretResponse: hideInObject,
  GetServiceResponse: hideInObject,
  GetTaskResponse: hideInObject,
  GetVolumeResponse: hideInObject,
  ListClustersResponse: ({ clusters }) => ({ clusters: clusters.map(hideInCluster) }),
  ListConfigsResponse: ({ configs }, { filters = {} }) => ({
    configs: configs.map(hideInConfig).filter((config) => matchesDataFilters(config, filters)),
  }),
  ListSecretsResponse: ({ secrets }, { filters = {} }) => ({
    secrets: secrets.map(hideInSecret).filter((secret) => matchesDataFilters(secret, filters)),
  }),
  ListServicesResponse: ({ services }) => ({ services: services.map(hideInService) }),
  ListTasksResponse: ({ tasks }) => ({ tasks: tasks.map(hideInTask) }),
  ListVolumesResponse: ({ volumes }) => ({ volumes: volumes.map(hideInVolume) }),
  // Attributes come from log options, and can hold environment variables (`--log-opt env=NAME`).
  SubscribeLogsMessage: ({ messages }) => ({
    messages: messages.map((message) =>
      markLine({ ...message, attrs: [] }, containerOfLine(message)),
    ),
  }),
  WatchMessage: ({ events, version }) => ({
    version,
    events: events.map(({ action, object, oldObject, ...author }) => ({
      ...author,
      action,
      object: object && hideInObject(object),
      oldObject: oldObject && hideInObject(oldObject),
    })),
  }),
  GetNetworkResponse: unchanged,
  GetNodeResponse: unchanged,
  ListNetworksResponse: unchanged,
  ListNodesResponse: unchanged,
  ListResourcesResponse: unchanged,
  ListServiceStatusesResponse: unchanged,
};

export function canHideSecrets(type: MessageName): boolean {
  return rules[type] !== undefined;
}

export function hideSecrets<Response>(
  type: MessageName,
  response: Response,
  request: object,
): Response {
  const rule = rules[type] as Rule<Response> | undefined;
  if (rule === undefined) throw new Error(`no rule hides the secrets in ${type}`);
  return rule(response, request);
}

/** Removes the filters that would match a hidden digest. The rules for lists apply them to the redacted objects. */
export function withoutSecretFilters<Request>(type: MessageName, request: Request): Request {
  if (type === "ListSecretsRequest" || type === "ListConfigsRequest")
    return { ...request, filters: undefined };
  if (type !== "WatchRequest") return request;
  const entries = (request as MessageTypes[typeof type]).entries.map((entry) =>
    entry.kind === "secret" || entry.kind === "config" ? { ...entry, filters: [] } : entry,
  );
  return { ...request, entries };
}

/** Redacts a message that holds one object in a field named after its type. */
export function hideInObject<Holder extends StoreObject>(holder: Holder): Holder {
  const { cluster, config, secret, service, task, volume } = holder;
  return {
    ...holder,
    ...(cluster && { cluster: hideInCluster(cluster) }),
    ...(config && { config: hideInConfig(config) }),
    ...(secret && { secret: hideInSecret(secret) }),
    ...(service && { service: hideInService(service) }),
    ...(task && { task: hideInTask(task) }),
    ...(volume && { volume: hideInVolume(volume) }),
  };
}

/** The Control API's filter for secrets and configs, for objects whose digests are already hidden. */
function matchesDataFilters(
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

export function hideInServiceSpec(spec: ServiceSpec): ServiceSpec {
  return { ...spec, task: mapMembers(withoutValues(spec.task), hideInMember) };
}

function hideInTask(task: Task): Task {
  const { spec, status } = task;
  const err = hideInMessage(maskReportedError(task), spec);
  const logDriver = task.logDriver && withoutOptions(task.logDriver);
  return {
    ...task,
    logDriver,
    spec: mapMembers(withoutValues(spec), hideInMember),
    status: { ...status, err },
  };
}

/**
 * Docker's agents and earlier releases include driver options in errors. Health check output is also removed, since
 * logs do not show it.
 */
function hideInMessage(message: string, spec: TaskSpec): string {
  return hideDigests(hideDriverOptions(withoutHealthOutput(message), spec));
}

function hideInMember({ spec }: Member): TaskSpec {
  const { container } = spec;
  return {
    ...spec,
    container: container && {
      ...container,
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

export function hideInCluster(cluster: Cluster): Cluster {
  const joinTokens = { worker: "", manager: "" };
  const { logDriver } = cluster.spec.taskDefaults;
  const taskDefaults = { logDriver: logDriver && withoutOptions(logDriver) };
  return {
    ...cluster,
    spec: { ...cluster.spec, taskDefaults },
    rootCa: { ...cluster.rootCa, joinTokens },
  };
}
