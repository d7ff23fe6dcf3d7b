import { getCodec } from "@swarmkit/proto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { splitService } from "../../pods/service-parts.ts";
import { convertText } from "../testing/convert-text.ts";
import { formatProject } from "../to-output.ts";
import { writeYaml } from "../write-yaml.ts";
import { fromSwarm } from "./from-swarm.ts";
import type { Stack, StackData } from "./types.ts";

const some = <T>(...values: readonly T[]) => fc.constantFrom(...values);
/** A mapping with any of these keys. */
const any = <T extends object>(keys: { [K in keyof T]: fc.Arbitrary<T[K]> }) =>
  fc.record(keys, { requiredKeys: [] });
const listOf = <T>(...values: readonly T[]) => fc.subarray([...values]);
const text = some("a", "B c", "x=y", "$$HOME", 'it\'s: "so"', "{{.Node.Hostname}}", "no", "0");
const isFull = (mapping: object) => Object.keys(mapping).length > 0;
const count = fc.nat({ max: 5 });
const time = some("0s", "1500ms", "90s", "36h");
const size = some("4m", "1.5g", "12345678");
const pairs = fc.dictionary(some("a", "b.c", "d-e"), text);
const rollout = any({
  parallelism: count,
  delay: time,
  monitor: time,
  max_failure_ratio: some(0, 0.25),
  failure_action: some("pause", "continue"),
  order: some("stop-first", "start-first"),
});

const deploy = any({
  mode: some("replicated", "replicated-job"),
  replicas: count,
  labels: pairs,
  update_config: rollout,
  rollback_config: rollout,
  restart_policy: any({
    condition: some("any", "on-failure", "none"),
    delay: time,
    window: time,
    max_attempts: count,
  }),
  resources: any({
    // An empty one is written as none.
    limits: any({ cpus: some("0.5", "2"), memory: size, pids: some(50) }).filter(isFull),
    reservations: any({
      cpus: some("0.001"),
      memory: size,
      generic_resources: listOf({ discrete_resource_spec: { kind: "gpu", value: 2 } }),
    }),
  }),
  placement: any({
    constraints: listOf("node.role==worker", "node.labels.disk != ssd"),
    preferences: listOf({ spread: "node.labels.zone" }),
    max_replicas_per_node: count,
  }),
  endpoint_mode: some("vip", "dnsrr"),
});

const service = any({
  command: fc.array(text, { minLength: 1, maxLength: 3 }),
  entrypoint: fc.array(text, { maxLength: 2 }),
  environment: pairs,
  labels: pairs,
  user: text,
  working_dir: some("/srv"),
  hostname: text,
  group_add: listOf("audio", "27"),
  extra_hosts: listOf("db=10.0.0.5", "db=::1", "host=host-gateway"),
  dns: listOf("1.1.1.1"),
  dns_search: listOf("a.b"),
  dns_opt: listOf("ndots:1"),
  init: fc.boolean(),
  tty: fc.boolean(),
  stdin_open: fc.boolean(),
  read_only: fc.boolean(),
  stop_signal: some("SIGINT"),
  stop_grace_period: time,
  healthcheck: fc.oneof(
    fc.constant({ disable: true }),
    any({
      test: some<unknown>("check it", ["CMD", "check", "it"]),
      retries: count,
      interval: time,
      timeout: time,
      start_period: time,
      start_interval: time,
    }),
  ),
  deploy,
  logging: any({ driver: some("syslog"), options: pairs }),
  depends_on: some(["db"], { db: { condition: "service_healthy" } }),
  networks: fc.oneof(
    listOf("front", "shared", "old"),
    any({
      front: any({ aliases: listOf("www", "shop"), driver_opts: pairs }),
      old: fc.constant(null),
    }),
    fc.constant(["node"]),
  ),
  ports: listOf<unknown>("8080:80", "53:53/udp", "443", {
    target: 81,
    published: 81,
    mode: "host",
    name: "http",
  }),
  volumes: listOf<unknown>(
    "data:/data",
    "data:/again:ro,nocopy",
    "old:/old",
    "nfs:/nfs",
    "/anonymous",
    "/srv:/srv:ro",
    "./site:/site",
    "/mnt:/mnt:rshared",
    { type: "bind", source: "/a", target: "/a", bind: { create_host_path: false } },
    { type: "bind", source: "/b", target: "/b", bind: { recursive: "writable" } },
    { type: "bind", source: "/c", target: "/c", consistency: "cached" },
    { type: "volume", source: "data", target: "/sub", volume: { subpath: "sub" } },
    { type: "tmpfs", target: "/fast", tmpfs: { size: "1m", mode: 0o1777 } },
  ),
  tmpfs: listOf("/run", "/tmp:size=64m,mode=1777,exec,uid=1000", "/ro:ro"),
  shm_size: size,
  secrets: listOf<unknown>("key", { source: "key", target: "/etc/key", uid: "33", mode: 0o400 }),
  configs: listOf<unknown>("site", "old", { source: "site", target: "/etc/site", gid: "33" }),
  cap_add: listOf("NET_ADMIN", "KILL"),
  cap_drop: listOf("ALL", "CHOWN"),
  security_opt: listOf(
    "no-new-privileges",
    "seccomp=unconfined",
    "apparmor=unconfined",
    "label=disable",
    "label=type:web_t",
  ),
  sysctls: pairs,
  oom_score_adj: some(-500, 0, 500),
  mem_swappiness: some(0, 60),
  ulimits: any({ nproc: count, nofile: fc.constant({ soft: 10, hard: -1 }) }),
  memswap_limit: some("-1", "2g"),
});

