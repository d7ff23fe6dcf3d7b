// Compares our Docker API representation of swarm objects with dockerd's. The services set nearly every spec field to a
// non-default value.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { DeepPartial, ServiceSpec, TaskSpec } from "../../packages/proto/gen/types.ts";
import {
  toDockerConfig,
  toDockerNetwork,
  toDockerNode,
  toDockerSecret,
  toDockerService,
  toDockerSwarm,
  toDockerTask,
} from "../../packages/spec/src/docker/index.ts";
import { insertDefaults, isJob } from "../../packages/spec/src/index.ts";
import { type TemplateValue, writeJson } from "../../packages/spec/src/template/index.ts";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { GoEngine, hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { type CallEnd, ControlCaller } from "../../scripts/lib/swarm/control-caller.ts";
import { everyField } from "../lib/specs/every-field.ts";

const second = { seconds: 1, nanos: 500_000_000 };
const update = {
  parallelism: 3,
  delay: second,
  failureAction: "CONTINUE",
  monitor: { seconds: 90, nanos: 0 },
  maxFailureRatio: Math.fround(0.15),
  order: "START_FIRST",
} as const;

/** Nowhere to run, so that nothing changes while it is looked at. */
const nowhere = { constraints: ["node.labels.none==there"] };

const fullTask: DeepPartial<TaskSpec> = {
  container: {
    ...everyField,
    // Engines know options of these since version 27.
    mounts: everyField.mounts?.filter((mount) => mount?.tmpfsOptions?.options === undefined) ?? [],
    isolation: "ISOLATION_PROCESS",
    healthcheck: { ...everyField.healthcheck, test: ["CMD-SHELL", "a < b && c"] },
    privileges: {
      credentialSpec: { file: "spec.json" },
      selinuxContext: { user: "u", role: "r", type: "t", level: "l" },
    },
  },
  resources: {
    limits: { nanoCpus: 5e8, memoryBytes: 2 ** 30 },
    reservations: {
      nanoCpus: 1e8,
      memoryBytes: 2 ** 29,
      generic: [
        { namedResourceSpec: { kind: "gpu", value: "uuid-1" } },
        { discreteResourceSpec: { kind: "disk", value: 2 } },
      ],
    },
  },
  restart: {
    condition: "ON_FAILURE",
    delay: { seconds: 0, nanos: 0 },
    maxAttempts: 4,
    window: { seconds: 120, nanos: 0 },
  },
  placement: {
    ...nowhere,
    preferences: [{ spread: { spreadDescriptor: "node.labels.zone" } }],
    maxReplicas: 2,
    platforms: [{ architecture: "amd64", os: "linux" }],
  },
  logDriver: { name: "json-file", options: { "max-size": "1m" } },
  forceUpdate: 7,
};

const services: Readonly<Record<string, DeepPartial<ServiceSpec>>> = {
  full: {
    annotations: { labels: { "a.b": 'x "y" <z>' } },
    task: fullTask,
    replicated: { replicas: 0 },
    update,
    rollback: { ...update, order: "STOP_FIRST", failureAction: "PAUSE" },
    endpoint: {
      mode: "VIP",
      ports: [
        { name: "http", protocol: "UDP", targetPort: 80, publishedPort: 8080, publishMode: "HOST" },
        { protocol: "TCP", targetPort: 81, publishMode: "INGRESS" },
      ],
    },
  },
  plain: { task: { container: { image: "none:1" }, placement: nowhere }, global: {} },
  job: {
    task: { container: { image: "none:1" }, restart: { condition: "NONE" }, placement: nowhere },
    replicatedJob: { maxConcurrent: 2, totalCompletions: 5 },
  },
  "job-everywhere": {
    task: { container: { image: "none:1" }, restart: { condition: "NONE" }, placement: nowhere },
    globalJob: {},
  },
};

let engine: GoEngine;
let control: ControlCaller;

describe.runIf(hasGoEngine("docker-objects.test.ts"))(
  "our Docker API representation matches dockerd's",
  () => {
    beforeAll(async () => {
      engine = new GoEngine();
      await engine.start();
      await engine.initSwarm("--task-history-limit", "0", "--snapshot-interval", "500");
      const { controlSocketPath: socketPath } = engine;
      control = new ControlCaller({ socketPath, timeoutMs: 20_000 });
      await fill();
    });
    afterAll(async () => {
      control?.close();
      await engine?.destroy();
    });

    test("for services", async () => {
      const { services: all } = unwrap(await control.call("ListServices", {}));
      expect(all).toHaveLength(Object.keys(services).length);
      for (const service of all) await compare(`services/${service.id}`, toDockerService(service));
      // Jobs get no update configuration from our managers, since it could not be sent back.
      for (const service of all.filter(({ spec }) => !isJob(spec))) {
        const complete = { ...service, spec: insertDefaults(service.spec) };
        await compare(`services/${service.id}?insertDefaults=true`, toDockerService(complete));
      }
    });

    test("for tasks", async () => {
      const { tasks } = unwrap(await control.call("ListTasks", {}));
      expect(tasks.length).toBeGreaterThan(1);
      for (const task of tasks) await compare(`tasks/${task.id}`, toDockerTask(task));
    });

    test("for nodes and the swarm", async () => {
      const { nodes } = unwrap(await control.call("ListNodes", {}));
      const { clusters } = unwrap(await control.call("ListClusters", {}));
      for (const node of nodes) await compare(`nodes/${node.id}`, toDockerNode(node));
      for (const cluster of clusters) await compare("swarm", toDockerSwarm(cluster));
      expect([nodes.length, clusters.length]).toEqual([1, 1]);
    });

    test("for secrets and configs", async () => {
      const { secrets } = unwrap(await control.call("ListSecrets", {}));
      const { configs } = unwrap(await control.call("ListConfigs", {}));
      for (const secret of secrets) await compare(`secrets/${secret.id}`, toDockerSecret(secret));
      for (const config of configs) await compare(`configs/${config.id}`, toDockerConfig(config));
      expect([secrets.length, configs.length]).toEqual([1, 1]);
    });

    test("for networks", async () => {
      const { networks } = unwrap(await control.call("ListNetworks", {}));
      const mine = networks.filter(({ spec }) => spec.annotations.name === "back");
      for (const network of mine) await compare(`networks/${network.id}`, toDockerNetwork(network));
      expect(mine).toHaveLength(1);
    });
  },
);

async function fill(): Promise<void> {
  const labels = { tier: "front" };
  const data = Buffer.from([0, 255, 10]);
  const driver = { name: "golang", options: { strict: "yes" } };
  const { network } = unwrap(
    await control.call("CreateNetwork", {
      spec: {
        annotations: { name: "back", labels },
        driverConfig: { name: "overlay", options: { encrypted: "" } },
        attachable: true,
        internal: true,
        ipam: {
          driver: { name: "default" },
          configs: [{ subnet: "10.9.0.0/24", range: "10.9.0.0/25" }],
        },
      },
    }),
  );
  const { secret } = unwrap(
    await control.call("CreateSecret", {
      spec: { annotations: { name: "key", labels }, data, templating: driver },
    }),
  );
  const { config } = unwrap(
    await control.call("CreateConfig", {
      spec: { annotations: { name: "site" }, data, templating: driver },
    }),
  );
  const file = { name: "/etc/f", uid: "5", gid: "6", mode: 0o440 };
  const files = {
    secrets: [{ secretId: secret?.id, secretName: "key", file }],
    configs: [{ configId: config?.id, configName: "site", file }],
  };
  const networks = [
    { target: network?.id, aliases: ["w"], driverAttachmentOpts: { speed: "high" } },
  ];
  for (const [name, spec] of Object.entries(services)) {
    const isFull = spec.task === fullTask;
    const task = isFull
      ? { ...fullTask, networks, container: { ...fullTask.container, ...files } }
      : spec.task;
    const annotations = { ...spec.annotations, name };
    unwrap(await control.call("CreateService", { spec: { ...spec, annotations, task } }));
  }
  await engine.docker(
    "service",
    "update",
    "--detach",
    "--no-resolve-image",
    "--replicas",
    "1",
    "full",
  );
  const hasSettled = async (): Promise<true | undefined> => {
    const { tasks } = unwrap(await control.call("ListTasks", {}));
    // The scheduler has looked at each, and will not change it again.
    return (tasks.length === 3 && tasks.every(({ status }) => status.err !== "")) || undefined;
  };
  await waitUntil(hasSettled, { what: "all tasks to wait for a node", timeoutMs: 20_000 });
}

/** Fields that are always there in newer engines, and that the one at hand may not know yet. */
const youngFields: readonly string[] = ["EnableIPv4", "NoNewPrivileges", "Volumes"];

async function compare(path: string, ours: TemplateValue): Promise<void> {
  const answer = await callEngine(engine.socketPath, { method: "GET", path: `/${path}` });
  const theirs: unknown = JSON.parse(answer);
  const known = new Set<string>();
  JSON.stringify(theirs, (key, value: unknown) => {
    known.add(key);
    return value;
  });
  const isUnknown = (key: string): boolean => youngFields.includes(key) && !known.has(key);
  const made = JSON.parse(writeJson(ours), (key, value: unknown) =>
    isUnknown(key) ? undefined : value,
  );
  expect(made).toEqual(theirs);
}

function unwrap<T>(end: CallEnd<T>): T {
  if (end.kind !== "ok") throw new Error(end.message);
  return end.value;
}
