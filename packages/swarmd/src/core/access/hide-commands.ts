// What is hidden from viewers in addition to `hide-secrets.ts`. Proxies on the read-only socket need these labels.
import type { Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import {
  hiddenText,
  maskAnnotations,
  maskLabels,
  maskServiceSpec,
  maskTaskSpec,
} from "@swarmkit/spec/access";
import { type Labels, serviceMarkers } from "@swarmkit/spec/labels";
import { hideInServiceSpec } from "./hide-secrets.ts";
import { type Redaction, withoutSecrets } from "./redaction.ts";

interface Holder {
  readonly service?: Service | undefined;
  readonly services?: readonly Service[];
  readonly task?: Task | undefined;
  readonly tasks?: readonly Task[];
}

export function toViewersSpec(spec: ServiceSpec): ServiceSpec {
  return maskServiceSpec(hideInServiceSpec(spec));
}

/** Redacts the services and tasks that a message has in the fields of those names. */
export function hideCommands<Message>(message: Message): Message {
  const { service, services, task, tasks } = message as Holder;
  return {
    ...message,
    ...(service && { service: maskService(service) }),
    ...(services && { services: services.map(maskService) }),
    ...(task && { task: maskTask(task) }),
    ...(tasks && { tasks: tasks.map(maskTask) }),
  };
}

/** A filter for a hidden value would confirm a guess. A masked filter matches nothing. */
export function maskLabelFilters<Request>(request: Request): Request {
  const { filters } = request as { readonly filters?: { readonly labels?: Labels } };
  return filters?.labels
    ? { ...request, filters: { ...filters, labels: maskLabels(filters.labels) } }
    : request;
}

/** A runtime quotes the program that it cannot find, which is a whole command line if that was given as one word. */
export function maskQuotedCommand(message: string): string {
  return message.replace(
    /((?:exec: \\?"|command not found on this node: )[^\s"]*)\s.*?(: executable file not found|: no such file or directory|$)/s,
    `$1 ${hiddenText}$2`,
  );
}

function maskService(service: Service): Service {
  const { previousSpec, spec, updateStatus } = service;
  return {
    ...service,
    spec: maskServiceSpec(spec),
    previousSpec: previousSpec && maskServiceSpec(previousSpec),
    updateStatus: updateStatus && {
      ...updateStatus,
      message: maskQuotedCommand(updateStatus.message),
    },
  };
}

function maskTask(task: Task): Task {
  return {
    ...task,
    spec: maskTaskSpec(task.spec),
    serviceAnnotations: maskAnnotations(task.serviceAnnotations),
    status: { ...task.status, err: maskQuotedCommand(task.status.err) },
  };
}

/** The label of a pod encodes the commands of its members. */
function maskEngineLabels(labels: Labels): Labels {
  return maskLabels(
    labels[serviceMarkers.pod] ? { ...labels, [serviceMarkers.pod]: hiddenText } : labels,
  );
}

/** Redacts an engine's list, or its description of an exec instance. */
export function hideInEngineResponse(response: string): string {
  return JSON.stringify(withoutSecrets.parse(response), (key, value: unknown) => {
    // Driver options can contain passwords, and their place in a response depends on the API version.
    if (key === "Options") return null;
    if (key === "Command" || key === "entrypoint") return hiddenText;
    if (key === "arguments") return [];
    return key === "Labels" && value instanceof Object ? maskEngineLabels(value as Labels) : value;
  });
}

/** For the routes of the Docker API. Their RPCs and engine requests are redacted by the rules for those. */
export const viewersRedaction: Redaction = {
  ...withoutSecrets,
  event: (event) =>
    withoutSecrets.event({
      ...event,
      action: event.action.replace(/^(exec_\w+: ).*/s, `$1${hiddenText}`),
      attributes: maskEngineLabels(event.attributes),
    }),
  containerFilters: (filters) => {
    const labels = filters.get("label")?.map((filter) => {
      const [name = "", value] = filter.split(/=(.*)/s);
      return value ? `${name}=${maskEngineLabels({ [name]: value })[name]}` : filter;
    });
    return withoutSecrets.containerFilters(
      labels ? new Map([...filters, ["label", labels]]) : filters,
    );
  },
};