const project = fc.record({
  services: fc.record({
    db: fc.constant({ image: "db" }),
    web: service.map((keys) => ({ image: "web:1", ...keys })),
  }),
  networks: fc.constant({
    front: { driver_opts: { encrypted: "" }, attachable: true, labels: { a: "b" } },
    shared: { name: "for-all", internal: true, ipam: { config: [{ subnet: "10.9.0.0/24" }] } },
    old: { external: true, name: "front" },
    node: { external: true, name: "host" },
  }),
  volumes: fc.constant({
    data: null,
    old: { external: true, name: "data" },
    nfs: { name: "for-all", driver: "nfs", driver_opts: { share: "/x" }, labels: { a: "b" } },
  }),
  secrets: fc.constant({ key: { external: true } }),
  configs: fc.constant({
    site: { content: "listen 80;\n# $$5" },
    old: { external: true, name: "site" },
  }),
});

/** As a swarm has it once it was deployed: services refer to networks and configs by their ids. */
function runStack({ name, services, networks, secrets, configs }: Stack) {
  return {
    name,
    networks: networks.map(({ name: network, spec }) =>
      getCodec("Network").create({
        id: `${network}-id`,
        spec: spec ?? { annotations: { name: network } },
      }),
    ),
    secrets: secrets.map((secret) => getCodec("Secret").create(toObject(secret))),
    configs: configs.map((config) => getCodec("Config").create(toObject(config))),
    services: services.map(({ name: service, spec }) => {
      const { task = {} } = spec;
      const { container = {} } = task;
      return getCodec("Service").create({
        id: `${service}-id`,
        spec: {
          ...spec,
          task: {
            ...task,
            networks: (task.networks ?? []).map((network) => ({
              ...network,
              target: `${network.target}-id`,
            })),
            container: {
              ...container,
              configs: (container.configs ?? []).map((config) => ({
                ...config,
                configId: `${config.configName}-id`,
              })),
            },
          },
        },
      });
    }),
  };
}

function toObject({ name, spec, source }: StackData<object>) {
  const data = source.kind === "text" ? Buffer.from(source.text) : Buffer.of();
  return { id: `${name}-id`, spec: { annotations: { name }, ...spec, data } };
}

/** What a swarm gets, by its names. */
function toSpecs({ services, networks }: Stack) {
  return {
    services: new Map(
      services.map(({ name, spec }) => [name, getCodec("ServiceSpec").create(spec)]),
    ),
    networks: new Map(
      networks.flatMap(({ name, spec }) =>
        spec === undefined ? [] : [[name, getCodec("NetworkSpec").create(spec)]],
      ),
    ),
  };
}

test("an exported Compose file is equivalent to the original", async () => {
  await fc.assert(
    fc.property(project, (data) => {
      const first = convertText(writeYaml(data as never));
      const errors = first.messages.filter((message) => !message.startsWith("warning"));
      expect(errors).toEqual([]);
      const written = formatProject(fromSwarm(runStack(first.stack)));
      const second = convertText(written);
      expect(second.messages).toEqual([]);
      expect(toSpecs(second.stack)).toEqual(toSpecs(first.stack));
    }),
    { seed: 29, numRuns: 100 },
  );
});

const hook = any({
  user: text,
  working_dir: some("/a"),
  environment: pairs,
  privileged: fc.boolean(),
});
const stepsOf = (more) =>
  fc.array(
    fc.tuple(hook, more).map(([a, b]) => ({ command: ["run"], ...a, ...b })),
    { maxLength: 2 },
  );
const steps = any({
  pre_start: stepsOf(any({ image: some("tools:1"), per_replica: fc.boolean() })),
  post_start: stepsOf(fc.constant({})),
  pre_stop: stepsOf(fc.constant({})),
});
const sidecar = fc.tuple(service, steps, some("no", "always")).map(([keys, hooks, restart]) => {
  const { deploy, dns, dns_opt, dns_search, extra_hosts, hostname, networks, ports, ...own } = keys;
  const resources = { ...deploy?.resources, reservations: { memory: "8m" } };
  return {
    image: "side:1",
    ...own,
    ...hooks,
    restart,
    deploy: { resources },
    network_mode: "service:web",
  };
});

test("an exported pod is equivalent to the original", async () => {
  const condition = some("service_started", "service_healthy", "service_completed_successfully");
  const toMembers = (stack) =>
    [...toSpecs(stack).services.values()].flatMap(splitService).map(({ role, spec }) => {
      const networks = spec.task.networks.map((it) => ({ ...it, aliases: it.aliases.toSorted() }));
      return { role, spec: { ...spec, task: { ...spec.task, networks } } };
    });
  await fc.assert(
    fc.property(project, steps, sidecar, sidecar, condition, (data, hooks, a, b, condition) => {
      const web = { ...data.services.web, ...hooks };
      const last = { ...a, depends_on: { b: { condition } }, volumes_from: ["web:ro"] };
      const first = convertText(
        writeYaml({ ...data, services: { ...data.services, web, a: last, b } }),
      );
      expect(first.messages.filter((message) => !message.startsWith("warning"))).toEqual([]);
      const second = convertText(formatProject(fromSwarm(runStack(first.stack))));
      expect(second.messages).toEqual([]);
      expect(toMembers(second.stack)).toEqual(toMembers(first.stack));
    }),
    { seed: 31, numRuns: 30 },
  );
});
