// Requests that are sent to two managers, each in its own swarm with no running tasks. Together they cover SwarmKit's
// Control API validation rules, the list filters and basic calls to the other gRPC services.
import { type Method, services as wire } from "../../../packages/proto/src/index.ts";
import type { ControlMethod } from "../../../scripts/lib/swarm/control-caller.ts";

/** The IDs and versions that one manager has returned so far. They differ between managers. */
export interface Known {
  id(name: string): string;
  version(name: string): { readonly index: number };
}

export interface ControlCase {
  readonly method: Method;
  readonly request: (known: Known) => object;
  /** Stores the returned object under this name, replacing any earlier one. */
  readonly keep?: string;
}

const bytes = (length: number): Uint8Array => new Uint8Array(length).fill(0x61);
const long = "a".repeat(65);
const badNames = ["", "-a", "a-", "a.b", "a b", "a_b", long.slice(2), long.slice(1), long];

function ask(
  method: ControlMethod | Method,
  request: object | ControlCase["request"],
  keep?: string,
): ControlCase {
  const make = typeof request === "function" ? (request as ControlCase["request"]) : () => request;
  return {
    method: typeof method === "string" ? wire.Control[method] : method,
    request: make,
    ...(keep === undefined ? {} : { keep }),
  };
}

interface ObjectCalls {
  /** A request for an object that does not exist. */
  readonly nobody: object;
  /** The methods that need only the ID. */
  readonly calls: readonly ControlMethod[];
  readonly update?: { readonly method: ControlMethod; readonly version: object };
}

const objects: readonly ObjectCalls[] = [
  {
    nobody: { nodeId: "nobody" },
    calls: ["GetNode", "RemoveNode"],
    update: { method: "UpdateNode", version: { nodeVersion: { index: 1 } } },
  },
  { nobody: { taskId: "nobody" }, calls: ["GetTask", "RemoveTask"] },
  { nobody: { serviceId: "nobody" }, calls: ["GetService", "RemoveService"] },
  { nobody: { networkId: "nobody" }, calls: ["GetNetwork", "RemoveNetwork"] },
  {
    nobody: { clusterId: "nobody" },
    calls: ["GetCluster"],
    update: { method: "UpdateCluster", version: { clusterVersion: { index: 1 } } },
  },
  {
    nobody: { secretId: "nobody" },
    calls: ["GetSecret", "RemoveSecret"],
    update: { method: "UpdateSecret", version: { secretVersion: { index: 1 } } },
  },
  {
    nobody: { configId: "nobody" },
    calls: ["GetConfig", "RemoveConfig"],
    update: { method: "UpdateConfig", version: { configVersion: { index: 1 } } },
  },
];
const anySpec = { annotations: { name: "default" } };

/** Requests with a missing ID or for a nonexistent object. */
const missing: readonly ControlCase[] = [
  ...objects.flatMap(({ nobody, calls, update }) => [
    ...calls.flatMap((method) => [ask(method, {}), ask(method, nobody)]),
    ...(update === undefined
      ? []
      : [
          ask(update.method, { ...update.version, spec: anySpec }),
          ask(update.method, { ...nobody, spec: anySpec }),
          ask(update.method, { ...nobody, ...update.version, spec: anySpec }),
        ]),
  ]),
  ask("CreateSecret", {}),
  ask("CreateConfig", {}),
  ask("CreateNetwork", {}),
  ask("CreateService", {}),
];

interface FileCalls {
  /** The name under which the object is stored in `Known`. */
  readonly name: string;
  readonly create: ControlMethod;
  readonly update: ControlMethod;
  readonly list: ControlMethod;
  /** Returns the fields of an update request other than the spec. */
  readonly target: (id: string, version: { readonly index: number }) => object;
}

const fileCalls: readonly FileCalls[] = [
  {
    name: "secret",
    create: "CreateSecret",
    update: "UpdateSecret",
    list: "ListSecrets",
    target: (secretId, secretVersion) => ({ secretId, secretVersion }),
  },
  {
    name: "config",
    create: "CreateConfig",
    update: "UpdateConfig",
    list: "ListConfigs",
    target: (configId, configVersion) => ({ configId, configVersion }),
  },
];

