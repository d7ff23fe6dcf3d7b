import type { DeepPartial, Node, WatchMessage } from "@swarmkit/proto/types";
import { shortenPortError } from "@swarmkit/spec/problems";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../testing/builders.ts";
import { fakeCluster } from "../testing/fake-cluster.ts";
import { transcribe } from "../testing/run-swarmctl.ts";

const plugins = [{ type: "Network", name: "overlay" }];

/** A node on which these programs have published ports. */
function holder(name: string, programs: Readonly<Record<string, string>>): DeepPartial<Node> {
  const labels = Object.entries(programs).map(([port, program]) => [
    `swarmkit.ts.taken-port.${port}`,
    program,
  ]);
  const engine = { plugins, labels: Object.fromEntries(labels) };
  return aNode(name, { description: { hostname: name, engine } });
}

const specVersion = { index: 5 };
const port = { targetPort: 80, publishedPort: 22 } as const;
const web = aService("web", {
  specVersion,
  updateStatus: { state: "COMPLETED" },
  endpoint: { ports: [port, { ...port, publishedPort: 8080 }, { ...port, publishMode: "HOST" }] },
});
const tasks = [1, 2].map((slot) => aTask("web", slot, { specVersion }));
const taken = [holder("a", { "22/tcp": "sshd" }), holder("b", { "22/tcp": "sshd" })];
const nodes = [...taken, holder("c", { "22/tcp": "", "99/udp": "dnsmasq" }), holder("d", {})];

test("published ports that host programs already use are reported", async () => {
  const handlers = fakeCluster({ services: [web], tasks, nodes });
  const lines = [
    "service ps web",
    "service ps -q web",
    "service inspect web",
    "task why web",
    "network doctor",
    "network doctor b",
    "network doctor d",
  ];
  const text = await transcribe(lines, { handlers });
  await expect(text).toMatchFileSnapshot("../../testdata/taken-ports.txt");
});

test("port conflicts are reported once per port, and for all nodes at the end", async () => {
  async function* watch(): AsyncGenerator<DeepPartial<WatchMessage>> {
    yield {};
    for (const node of taken) {
      const object = { node: { ...node, meta: { version: { index: 99 } } } };
      yield { events: [{ action: "WATCH_ACTION_UPDATE", object }] };
    }
    const service = { ...web, meta: { version: { index: 99 } } };
    yield { events: [{ action: "WATCH_ACTION_UPDATE", object: { service } }] };
  }
  const updating = { ...web, updateStatus: { state: "UPDATING" } } as const;
  const cluster = fakeCluster({ services: [updating], tasks, nodes: [aNode("a"), aNode("b")] });
  const handlers = { ...cluster, CreateService: () => ({ service: updating }), watch };
  const text = await transcribe(["service create --name web shop:1"], { handlers });
  await expect(text).toMatchFileSnapshot("../../testdata/taken-ports-waiting.txt");
});

test.each([
  ["Bind for 0.0.0.0:80 failed", "port is already allocated"],
  ["Bind for :::80 failed", "port is already allocated"],
  ["Error starting userland proxy: listen tcp6 [::]:80: bind", "address already in use"],
  ["failed to bind host port for 0.0.0.0:80:172.18.0.2:8080/tcp", "address already in use"],
])("the engine's error '%s' is reduced to the host port", (text, cause) => {
  const error = `driver failed programming external connectivity on endpoint web.1.x (3f): ${text}: ${cause}`;
  expect(shortenPortError(error)).toBe(`cannot publish port 80: ${cause}`);
});
