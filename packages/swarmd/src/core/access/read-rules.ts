// What viewers and deployers may read. A viewer sees every stack without its secrets. A deployer sees its own stacks
// whole, the nodes, and the swarm's settings.
import type {
  BackupEntry,
  GetGatewayResponse,
  GetResourceRequest,
  GetResourceResponse,
  GetServiceResponse,
  ListResourcesRequest,
  ListResourcesResponse,
  MessageName,
  Node,
  SearchLogsRequest,
  Object as StoreObject,
  SubscribeLogsRequest,
  SwarmEvent,
  WatchMessage,
} from "@swarmkit/proto/types";
import { withoutOutput } from "@swarmkit/spec/backups";
import { matchesLabels } from "../control/select.ts";
import { hideDigests } from "../docker-api/content-digests.ts";
import { authorOf } from "../model/author.ts";
import { withoutHealthOutput } from "../model/masking/task-text.ts";
import type { ReadView, TableName, Tables } from "../store/types.ts";
import { hideCommands, maskLabelFilters, maskQuotedCommand } from "./hide-commands.ts";
import { hideInCluster, hideInObject, hideSecrets, withoutSecretFilters } from "./hide-secrets.ts";
import {
  ownsName,
  ownsObject,
  ownsService,
  ownsServiceId,
  ownsServiceName,
  ownsTask,
  seesNetwork,
  seesObject,
} from "./ownership.ts";
import { showRecord } from "./record-rules.ts";
import { hideServiceAuth, hideTaskAuth } from "./registry-auth.ts";
import type { Problems, RequestScope, RpcRules, Rule, Scope } from "./scope.ts";
import { describeForeign } from "./service-rules.ts";

type Show<T> = (object: T, scope: RequestScope) => T | undefined;

const everything = {};

/** How a deployer sees the objects of each table. */
const shows: { readonly [Table in TableName]: Show<Tables[Table]> } = {
  cluster: hideInCluster,
  node: hideAttachments,
  service: (service, scope) => (ownsService(scope, service) ? hideServiceAuth(service) : undefined),
  task: (task, scope) => (ownsTask(scope, task) ? hideTaskAuth(task) : undefined),
  network: shownIf(seesNetwork),
  secret: shownIf((scope, secret) => seesObject(scope, "secret", secret)),
  config: shownIf((scope, config) => seesObject(scope, "config", config)),
  volume: shownIf<Tables["volume"]>(ownsObject),
  resource: showRecord,
  extension: () => undefined,
};

const getRecord: Rule<GetResourceRequest, GetResourceResponse> = {
  check: ({ resourceId }, scope) => checkVisible("resource", resourceId, scope),
  show: ({ resource }, scope) => ({ resource: resource && showRecord(resource, scope) }),
};

/** Labels are matched after redaction, because a filter could confirm a guess. No visible record's name is redacted. */
const listRecords: Rule<ListResourcesRequest, ListResourcesResponse> = {
  prepare: ({ filters }) => ({ filters: filters && { ...filters, labels: {} } }),
  show: ({ resources }, scope, { filters }) => ({
    resources: showAll("resource", resources, scope).filter(({ annotations }) =>
      matchesLabels(annotations.labels, filters?.labels ?? {}),
    ),
  }),
};