const files: readonly ControlCase[] = fileCalls.flatMap((calls) => {
  const { name, create, update, list, target } = calls;
  const change = (init: object, version?: number) =>
    ask(
      update,
      (known) => ({
        ...target(known.id(name), version === undefined ? known.version(name) : { index: version }),
        spec: { annotations: { name: "first" }, ...init },
      }),
      version === undefined ? name : undefined,
    );
  const filters: readonly object[] = [
    {},
    { names: ["FIRST"] },
    { namePrefixes: ["s"], names: ["first"] },
    { labels: { a: "" } },
    { labels: { a: "c" } },
    { namePrefixes: ["none"] },
  ];
  return [
    ...badNames.map((bad) => ask(create, { spec: { annotations: { name: bad }, data: bytes(1) } })),
    ask(create, { spec: { annotations: { name: "empty" } } }),
    ask(create, { spec: { annotations: { name: "large" }, data: bytes(512_000) } }),
    ask(create, { spec: { annotations: { name: "huge" }, data: bytes(1_024_000) } }),
    ask(create, { spec: { annotations: { name: "first" }, data: bytes(3) } }, name),
    ask(create, { spec: { annotations: { name: "FIRST" }, data: bytes(3) } }),
    ask(create, {
      spec: { annotations: { name: "second", labels: { a: "b" } }, data: bytes(3) },
    }),
    change({ annotations: { name: "other" } }),
    change({ data: bytes(4) }),
    change({ annotations: { name: "first", labels: { a: "c" } } }, 1),
    change({ annotations: { name: "first", labels: { a: "c" } }, data: bytes(3) }),
    ...filters.map((each) => ask(list, { filters: each })),
  ];
});

const networks: readonly ControlCase[] = [
  ...badNames.map((name) => ask("CreateNetwork", { spec: { annotations: { name } } })),
  ...(
    [
      { driverConfig: {} },
      { ipam: { configs: [{ subnet: "10.9.0.0" }] } },
      { ipam: { configs: [{ subnet: "10.9.0.0/24", range: "10.8.0.0/28" }] } },
      { ipam: { configs: [{ subnet: "10.9.0.0/24", range: "x" }] } },
      { ipam: { configs: [{ subnet: "10.9.0.0/24", gateway: "10.8.0.1" }] } },
      { ipam: { configs: [{ subnet: "10.9.0.0/24", gateway: "x" }] } },
      { ingress: true },
      { ingress: true, attachable: true },
      { ingress: true, driverConfig: { name: "bridge" } },
      { annotations: { name: "bad", labels: { "com.docker.swarm.predefined": "true" } } },
    ] as const
  ).map((spec) => ask("CreateNetwork", { spec: { annotations: { name: "bad" }, ...spec } })),
  ask("CreateNetwork", { spec: { annotations: { name: "net", labels: { a: "b" } } } }, "network"),
  ask("CreateNetwork", { spec: { annotations: { name: "NET" } } }),
  ask("ListNetworks", { filters: { names: ["net"] } }),
  ask("ListNetworks", { filters: { names: ["NET"] } }),
  ask("ListNetworks", { filters: { namePrefixes: ["n", "ing"] } }),
  ask("ListNetworks", { filters: { labels: { a: "b" }, namePrefixes: ["x"] } }),
];

const image = { image: "busybox" };
const nowhere = { placement: { constraints: ["node.labels.is==nowhere"] } };

