import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { formatProject, toPlainProject } from "../to-output.ts";
import { fromSwarm } from "./from-swarm.ts";

const labels = { "com.docker.stack.namespace": "app" };
const networks = [
  { id: "front-id", spec: { annotations: { name: "app_front", labels } } },
  { id: "other-id", spec: { annotations: { name: "front" } } },
].map((network) => getCodec("Network").create(network));
const configs = [
  ["site", "listen 80;\n"],
  ["menu", "Käse: 5 €\r\n"],
  ["logo", Buffer.of(0x89, 0x50, 0x4e, 0x47)],
  ["bell", "\u0007"],
].map(([name, data = ""]) => ({
  id: `${name}-id`,
  spec: { annotations: { name: `app_${name}`, labels }, data: Buffer.from(data) },
}));

/** The project of a stack with one service, `web`. */
function describeStack(spec: DeepPartial<ServiceSpec>) {
  const annotations = { name: "app_web", labels, ...spec.annotations };
  return fromSwarm({
    name: "app",
    networks,
    secrets: [],
    configs: configs.map((config) => getCodec("Config").create(config)),
    services: [getCodec("Service").create({ spec: { ...spec, annotations } })],
  });
}

test("running services are exported as a Compose file", () => {
  const project = describeStack({
    annotations: {
      labels: {
        ...labels,
        tier: "front",
        "com.docker.stack.image": "web:1",
        "swarmkit.ts.depends-on": "app_db=healthy",
      },
    },
    task: {
      container: {
        image: "web:1",
        args: ["serve"],
        env: ["COST=$5", "EMPTY="],
        labels,
        mounts: [{ type: "VOLUME", source: "app_data", target: "/d", volumeOptions: { labels } }],
        secrets: [
          { secretName: "app_key", file: { name: "key", uid: "0", gid: "0", mode: 0o400 } },
        ],
        configs: [
          { configId: "site-id", configName: "app_site", file: { name: "/etc/site", mode: 0o444 } },
        ],
      },
      networks: [{ target: "front-id", aliases: ["web", "www"] }],
    },
    replicated: { replicas: 2 },
    endpoint: { ports: [{ targetPort: 80, publishedPort: 8080 }] },
  });
  expect(formatProject(project)).toMatchInlineSnapshot(`
    "name: app
    services:
      web:
        image: web:1
        command:
          - serve
        environment:
          COST: $$5
          EMPTY: ""
        volumes:
          - type: volume
            target: /d
            source: data
            volume: {}
        secrets:
          - source: app_key
            target: key
            mode: "0400"
        configs:
          - source: site
            target: /etc/site
        depends_on:
          db:
            condition: service_healthy
            required: true
        deploy:
          mode: replicated
          replicas: 2
          labels:
            tier: front
        networks:
          front:
            aliases:
              - www
        ports:
          - mode: ingress
            target: 80
            published: "8080"
            protocol: tcp
    networks:
      front:
        name: app_front
    volumes:
      data:
        name: app_data
    secrets:
      app_key:
        name: app_key
        external: true
    configs:
      site:
        name: app_site
        content: |
          listen 80;
    "
  `);
});

describe("a running service is exported with", () => {
  const tmpfs = { type: "TMPFS", target: "/run" } as const;
  const bind = { type: "BIND", source: "/srv", target: "/srv" } as const;
  test.each<[string, DeepPartial<ServiceSpec>, object]>([
    [
      "a pause of 0, since silence would mean 5 seconds",
      { task: { restart: { condition: "ON_FAILURE", delay: {} } }, update: { monitor: {} } },
      {
        deploy: {
          restart_policy: { condition: "on-failure", delay: "0s" },
          update_config: { monitor: "0s" },
        },
      },
    ],
    [
      "swap and memory as one",
      {
        task: {
          resources: {
            limits: { memoryBytes: 100 },
            swapBytes: { value: 50 },
            memorySwappiness: { value: 0 },
          },
        },
      },
      { memswap_limit: "150", mem_swappiness: 0 },
    ],
    [
      "all options of memory that is a folder",
      {
        task: {
          container: {
            mounts: [
              { ...tmpfs, tmpfsOptions: { sizeBytes: 64, mode: 0o700, options: '[["exec"]]' } },
              { ...bind, bindOptions: { createmountpoint: true } },
            ],
          },
        },
      },
      {
        volumes: [{ type: "bind", source: "/srv", target: "/srv" }],
        tmpfs: ["/run:size=64,mode=0700,exec"],
      },
    ],
    [
      "folders below a folder as they are",
      { task: { container: { mounts: [{ ...bind, bindOptions: { nonrecursive: true } }] } } },
      { volumes: [{ bind: { create_host_path: false, recursive: "disabled" } }] },
    ],
    [
      "an IPv6 address as one",
      { task: { networks: [{ target: "front-id", addresses: ["fd00::5"] }] } },
      { networks: { front: { ipv6_address: "fd00::5" } } },
    ],
  ])("%s", (_, spec, expected) => {
    expect(toPlainProject(describeStack(spec))).toMatchObject({ services: { web: expected } });
  });
});

test("objects outside the stack are exported as external, whatever their names", () => {
  const project = describeStack({
    task: {
      container: {
        mounts: ["app_data", "data"].map((source, index) => ({
          type: "VOLUME",
          source,
          target: `/${index}`,
          volumeOptions: source === "data" ? {} : { labels },
        })),
      },
      networks: [{ target: "front-id" }, { target: "other-id" }, { target: "host" }],
    },
  });
  expect(toPlainProject(project)).toMatchObject({
    networks: {
      front: { name: "app_front" },
      "other-front": { name: "front", external: true },
      host: { name: "host", external: true },
    },
    volumes: { data: { name: "app_data" }, "other-data": { name: "data", external: true } },
  });
});

test("text configs are exported inline, and others as external", () => {
  const project = describeStack({
    task: {
      container: {
        configs: ["site", "menu", "logo", "bell"].map((name) => ({
          configId: `${name}-id`,
          configName: `app_${name}`,
          file: { name },
        })),
      },
    },
  });
  expect(toPlainProject(project)).toMatchObject({
    configs: {
      site: { content: "listen 80;\n" },
      menu: { content: "Käse: 5 €\r\n" },
      app_logo: { name: "app_logo", external: true },
      app_bell: { name: "app_bell", external: true },
    },
  });
});