export const readRules: RpcRules = {
  GetCluster: { viewer: withoutSecrets("GetCluster"), deployer: withoutSecrets("GetCluster") },
  ListClusters: {
    viewer: withoutSecrets("ListClusters"),
    deployer: withoutSecrets("ListClusters"),
  },
  GetNode: {
    viewer: everything,
    deployer: { show: ({ node }) => ({ node: node && hideAttachments(node) }) },
  },
  ListNodes: {
    viewer: everything,
    deployer: { show: ({ nodes }) => ({ nodes: nodes.map(hideAttachments) }) },
  },

  GetService: {
    viewer: withoutSecrets("GetService"),
    deployer: {
      check: ({ serviceId }, scope) => checkVisible("service", serviceId, scope),
      show: showService,
    },
  },
  ListServices: {
    viewer: withoutSecrets("ListServices"),
    deployer: {
      show: ({ services }, scope) => ({ services: showAll("service", services, scope) }),
    },
  },
  ListServiceStatuses: {
    viewer: everything,
    deployer: { show: ({ statuses }, scope) => ({ statuses: ofOwnServices(statuses, scope) }) },
  },
  // A page has only the name, image and mode of each service.
  ListServicesInPages: {
    viewer: everything,
    deployer: {
      show: ({ counts, ids, services }, scope) => ({
        services: services.filter(({ id }) => ownsServiceId(scope, id)),
        counts: ofOwnServices(counts, scope),
        ids: ids.filter((id) => ownsServiceId(scope, id)),
      }),
    },
  },
  GetTask: {
    viewer: withoutSecrets("GetTask"),
    deployer: {
      check: ({ taskId }, scope) => checkVisible("task", taskId, scope),
      show: ({ task }) => ({ task: task && hideTaskAuth(task) }),
    },
  },
  ListTasks: {
    viewer: withoutSecrets("ListTasks"),
    deployer: { show: ({ tasks }, scope) => ({ tasks: showAll("task", tasks, scope) }) },
  },
  ListTasksInPages: {
    viewer: {
      // Masking an error needs the task's spec, which an outline lacks.
      prepare: (request) =>
        request.detail === "TASK_ID" ? request : { ...request, detail: "TASK_WHOLE" },
      show: (page) =>
        hideCommands({ ...page, ...hideSecrets("ListTasksResponse", { tasks: page.tasks }, {}) }),
    },
    deployer: {
      show: ({ ids, tasks }, scope) => ({
        tasks: tasks.filter(({ id }) => ownsTaskId(scope, id)).map(hideTaskAuth),
        ids: ids.filter((id) => ownsTaskId(scope, id)),
      }),
    },
  },
  CountTasks: {
    viewer: everything,
    deployer: { show: ({ counts }, scope) => ({ counts: ofOwnServices(counts, scope) }) },
  },

  GetNetwork: {
    viewer: everything,
    deployer: {
      check: ({ name, networkId }, scope) =>
        checkVisible("network", networkId || findNetworkId(name, scope), scope),
    },
  },
  ListNetworks: {
    viewer: everything,
    deployer: {
      show: ({ networks }, scope) => ({ networks: showAll("network", networks, scope) }),
    },
  },
  GetGateway: { viewer: everything, deployer: { show: showGateway } },
  // The handler reads through `toVisibleView`, because a finished explanation cannot be redacted.
  ListProblems: { viewer: everything, deployer: everything },

  GetSecret: {
    viewer: withoutSecrets("GetSecret"),
    deployer: { check: ({ secretId }, scope) => checkVisible("secret", secretId, scope) },
  },
  ListSecrets: {
    viewer: withoutSecrets("ListSecrets"),
    deployer: { show: ({ secrets }, scope) => ({ secrets: showAll("secret", secrets, scope) }) },
  },
  MaskOutput: { deployer: { check: ({ taskId }, scope) => checkVisible("task", taskId, scope) } },
  GetConfig: {
    viewer: withoutSecrets("GetConfig"),
    deployer: { check: ({ configId }, scope) => checkVisible("config", configId, scope) },
  },
  ListConfigs: {
    viewer: withoutSecrets("ListConfigs"),
    deployer: { show: ({ configs }, scope) => ({ configs: showAll("config", configs, scope) }) },
  },
  GetVolume: {
    viewer: withoutSecrets("GetVolume"),
    deployer: { check: ({ volumeId }, scope) => checkVisible("volume", volumeId, scope) },
  },
  ListVolumes: {
    viewer: withoutSecrets("ListVolumes"),
    deployer: { show: ({ volumes }, scope) => ({ volumes: showAll("volume", volumes, scope) }) },
  },
  GetResource: { viewer: getRecord, deployer: getRecord },
  ListResources: { viewer: listRecords, deployer: listRecords },
  // The handler applies the rules of the RPC that each part comes from.
  GetStackState: { viewer: everything, deployer: everything },
  ListBackups: {
    viewer: { show: (list) => ({ ...list, backups: list.backups.map(hideInBackup) }) },
    deployer: {
      show: ({ backups }, scope) => ({
        backups: backups.filter((it) => !it.otherSwarmId && ownsServiceName(scope, it.service)),
      }),
    },
  },

  Watch: {
    viewer: {
      prepare: (request) => withoutSecretFilters("WatchRequest", request),
      show: (message, scope) => showChanges(hideSecrets("WatchMessage", message, {}), scope),
    },
    deployer: { show: showChanges },
  },
  ListEvents: {
    viewer: { show: (page) => ({ ...page, events: page.events.map(hideInEvent) }) },
    deployer: {
      show: (page, scope) => ({
        ...page,
        events: page.events.filter((event) => seesEvent(scope, event)),
      }),
    },
  },
  SubscribeLogs: {
    viewer: { show: (message) => hideSecrets("SubscribeLogsMessage", message, {}) },
    deployer: { check: checkLogSelector },
  },
  SearchLogs: {
    viewer: {
      show: (response) => ({ ...response, ...hideSecrets("SubscribeLogsMessage", response, {}) }),
    },
    deployer: {
      check: ({ serviceIds, taskIds }, scope) => [
        ...serviceIds.flatMap((id) => checkVisible("service", id, scope)),
        ...taskIds.flatMap((id) => checkVisible("task", id, scope)),
      ],
      prepare: confineSearch,
    },
  },
  GetUsage: {
    viewer: everything,
    deployer: {
      show: (usage, scope) => ({
        ...usage,
        services: ofOwnServices(usage.services, scope),
        tasks: ofOwnServices(usage.tasks, scope),
      }),
    },
  },
};

