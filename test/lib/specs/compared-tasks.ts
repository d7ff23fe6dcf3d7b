// Task specs with enough coverage that two agents can be considered equivalent if they create the same containers.
import type {
  ConfigReference,
  ContainerSpec,
  DeepPartial,
  PortConfig,
  SecretReference,
  TaskSpec,
} from "../../../packages/proto/gen/types.ts";
import { everyField } from "./every-field.ts";

/** A variant of the test image that declares volumes. */
export const imageWithVolumes = "swarmkit-test:volumes";
/** A network with node-specific configuration. */
export const nodeNetwork = "on-each-node";

export interface ComparedTask extends DeepPartial<Omit<TaskSpec, "container">> {
  readonly container?: DeepPartial<ContainerSpec>;
  readonly ports?: readonly DeepPartial<PortConfig>[];
}

/** Existing swarm objects that tasks can reference. */
export interface References {
  readonly secretId: string;
  readonly configId: string;
  /** Network IDs by name. */
  readonly networkIds: ReadonlyMap<string, string>;
}

/** Returns the tasks, keyed by a description of what each covers. */
export function comparedTasks(references: References): Readonly<Record<string, ComparedTask>> {
  return {
    ...containers(references),
    ...mounts,
    ...surroundings,
    ...networks(references),
  };
}

function containers({ secretId, configId }: References): Readonly<Record<string, ComparedTask>> {
  const secret = (file: SecretReference["file"]) => ({ secretId, secretName: "secret", file });
  const config = (file: ConfigReference["file"]) => ({ configId, configName: "config", file });
  const usual = { uid: "0", gid: "0", mode: 0o444 };
  const own = { uid: "1000", gid: "33", mode: 0o400 };
  return {
    "an image": {},
    "every field": {
      container: {
        ...everyField,
        secrets: [secret({ ...usual, name: "key" })],
        configs: [config({ ...usual, name: "/etc/site.conf" })],
      },
      resources: { limits: { nanoCpus: 5e8, memoryBytes: 2 ** 26 } },
      logDriver: { name: "json-file", options: { "max-size": "1m" } },
    },
    files: {
      container: {
        secrets: [secret({ ...own, name: "key" }), secret({ ...own, name: "/etc/deep/key" })],
        configs: [config({ ...own, name: "site.conf" }), config({ ...usual, name: "/data/site" })],
      },
    },
    templates: {
      container: {
        env: ["NAME={{.Service.Name}}.{{.Task.Slot}}", 'LABEL={{index .Service.Labels "tier"}}'],
        hostname: "{{.Service.Name}}-{{.Node.ID}}",
        mounts: [{ type: "VOLUME", source: "{{.Service.Name}}", target: "/data" }],
      },
    },
    "a command": { container: { command: ["web"] } },
    arguments: { container: { args: ["sh", "-c", "exec web"] } },
    "no health check": { container: { healthcheck: { test: ["NONE"] } } },
    "no init, no grace": {
      container: { init: { value: false }, stopGracePeriod: { seconds: 0, nanos: 0 } },
    },
    "a part of a second": {
      container: {
        healthcheck: { test: ["CMD-SHELL", "true"], interval: { seconds: 0, nanos: 5e8 } },
        stopGracePeriod: { seconds: 1, nanos: 5e8 },
      },
    },
    "SELinux labels": {
      container: {
        privileges: { selinuxContext: { user: "u", role: "r", type: "t", level: "s0:c1" } },
      },
    },
  };
}

const mounts: Readonly<Record<string, ComparedTask>> = {
  volumes: {
    container: {
      mounts: [
        { type: "VOLUME", target: "/nameless" },
        { type: "VOLUME", target: "/labelled", volumeOptions: { labels: { a: "b" } } },
        { type: "VOLUME", source: "named", target: "/named", readonly: true },
        { type: "VOLUME", source: "empty", target: "/empty", volumeOptions: { nocopy: true } },
        {
          type: "VOLUME",
          source: "driven",
          target: "/driven",
          volumeOptions: {
            labels: { a: "b" },
            driverConfig: { name: "local", options: { type: "tmpfs", device: "tmpfs" } },
          },
        },
      ],
    },
  },
  "an image with volumes": {
    container: {
      image: imageWithVolumes,
      mounts: [{ type: "VOLUME", source: "taken", target: "/taken" }],
    },
  },
  binds: {
    container: {
      mounts: [
        { type: "BIND", source: "/etc", target: "/plain" },
        { type: "BIND", source: "/etc", target: "/read", readonly: true, consistency: "CACHED" },
        { type: "BIND", source: "/etc", target: "/own", bindOptions: { propagation: "PRIVATE" } },
        { type: "BIND", source: "/etc", target: "/flat", bindOptions: { nonrecursive: true } },
      ],
    },
  },
  "file systems in memory": {
    container: {
      mounts: [
        { type: "TMPFS", target: "/plain" },
        { type: "TMPFS", target: "/small", tmpfsOptions: { sizeBytes: 2 ** 20, mode: 0o700 } },
        { type: "TMPFS", target: "/read", readonly: true },
        { type: "TMPFS", target: "/programs", tmpfsOptions: { options: "exec" } },
      ],
    },
  },
};

/** Task settings outside the container spec. */
const surroundings: Readonly<Record<string, ComparedTask>> = {
  "host ports": {
    ports: [
      { protocol: "TCP", targetPort: 80, publishedPort: 8080, publishMode: "HOST" },
      { protocol: "TCP", targetPort: 80, publishedPort: 8081, publishMode: "HOST" },
      { protocol: "UDP", targetPort: 53, publishedPort: 8053, publishMode: "HOST" },
    ],
  },
  resources: {
    resources: {
      limits: { nanoCpus: 25e7, memoryBytes: 2 ** 25 },
      reservations: { nanoCpus: 1e8, memoryBytes: 2 ** 24 },
      swapBytes: { value: 2 ** 20 },
      memorySwappiness: { value: 10 },
    },
  },
  "no log": { logDriver: { name: "none" } },
  "a log with options only": { logDriver: { options: { "max-size": "1m" } } },
};

function networks({ networkIds }: References): Readonly<Record<string, ComparedTask>> {
  const network = (name: string) => ({ target: networkIds.get(name) ?? "" });
  return {
    // Set a host name, because the container would otherwise inherit the host's.
    "the host's network": { container: { hostname: "box" }, networks: [network("host")] },
    "the engine's bridge": { networks: [network("bridge")] },
    "a network on each node": { networks: [{ ...network(nodeNetwork), aliases: ["other"] }] },
  };
}