/** Each of these services violates one rule, in the task spec, the container spec or the service spec. */
const badTask = (task: object): object => ({ task: { container: image, ...task } });
const badContainer = (container: object): object => ({
  task: { container: { ...image, ...container } },
});
const badServices: readonly object[] = [
  { replicated: undefined },
  { replicated: undefined, globalJob: {}, update: {} },
  { update: { delay: { seconds: -1 } } },
  { update: { monitor: { seconds: -1 } } },
  { update: { maxFailureRatio: 2 } },
  { update: { maxFailureRatio: -0.5 } },
  { endpoint: { mode: "DNSRR", ports: [{ targetPort: 1, publishedPort: 1 }] } },
  {
    endpoint: {
      ports: [
        { targetPort: 1, publishedPort: 9 },
        { targetPort: 2, publishedPort: 9 },
      ],
    },
  },
  { task: {} },
  { task: { attachment: { containerId: "x" } } },
  { task: { generic: { kind: "ab" } } },
  { task: { generic: { kind: "Container" } } },
  { task: { generic: { kind: "vm-x" } } },
  { task: { generic: { kind: "vm-x", payload: {} } } },
  { task: { generic: { kind: "vm-x", payload: { typeUrl: "t" } } } },
  badTask({ resources: { limits: { nanoCpus: 1000 } } }),
  badTask({ resources: { reservations: { nanoCpus: -5 } } }),
  badTask({ resources: { limits: { memoryBytes: 1000 } } }),
  badTask({ restart: { delay: { seconds: -1 } } }),
  badTask({ restart: { window: { seconds: -1 } } }),
  badTask({ placement: { constraints: ["node.role"] } }),
  badTask({ placement: { constraints: ["?==x"] } }),
  badTask({ placement: { constraints: ["node.role=={"] } }),
  badContainer({ image: "" }),
  badContainer({ image: "Upper Case" }),
  badContainer({ mounts: [{ target: "/a" }, { target: "/a" }] }),
  badContainer({ healthcheck: { interval: { nanos: 1 } } }),
  badContainer({ healthcheck: { timeout: { nanos: 1 } } }),
  badContainer({ healthcheck: { startPeriod: { nanos: 1 } } }),
  badContainer({ healthcheck: { retries: -1 } }),
  badContainer({ secrets: [{ secretId: "x" }] }),
  badContainer({ secrets: [{ secretId: "x", secretName: "x" }] }),
  badContainer({ secrets: [{ secretId: "x", secretName: "x", file: {} }] }),
  badContainer({ secrets: [{ secretId: "x", secretName: "x", file: { name: "x" } }] }),
  badContainer({
    secrets: ["x", "y"].map((name) => ({ secretId: name, secretName: name, file: { name: "z" } })),
  }),
  badContainer({ configs: [{ configId: "x", configName: "x" }] }),
  badContainer({ configs: [{ configId: "x", configName: "x", file: { name: "x" } }] }),
  badContainer({ privileges: { credentialSpec: { config: "x" } } }),
];

const web = {
  annotations: { name: "web", labels: { a: "b" } },
  task: { container: image, ...nowhere },
  replicated: { replicas: 2 },
};

const changeWeb = (init: object, more: object = {}): ControlCase =>
  ask(
    "UpdateService",
    (known) => ({
      serviceId: known.id("web"),
      serviceVersion: known.version("web"),
      spec: { ...web, ...init },
      ...more,
    }),
    "web",
  );

/** Full service lifecycles. The responses are compared completely, including defaults but not versions. */
const lives: readonly ControlCase[] = (
  [
    { replicated: { replicas: 1 } },
    { global: {} },
    { replicatedJob: { maxConcurrent: 2, totalCompletions: 4 } },
    { globalJob: {} },
  ] as const
).flatMap((mode, number) => {
  const name = `life-${number}`;
  const spec = { ...web, replicated: undefined, ...mode, annotations: { name } };
  const change = (init: object, more: object = {}): ControlCase =>
    ask(
      "UpdateService",
      (known) => ({
        serviceId: known.id(name),
        serviceVersion: known.version(name),
        spec: { ...spec, ...init },
        ...more,
      }),
      name,
    );
  return [
    ask("CreateService", { spec }, name),
    ask("GetService", (known) => ({ serviceId: known.id(name) }), name),
    ask("GetService", (known) => ({ serviceId: known.id(name), insertDefaults: true }), name),
    change({ networks: [{ target: "other" }] }),
    change({ annotations: { name, labels: { changed: "yes" } } }),
    ask("GetService", (known) => ({ serviceId: known.id(name) }), name),
    change({}, { rollback: "PREVIOUS" }),
    ask("RemoveService", (known) => ({ serviceId: known.id(name) })),
    ask("GetService", (known) => ({ serviceId: known.id(name) })),
  ];
});