/** An object that does not exist is left to the handler. */
export function checkVisible(table: TableName, id: string, scope: RequestScope): Problems {
  const object = scope.view.get(table, id);
  if (object === undefined || showObject({ [table]: object }, scope) !== undefined) return [];
  return [table === "resource" ? `record ${id} needs the admin role` : describeForeign(table, id)];
}

/** Returns the state as a viewer or deployer would list it. Each object is redacted once. */
export function toVisibleView(scope: RequestScope): ReadView {
  const { user, view } = scope;
  const shown = new Map<object | undefined, StoreObject | undefined>();
  const show = <T extends object>(table: TableName, object: T | undefined): T | undefined => {
    if (!shown.has(object)) {
      const holder = { [table]: object };
      shown.set(object, showObject(user.role === "viewer" ? hideInObject(holder) : holder, scope));
    }
    return shown.get(object)?.[table] as T | undefined;
  };
  const find: ReadView["find"] = (table, query) =>
    view.find(table, query).flatMap((object) => show(table, object) ?? []);
  return {
    find,
    get: (table, id) => show(table, view.get(table, id)),
    count: (table) => find(table, { by: "all" }).length,
  };
}

export function showService({ service, ...rest }: GetServiceResponse): GetServiceResponse {
  return { ...rest, service: service && hideServiceAuth(service) };
}

export function findNetworkId(name: string, { view }: Scope): string {
  return view.find("network", { by: "name", name })[0]?.id ?? "";
}

/** Whether a deployer may see an event of the history. Only its name says whose a removed object was. */
function seesEvent(
  scope: Scope,
  { author, kind, name, objectId, ownerId, serviceId, serviceName }: SwarmEvent,
): boolean {
  if (kind === "node") return true;
  // A warning for someone else can name the services of other stacks.
  if (kind === "warning") return author === authorOf(scope.user);
  if (kind === "config" || kind === "network" || kind === "secret" || kind === "volume") {
    const object = scope.view.get(kind, objectId);
    return object === undefined ? ownsName(scope, name) : ownsObject(scope, object);
  }
  const service = scope.view.get("service", ownerId || serviceId);
  return service === undefined
    ? ownsName(scope, serviceName, "service")
    : ownsService(scope, service);
}

function shownIf<T>(isVisible: (scope: Scope, object: T) => boolean): Show<T> {
  return (object, scope) => (isVisible(scope, object) ? object : undefined);
}

