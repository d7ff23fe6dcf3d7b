import type { Node } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { surveyHost } from "../../testing/fake-hosts.ts";
import { formatPlan } from "./format-up.ts";
import { planUp } from "./plan.ts";
import { planSettings } from "./plan-settings.ts";
import { findObstacles, findRemoved } from "./preflight.ts";
import type { SurveyedHost } from "./survey.ts";

/** The host as a node of a swarm. */
function asMember(
  host: SurveyedHost,
  { swarmId = "swarm", role = "worker" }: { swarmId?: string; role?: "manager" | "worker" } = {},
): SurveyedHost {
  const nodeId = `node-${host.wanted.name}`;
  const certificate = { nodeId, swarmId, role, startsMs: 0, endsMs: Number.MAX_SAFE_INTEGER };
  const facts = {
    ...host.facts,
    certificate,
    hasIdentity: true,
    swarmdVersion: "0.1.0",
    swarmdState: "active",
  };
  return { ...host, facts, settings: planSettings(host).lines };
}

function toNode({ facts }: SurveyedHost, labels: Readonly<Record<string, string>> = {}): Node {
  const { nodeId, role } = facts.certificate ?? {};
  const desiredRole = role === "manager" ? "MANAGER" : "WORKER";
  return { id: nodeId, spec: { annotations: { labels }, desiredRole } } as unknown as Node;
}

function showPlan(hosts: readonly SurveyedHost[], nodes: readonly Node[] = []): readonly string[] {
  const plan = planUp({ hosts, nodes, managerCount: undefined });
  return formatPlan(plan, Infinity)
    .split("\n")
    .filter((line) => line.startsWith("host-"))
    .map((line) => line.replace(/ +/g, " "));
}

describe("a plan", () => {
  test("initializes a swarm on fresh hosts", () => {
    const hosts = [
      surveyHost(1, { zone: "a" }),
      surveyHost(2, { labels: new Map([["disk", "ssd"]]) }),
      surveyHost(3),
      surveyHost(4, {}, { swarmd: "swarmd swarmkit 0.1.0" }),
    ];
    expect(showPlan(hosts)).toEqual([
      "host-1 10.0.0.1 manager a install, initialize the swarm, label zone=a",
      "host-2 10.0.0.2 manager install, join, label disk=ssd",
      "host-3 10.0.0.3 manager install, join",
      "host-4 10.0.0.4 worker join",
    ]);
  });

  test("leaves a member with a custom systemd unit alone, and rejects a new host with one", () => {
    const unit = { "up-own-unit": "yes" };
    const member = asMember(surveyHost(1, {}, unit), { role: "manager" });
    const hosts = [{ ...member, settings: undefined }, surveyHost(2, {}, unit)];
    expect(showPlan(hosts.slice(0, 1))).toEqual(["host-1 10.0.0.1 manager nothing"]);
    expect(findObstacles(hosts)).toMatchObject([
      { host: "host-2", what: expect.stringContaining("does not read /etc/swarmkit/swarmd.conf") },
    ]);
  });

  test("changes only what differs", () => {
    const zone = { zone: "a" };
    const hosts = [
      asMember(surveyHost(1, zone), { role: "manager" }),
      asMember(surveyHost(2, zone)),
      { ...asMember(surveyHost(3)), hasJoinSettings: true },
      {
        ...asMember(surveyHost(4, { settings: new Map([["log-level", ["debug"]]]) })),
        settings: [],
      },
      { ...surveyHost(5), isUnfinished: true },
    ];
    const nodes = hosts.slice(0, 4).map((host, index) => toNode(host, index === 0 ? zone : {}));
    expect(showPlan(hosts, nodes)).toEqual([
      "host-1 10.0.0.1 manager a nothing",
      "host-2 10.0.0.2 manager a promote, label zone=a",
      "host-3 10.0.0.3 manager promote",
      "host-4 10.0.0.4 worker change settings",
      "host-5 10.0.0.5 worker install, join",
    ]);
  });
});

test("fresh hosts have no blocking problems", () => {
  expect(findObstacles([surveyHost(1), surveyHost(2)])).toEqual([]);
});

test.each<readonly [string, SurveyedHost, string]>([
  ["without an engine", surveyHost(2, {}, { engine: "missing" }), "Docker Engine is not installed"],
  ["without systemd", surveyHost(2, {}, { systemd: undefined }), "its init system is not systemd"],
  [
    "with another's address",
    surveyHost(2, { address: "10.0.0.1" }),
    "it has the same address as host-1",
  ],
  [
    "with another's name",
    surveyHost(2, {}, { hostname: "host-1" }),
    "it has the same hostname as host-1, host-1",
  ],
  ["in another swarm", asMember(surveyHost(2), { swarmId: "x" }), "it is in another swarm, x"],
  [
    "with another's identity",
    { ...surveyHost(2), facts: asMember(surveyHost(1)).facts },
    "it has the same node ID as host-1, node-host-1",
  ],
  [
    "with a wrong clock",
    { ...surveyHost(2), clockAheadMs: -3_600_000 },
    "its clock is 60 minutes behind the other hosts",
  ],
])("a host %s is refused", (_, host, what) => {
  const others = [asMember(surveyHost(1)), asMember(surveyHost(3)), surveyHost(4)];
  const obstacles = findObstacles([...others, host]);
  expect(obstacles.map((obstacle) => `${obstacle.host}: ${obstacle.what}`)).toContainEqual(
    expect.stringContaining(`host-2: ${what}`),
  );
});

test("a host that was removed from the swarm is refused", () => {
  const [one, two] = [asMember(surveyHost(1)), asMember(surveyHost(2))];
  expect(findRemoved([one, two, surveyHost(3)], [toNode(one)])).toMatchObject([{ host: "host-2" }]);
});

test("a host whose tasks are processes needs no engine", () => {
  const settings = new Map([["executor", ["process"]]]);
  expect(findObstacles([surveyHost(1, { settings }, { engine: "missing" })])).toEqual([]);
});