const services: readonly ControlCase[] = [
  ...badNames.map((name) => ask("CreateService", { spec: { ...web, annotations: { name } } })),
  ...badServices.map((init) => ask("CreateService", { spec: { ...web, ...init } })),
  ask("CreateService", (known) => ({
    spec: { ...web, task: { ...web.task, networks: [{ target: known.id("ingress") }] } },
  })),
  ask("CreateService", { spec: web }, "web"),
  ask("CreateService", { spec: { ...web, annotations: { name: "WEB" } } }),
  ask("UpdateService", (known) => ({ serviceId: known.id("web"), spec: web })),
  ask("UpdateService", (known) => ({
    serviceId: known.id("web"),
    serviceVersion: { index: 1 },
    spec: web,
  })),
  ask("UpdateService", { serviceId: "nobody", serviceVersion: { index: 1 }, spec: web }),
  changeWeb({ annotations: { name: "other" } }),
  changeWeb({ replicated: undefined, global: {} }),
  changeWeb({}, { rollback: "PREVIOUS" }),
  ask("ListServices", { filters: { names: ["web"] } }),
  ask("ListServices", { filters: { names: ["WEB"] } }),
  ask("ListServices", { filters: { labels: { a: "c" } } }),
  ask("ListServices", { filters: { runtimes: ["container"], namePrefixes: ["w"] } }),
  ask("ListServices", { filters: { runtimes: ["attachment"] } }),
  ask("ListServiceStatuses", (known) => ({ services: [known.id("web"), "nobody"] })),
  ask("ListTasks", { filters: { names: ["none"] } }),
  ask("ListTasks", { filters: { runtimes: ["attachment"] } }),
];

/** Requests that conflict with an existing service: reusing its port or removing objects that it uses. */
const conflicts: readonly ControlCase[] = [
  ask(
    "CreateService",
    (known) => ({
      spec: {
        ...web,
        annotations: { name: "user" },
        endpoint: { ports: [{ targetPort: 1, publishedPort: 7001 }] },
        task: {
          ...nowhere,
          container: {
            ...image,
            secrets: [{ secretId: known.id("secret"), secretName: "first", file: { name: "x" } }],
            configs: [{ configId: known.id("config"), configName: "first", file: { name: "x" } }],
          },
          networks: [{ target: known.id("network") }],
        },
      },
    }),
    "user",
  ),
  ...(["INGRESS", "HOST"] as const).map((publishMode) =>
    ask("CreateService", {
      spec: {
        ...web,
        annotations: { name: "late" },
        endpoint: { ports: [{ targetPort: 1, publishedPort: 7001, publishMode }] },
      },
    }),
  ),
  ask("RemoveSecret", (known) => ({ secretId: known.id("secret") })),
  ask("RemoveConfig", (known) => ({ configId: known.id("config") })),
  ask("RemoveNetwork", (known) => ({ networkId: known.id("network") })),
  ask("RemoveNetwork", (known) => ({ networkId: known.id("ingress") })),
  ask("RemoveService", (known) => ({ serviceId: known.id("user") })),
];

const changeCluster = (spec: object, name = "default"): ControlCase =>
  ask("UpdateCluster", (known) => ({
    clusterId: known.id("cluster"),
    clusterVersion: { index: 1 },
    spec: { annotations: { name }, ...spec },
  }));

const changeNode = (spec: object): ControlCase =>
  ask("UpdateNode", (known) => ({
    nodeId: known.id("node"),
    nodeVersion: { index: 1 },
    spec: { desiredRole: "MANAGER", membership: "ACCEPTED", ...spec },
  }));

const members: readonly ControlCase[] = [
  changeCluster({}, "other"),
  changeCluster({ caConfig: { nodeCertExpiry: { seconds: 60 } } }),
  changeCluster({ dispatcher: { heartbeatPeriod: { seconds: -1 } } }),
  changeCluster({ acceptancePolicy: { policies: [{ secret: { alg: "md5" } }] } }),
  changeCluster({}),
  ask("ListClusters", { filters: { names: ["other"] } }),
  changeNode({ availability: "DRAIN" }),
  changeNode({ desiredRole: "WORKER" }),
  ask("RemoveNode", (known) => ({ nodeId: known.id("node") })),
  ask("RemoveNode", (known) => ({ nodeId: known.id("node"), force: true })),
  ask("ListNodes", { filters: { roles: ["WORKER"] } }),
  ask("ListNodes", { filters: { names: ["nobody"] } }),
  ask("ListNodes", { filters: { nodeLabels: { a: "" } } }),
  ask("ListNodes", { filters: { memberships: ["PENDING"] } }),
];