/** Applies the rules of the read-only Docker socket, and hides commands. */
function withoutSecrets<Request extends object, Response>(rpc: string): Rule<Request, Response> {
  return {
    prepare: (request) =>
      withoutSecretFilters(`${rpc}Request` as MessageName, maskLabelFilters(request)),
    show: (response, _, request) =>
      hideCommands(hideSecrets(`${rpc}Response` as MessageName, response, request)),
  };
}

function showAll<Table extends TableName>(
  table: Table,
  objects: readonly Tables[Table][],
  scope: RequestScope,
): readonly Tables[Table][] {
  return objects.flatMap((object) => shows[table](object, scope) ?? []);
}

function showObject(holder: StoreObject | undefined, scope: RequestScope): StoreObject | undefined {
  const [table, object] =
    Object.entries(holder ?? {}).find(([name, value]) => name in shows && value) ?? [];
  if (table === undefined) return undefined;
  if (scope.user.role === "viewer" && table !== "resource") return hideCommands(holder);
  const shown = shows[table as TableName](object as never, scope);
  return shown && { [table]: shown };
}

/** Keeps the first message, which has no events and confirms the watch. */
function showChanges(
  { events, version }: WatchMessage,
  scope: RequestScope,
): WatchMessage | undefined {
  const shown = events
    .map(({ action, object, oldObject, ...author }) => ({
      ...author,
      action,
      object: showObject(object, scope),
      oldObject: showObject(oldObject, scope),
    }))
    .filter(({ object }) => object !== undefined);
  return shown.length === 0 && events.length > 0 ? undefined : { events: shown, version };
}

/** A node is attached to the networks of all its tasks. */
function hideAttachments(node: Node): Node {
  return { ...node, attachment: undefined, attachments: [] };
}

function hideInBackup(backup: BackupEntry): BackupEntry {
  const files = backup.files.map(({ warning, ...file }) => ({
    ...file,
    warning: warning && { ...warning, text: withoutOutput(warning.text) },
  }));
  return { ...backup, files };
}

function hideInEvent(event: SwarmEvent): SwarmEvent {
  const message = event.kind === "backup" ? withoutOutput(event.message) : event.message;
  return {
    ...event,
    name: hideDigests(event.name),
    message: hideDigests(withoutHealthOutput(maskQuotedCommand(message))),
  };
}

export function showGateway(gateway: GetGatewayResponse, scope: Scope): GetGatewayResponse {
  const routes = ofOwnServices(gateway.routes, scope);
  const hosts = new Set(routes.map(({ host }) => host));
  const certificates = gateway.certificates
    .filter(({ id }) => routes.some(({ certificateId }) => certificateId === id))
    .map((certificate) => ({
      ...certificate,
      hosts: certificate.hosts.filter((host) => hosts.has(host) || host.startsWith("*.")),
    }));
  return { serviceId: gateway.serviceId, routes, certificates };
}

/** A selector matches the union of its lists. */
function checkLogSelector({ selector }: SubscribeLogsRequest, scope: Scope): Problems {
  const { nodeIds = [], serviceIds = [], taskIds = [] } = selector ?? {};
  return [
    ...nodeIds.map((id) => `the logs of the whole node ${id} need the viewer or admin role`),
    ...serviceIds
      .filter((id) => !ownsServiceId(scope, id))
      .map((id) => describeForeign("service", id)),
    ...taskIds.filter((id) => !ownsTaskId(scope, id)).map((id) => describeForeign("task", id)),
  ];
}

/** Only the nodes know which stack a removed task belonged to. */
function confineSearch(request: SearchLogsRequest, scope: Scope): SearchLogsRequest {
  const ofTasks = request.taskIds.flatMap((id) => scope.view.get("task", id)?.serviceId ?? []);
  const serviceIds = [...request.serviceIds, ...ofTasks].filter((id) => ownsServiceId(scope, id));
  return { ...request, scope: { serviceIds, stacks: scope.user.stacks } };
}

function ofOwnServices<Row extends { readonly serviceId: string }>(
  rows: readonly Row[],
  scope: Scope,
): readonly Row[] {
  return rows.filter(({ serviceId }) => ownsServiceId(scope, serviceId));
}

function ownsTaskId(scope: Scope, id: string): boolean {
  const task = scope.view.get("task", id);
  return task !== undefined && ownsTask(scope, task);
}
