// Stacks, as their users see them, and what the manager is asked for.
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { type RunOptions, runSwarmctl, transcribe } from "../../testing/run-swarmctl.ts";
import { storingCluster } from "../../testing/storing-cluster.ts";

const compose = `
services:
  web:
    image: web:2
    ports: ["8080:80"]
    environment: {DB: db, TAG: "$TAG"}
    depends_on: {db: {condition: service_healthy}}
    configs: [{source: site, target: /etc/site.conf}]
  db:
    image: db:1
    deploy: {replicas: 1}
    secrets: [password]
    volumes: ["data:/data"]
volumes: {data: }
configs: {site: {file: site.conf}}
secrets: {password: {file: password}}
`;

const labels = { "com.docker.stack.namespace": "shop" };
const text = (content: string) => Buffer.from(content);
const files = new Map([
  ["/shop/compose.yaml", text(compose)],
  ["/shop/.env", text("TAG=7\n")],
  ["/shop/site.conf", text("listen 80")],
  ["/shop/password", text("hush")],
]);

/** As 'docker stack deploy' has left it: an older web, an old config, and a service that nobody wants any more. */
const running = () =>
  storingCluster({
    clusters: [{ id: "clusterid", spec: { annotations: { name: "default" } } }],
    nodes: [aNode("a")],
    networks: [{ id: "netid", spec: { annotations: { name: "shop_default", labels } } }],
    configs: [
      {
        id: "siteid",
        spec: { annotations: { name: "shop_site", labels }, data: text("listen 8080") },
      },
    ],
    secrets: [{ id: "passwordid", spec: { annotations: { name: "shop_password", labels } } }],
    services: [
      aService("shop_web", {
        spec: {
          annotations: {
            name: "shop_web",
            labels: { ...labels, "com.docker.stack.image": "web:1" },
          },
          task: {
            container: {
              image: "web:1",
              env: ["DB=db", "TAG=6"],
              labels,
              configs: [
                { configId: "siteid", configName: "shop_site", file: { name: "/etc/site.conf" } },
              ],
            },
            networks: [{ target: "netid", aliases: ["web"] }],
          },
          replicated: { replicas: 2 },
        },
      }),
      aService("shop_old", {
        spec: {
          annotations: { name: "shop_old", labels },
          task: { container: { image: "old" } },
          global: {},
        },
      }),
      aService("other"),
    ],
    tasks: [aTask("shop_web", 1), aTask("other", 1)],
  });
const empty = () => storingCluster({ clusters: [{ id: "clusterid" }], nodes: [aNode("a")] });

async function record(lines: readonly string[], options: RunOptions, name: string): Promise<void> {
  const transcript = await transcribe(lines, { files, ...options });
  await expect(transcript).toMatchFileSnapshot(`../../../testdata/stack-${name}.txt`);
}

test("a stack is created from its Compose files", async () => {
  await record(["stack deploy --dry-run", "stack deploy -d"], { handlers: empty() }, "deploy");
});

test("a stack is updated to match its Compose files", async () => {
  const lines = [
    "stack diff",
    "stack diff --prune shop",
    "stack up -d --prune -c compose.yaml shop",
  ];
  await record(lines, { handlers: running() }, "update");
});

test("an interactive user is prompted before anything is removed", async () => {
  const options = { handlers: running(), files };
  const no = await runSwarmctl("stack deploy --prune -d shop", { ...options, answer: false });
  expect(no.stderr).toContain("nothing was changed: you did not confirm");
  expect(no.calls.filter(({ method }) => /^(?:Create|Update|Remove)/.test(method))).toEqual([]);
  const kept = await runSwarmctl("stack deploy -d shop", { ...options, answer: false });
  expect(kept.exitCode).toBe(0);
});

test("stacks are listed, and removed", async () => {
  const lines = [
    "stack ls",
    "stack ls --format {{.Name}}",
    "stack ps shop",
    "stack ps lost",
    "stack services shop",
    "stack services lost",
    "stack config shop",
    "stack config lost",
    "stack rm -d shop lost",
  ];
  await record(lines, { handlers: running() }, "list");
});

test("conflicts with the swarm are reported before any change", async () => {
  const file = `
services:
  web:
    image: web
    runtime: runsc
    ports: ["10.0.0.1:80:80", "81:81"]
    volumes: ["./site:/site", "/var/run:/run"]
    networks: [front, back]
    secrets: [key]
  api: {image: api, ports: ["81:81"]}
networks: {front: {external: true}, back: }
secrets: {key: {external: true, name: other-key}}
`;
  const nodes = [aNode("a"), aNode("b")];
  const handlers = storingCluster({ clusters: [{ id: "clusterid" }], nodes });
  const more = new Map([...files, ["/shop/bad.yaml", text(file)]]);
  const lines = ["stack deploy -d -f bad.yaml", "stack deploy -d --lenient -f bad.yaml"];
  await record(lines, { handlers, files: more }, "refused");
});

test.each([
  ["UTF-16", Buffer.concat([Buffer.of(0xff, 0xfe), Buffer.from(compose, "utf16le")])],
  ["UTF-8 with a mark and Windows' line ends", text(`\uFEFF${compose.replaceAll("\n", "\r\n")}`)],
  ["without a last line end", text(compose.trimEnd())],
])("a file in %s gives the same config", async (_, bytes) => {
  const clean = await runSwarmctl("stack config", { files });
  const other = await runSwarmctl("stack config", {
    files: new Map([...files, ["/shop/compose.yaml", bytes]]),
  });
  expect(clean.exitCode).toBe(0);
  expect(other).toEqual(clean);
});