const custom: readonly ControlCase[] = [
  ask("CreateExtension", {}),
  ask("CreateExtension", { annotations: { name: "task" } }),
  ask("CreateExtension", { annotations: { name: "car" }, description: "Cars." }, "extension"),
  ask("CreateExtension", { annotations: { name: "CAR" } }),
  ask("GetExtension", {}),
  ask("GetExtension", { extensionId: "nobody" }),
  ask("CreateResource", {}),
  ask("CreateResource", { annotations: { name: "a" } }),
  ask("CreateResource", { annotations: { name: "a" }, kind: "plane" }),
  ask("CreateResource", { annotations: { name: "a" }, kind: "car" }, "resource"),
  ask("CreateResource", { annotations: { name: "A" }, kind: "car" }),
  ask("GetResource", {}),
  ask("GetResource", { resourceId: "nobody" }),
  ask("UpdateResource", {}),
  ask("UpdateResource", { resourceId: "nobody", resourceVersion: { index: 1 } }),
  ask("UpdateResource", (known) => ({
    resourceId: known.id("resource"),
    resourceVersion: known.version("resource"),
    annotations: { name: "b" },
  })),
  ask("UpdateResource", (known) => ({
    resourceId: known.id("resource"),
    resourceVersion: { index: 1 },
    annotations: { name: "a" },
  })),
  ask("ListResources", { filters: { kind: "car" } }),
  ask("ListResources", { filters: { kind: "car", names: ["b"] } }),
  ask("RemoveExtension", (known) => ({ extensionId: known.id("extension") })),
  ask("RemoveResource", (known) => ({ resourceId: known.id("resource") })),
  ask("RemoveResource", (known) => ({ resourceId: known.id("resource") })),
  ask("RemoveExtension", (known) => ({ extensionId: known.id("extension") })),
];

/** Requests of agents, joining nodes and other clients. On the control socket, the client is the manager's own node. */
const others: readonly ControlCase[] = [
  ...[{}, { sessionId: "nobody" }].flatMap((session) =>
    [
      wire.Dispatcher.Heartbeat,
      wire.Dispatcher.UpdateTaskStatus,
      wire.Dispatcher.Tasks,
      wire.Dispatcher.Assignments,
    ].map((method) => ask(method, session)),
  ),
  ask("CreateNetwork", { spec: { annotations: { name: "open" }, attachable: true } }, "open"),
  ...["nobody", "net"].map((target) =>
    ask(wire.ResourceAllocator.AttachNetwork, { config: { target }, containerId: "c" }),
  ),
  ask(wire.ResourceAllocator.AttachNetwork, { config: { target: "open" }, containerId: "c" }),
  ask(wire.ResourceAllocator.DetachNetwork, {}),
  ask(wire.ResourceAllocator.DetachNetwork, { attachmentId: "nobody" }),
  ask(wire.NodeCA.IssueNodeCertificate, {}),
  ask(wire.NodeCA.NodeCertificateStatus, {}),
  ask(wire.NodeCA.NodeCertificateStatus, { nodeId: "nobody" }),
  ...["", "ControlAPI", "Raft", "nobody"].map((service) => ask(wire.Health.Check, { service })),
  ask(wire.Logs.SubscribeLogs, {}),
  ask(wire.Logs.SubscribeLogs, { selector: {} }),
  ask(wire.LogBroker.PublishLogs, {}),
  ask(wire.LogBroker.PublishLogs, { subscriptionId: "nobody" }),
  ...[
    { kind: "" },
    { kind: "task", action: 0 },
    { kind: "task", action: 1, filters: [{ id: "a" }, { id: "b" }] },
  ].map((entry) => ask(wire.Watch.Watch, { entries: [entry] })),
];

export const controlCases: readonly ControlCase[] = [
  ...missing,
  ...files,
  ...networks,
  ...services,
  ...lives,
  ...conflicts,
  ...members,
  ...custom,
  ...others,
];
