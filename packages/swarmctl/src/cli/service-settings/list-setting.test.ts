import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aService } from "../../testing/builders.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";
import { shop as handlers } from "../../testing/shop.ts";

describe("service update", () => {
  test.each<[string, DeepPartial<ServiceSpec>]>([
    ["--env-add B=2,3 --env-add A=4", { task: { container: { env: ["A=4", "B=2,3"] } } }],
    ["--env-rm A=1,B", { task: { container: { env: [] } } }],
    ["--env C=3 --env-add D=4 --name full", { task: { container: { env: ["C=3", "D=4"] } } }],
    ["--env-add USER", { task: { container: { env: ["A=1", "USER=me"] } } }],
    ["--label-add tier=back,x=y", { annotations: { labels: { tier: "back,x=y", app: "shop" } } }],
    ["--label-rm tier", { annotations: { labels: { app: "shop" } } }],
    ["--container-label-add a=b", { task: { container: { labels: { a: "b" } } } }],
    [
      "--constraint-rm 'node.labels.disk == ssd' --constraint-add node.labels.zone!=b",
      { task: { placement: { constraints: ["node.role==worker", "node.labels.zone!=b"] } } },
    ],
    [
      "--mount-rm /data/ --mount-add source=pgdata,target=/db",
      { task: { container: { mounts: [{ type: "VOLUME", source: "pgdata", target: "/db" }] } } },
    ],
    [
      "--mount-add type=bind,source=/new,target=/data",
      { task: { container: { mounts: [{ source: "/new", target: "/data" }] } } },
    ],
    [
      "--secret-rm key --secret-add cert:key.pem --config-rm conf --config-add site",
      {
        task: {
          container: {
            secrets: [{ secretName: "cert", file: { name: "key.pem" } }],
            configs: [{ configName: "site", file: { name: "site" } }],
          },
        },
      },
    ],
    ["--publish-add 8081:80/udp", { endpoint: { ports: [{ protocol: "UDP", targetPort: 80 }] } }],
  ])("%s leaves the rest as it is", async (flags, expected) => {
    const environment = { USER: "me" };
    const options = { handlers, environment };
    const { calls, stderr, exitCode } = await runSwarmctl(
      `service update -d full ${flags}`,
      options,
    );
    expect([exitCode, stderr.includes("Error")]).toEqual([0, false]);
    const update = calls.findLast(({ method }) => method === "UpdateService");
    expect(update?.request).toMatchObject({ spec: expected });
  });

  test.each([
    ["full --env-add A=1", "no changes detected"],
    ["full --name other", "a service cannot be renamed"],
    ["full --mount-add src=a1,dst=/a --mount-add src=b1,dst=/a", "/a is mounted twice"],
    ["gen --env-add A=1", "the service's tasks are not containers"],
  ])("%s is refused", async (words, why) => {
    const { stderr, exitCode } = await runSwarmctl(`service update -d ${words}`, { handlers });
    expect([exitCode === 0, stderr]).toEqual([false, expect.stringContaining(why)]);
  });
});

test.each([
  ["80", [2]],
  ["8081:80", [0, 2]],
  ["target=80,protocol=udp,mode=ingress", [0, 1]],
])("--publish-rm %s removes the ports that match all given fields", async (port, left) => {
  const ports = [
    { protocol: "TCP", targetPort: 80, publishedPort: 8080, publishMode: "HOST" },
    { protocol: "TCP", targetPort: 80, publishedPort: 8081, publishMode: "HOST" },
    { protocol: "UDP", targetPort: 80, publishedPort: 8080, publishMode: "INGRESS" },
  ] as const;
  const web = aService("web", { spec: { annotations: { name: "web" }, endpoint: { ports } } });
  const { calls } = await runSwarmctl(`service update -d web --publish-rm ${port}`, {
    handlers: fakeCluster({ services: [web] }),
  });
  expect(calls.at(-1)?.request).toMatchObject({
    spec: { endpoint: { ports: left.map((index) => ports[index]) } },
  });
});

test.each([
  "create -d --name admin -p 127.0.0.1:8080:80 -p [::1]:8080:80 admin:1",
  "update -d full --publish-add 127.0.0.1:8080:80 --publish-add [::1]:8080:80",
  "create -d --name admin -p 127.0.0.1:8080:80 -p [::1]:8080:80 -p 127.0.0.1:8080:80 admin:1",
])("service %s publishes one port on both loopback addresses", async (words) => {
  const { calls } = await runSwarmctl(`service ${words}`, { handlers });
  const write = calls.findLast(({ method }) => /^(?:Create|Update)/.test(method));
  expect(write?.request).toMatchObject({
    spec: {
      annotations: { labels: { "swarmkit.ts.loopback-ports": "127.0.0.1:8080:80,[::1]:8080:80" } },
      endpoint: { ports: [{ publishedPort: 8080, targetPort: 80, publishMode: "HOST" }] },
    },
  });
});

test.each([
  ["service update full --env-remove", "--env-rm"],
  ["service update full --add-env", "--env-add"],
  ["service update full --append-lable", "--label-add"],
  ["service update full --env-ad", "--env-add"],
  ["service update full --capability-add", "--add-capability"],
  ["service update full --args-rm", undefined],
  ["service update full --volume-add", undefined],
  ["service update full --dns", "--dns-add"],
  ["service update full -e", "--env-add"],
  ["service update full -p", "--publish-add"],
  ["service update full --evn", "--env"],
  ["service create --env-add", "--env"],
  ["service create --env-rm", undefined],
  ["cluster update default --log-opt-add", undefined],
  ["node update a --add-label", "--label-add"],
])("%s never gets a suggestion for a flag that replaces the list", async (line, hint) => {
  const { stderr } = await runSwarmctl(`${line} x`, { handlers });
  expect(/did you mean (\S+)\?/.exec(stderr)?.[1]).toBe(hint);
});

test("a port without a published number does not replace one that has it", async () => {
  const { calls } = await runSwarmctl("service create -d -p 8080:80 -p 80 app", {
    handlers: fakeCluster({}),
  });
  expect(calls.find(({ method }) => method === "CreateService")?.request).toMatchObject({
    spec: { endpoint: { ports: [{ publishedPort: 8080 }, { publishedPort: 0 }] } },
  });
});
