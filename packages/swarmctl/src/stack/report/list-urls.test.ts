import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, PortConfig } from "@swarmkit/proto/types";
import { loopbackPortsPolicy } from "@swarmkit/spec/policies";
import { expect, test } from "vitest";
import { listUrls, type UrlFacts } from "./list-urls.ts";

const nodes = [
  {
    id: "a",
    status: { addr: "127.0.0.1" },
    managerStatus: { leader: true, addr: "10.0.0.1:4242" },
  },
  { id: "b", status: { addr: "fd00::2" } },
].map((node) => getCodec("Node").create(node));
const local = { socketPath: "/run/swarmd.sock" };
const alone = { nodes: nodes.slice(1) };
const hostPort = { publishMode: "HOST", publishedPort: 8080 } as const;

function list(
  port: DeepPartial<PortConfig>,
  facts: Partial<UrlFacts> = {},
  labels: Record<string, string> = {},
): readonly string[] {
  const service = getCodec("Service").create({
    id: "web",
    spec: { annotations: { labels: { "com.docker.stack.namespace": "shop", ...labels } } },
    endpoint: { ports: [{ protocol: "TCP", publishMode: "INGRESS", targetPort: 80, ...port }] },
  });
  const task = { serviceId: "web", nodeId: "b", status: { state: "RUNNING" } } as const;
  const tasks = [getCodec("Task").create(task)];
  return listUrls([service], {
    nodes,
    services: [service],
    tasks,
    routes: [],
    place: local,
    ...facts,
  });
}

test.each<[DeepPartial<PortConfig>, Partial<UrlFacts>, string | undefined]>([
  [{ publishedPort: 80 }, {}, "http://10.0.0.1"],
  [{ publishedPort: 80, targetPort: 443 }, {}, "https://10.0.0.1:80"],
  [{ publishedPort: 5432, targetPort: 5432 }, {}, "10.0.0.1:5432"],
  [{ publishedPort: 53, protocol: "UDP" }, {}, undefined],
  [{ publishedPort: 81 }, { place: { ...local, ssh: { host: "a.test" } } }, "http://a.test:81"],
  [{ publishedPort: 81 }, { place: { ...local, ssh: { host: "alias" } } }, "http://10.0.0.1:81"],
  [{ publishedPort: 81 }, { place: { ...local, address: "[fd00::9]:1" } }, "http://[fd00::9]:81"],
  [hostPort, { place: { ...local, address: "a.test:1" } }, "http://[fd00::2]:8080"],
  [hostPort, { ...alone, place: { ...local, address: "a.test:1" } }, "http://a.test:8080"],
  [hostPort, { tasks: [] }, undefined],
])("port %o with %o is at %s", (port, facts, url) => {
  expect(list(port, facts)).toEqual(url === undefined ? [] : [url]);
});

test("a loopback port is listed only on its own host", () => {
  const labels = { [loopbackPortsPolicy.label]: "8080:80/tcp" };
  expect(list(hostPort, alone, labels)).toEqual(["http://127.0.0.1:8080"]);
  expect(list(hostPort, {}, labels)).toEqual([]);
  expect(list(hostPort, { ...alone, place: { ...local, ssh: { host: "b" } } }, labels)).toEqual([]);
});

test("the routes that lead to the stack come first", () => {
  const routes = [
    { host: "shop.test", path: "/api" },
    { host: "shop.test" },
    { host: "www.shop.test", port: 0 },
    { host: "taken.test", ownerName: "blog_web" },
    { host: "blog.test", serviceId: "blog" },
  ].map((it) => getCodec("RouteStatus").create({ serviceId: "web", port: 80, ...it }));
  expect(list({ publishedPort: 81 }, { routes })).toEqual([
    "https://shop.test",
    "https://shop.test/api",
    "http://10.0.0.1:81",
  ]);
});
