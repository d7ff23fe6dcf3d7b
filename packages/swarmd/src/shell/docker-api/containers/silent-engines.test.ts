// An engine that does not answer must never look like one that has nothing.

import { getCodec } from "@swarmkit/proto";
import { withHostFaults } from "@swarmkit/spec/fitness";
import { reportedLabels } from "@swarmkit/spec/labels";
import { planCopyRecord } from "@swarmkit/spec/local-data";
import { copyKey, copyRecords } from "@swarmkit/spec/records";
import { swarmdVersionLabel } from "@swarmkit/spec/swarmd-version";
import { expect, onTestFinished, test } from "vitest";
import { standaloneLabel } from "../../../core/model/engine-support.ts";
import { aNode, aService, aTask } from "../../../testing/builders.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { toBody } from "../http/proxy.ts";
import { DockerApiWorld } from "../testing/docker-api-world.ts";

const lists = ["/containers/json", "/images/json", "/volumes", "/system/df"];
const lookups = [
  "GET /containers/abc/json",
  "DELETE /containers/abc?force=1",
  "DELETE /images/app",
  "GET /volumes/data",
  "DELETE /volumes/data",
  "GET /exec/abc/json",
];

const id = "a".repeat(64);
const dockerCli = { "user-agent": "Docker-Client/29.0.0 (linux)" };

/** Each node is named after its engine's state. A running engine has the image `box`, and accepts API 1.44 and later. */
async function open(...nodes) {
  const world = Object.assign(new DockerApiWorld(), { stopped: "stopped", oldest: 44, listed: {} });
  const labels = { [swarmdVersionLabel]: "1.0.0", [standaloneLabel]: "true" };
  const { description } = aNode({ description: { engine: { labels } } });
  world.control.change((tx) => tx.update("node", { ...tx.get("node", "node1"), description }));
  for (const id of nodes) {
    const faults = id === "stopped" ? [{ kind: "engine-stopped", detail: "" }] : [];
    const engine = withHostFaults({ engineVersion: "29.0.0", labels }, faults);
    world.control.add("node", aNode({ id, description: { engine } }));
  }
  world.exchange = async (nodeId, { method, path }) => {
    if (nodeId === world.stopped) throw new RefusalError("failed-precondition", "it is stopped");
    const reply = (value, status = 200) => ({
      status,
      headers: {},
      body: toBody(JSON.stringify(value)),
    });
    if (path === "/version")
      return reply({ ApiVersion: "1.52", MinAPIVersion: `1.${world.oldest}` });
    const [, version, route] = /^\/v1\.(\d+)([^?]*)/.exec(path);
    if (version < world.oldest) return reply({ message: "client version is too old" }, 400);
    if (method === "POST" || route === "/images/box/json") return reply({ Id: id });
    if (!lists.includes(route)) return reply({ message: "no such object" }, 404);
    return reply(route.endsWith("json") ? (world.listed[nodeId] ?? []) : {});
  };
  await world.open();
  onTestFinished(() => world.close());
  return world;
}

function send(world, line, body, headers) {
  const [method, path] = line.split(" ");
  return world.ask({ method, path, body, headers });
}

test.each(lists)("%s fails if no engine answers, and works for an old client", async (path) => {
  expect(await (await open("stopped")).ask({ path })).toMatchObject({
    status: 503,
    text: expect.stringContaining("node stopped"),
  });
  expect((await (await open("empty", "stopped")).ask({ path: `/v1.25${path}` })).status).toBe(200);
});

test.each(lookups)("%s answers 404 only if every engine does", async (line) => {
  const [method, route] = line.split(" ");
  const request = { method, path: `/v1.24${route}` };
  expect((await (await open("empty")).ask(request)).status).toBe(404);
  expect((await (await open("empty", "stopped")).ask(request)).status).toBe(503);
});

test.each([
  ...lookups.map((line) => [line, undefined]),
  ["POST /volumes/create", { Name: "data" }],
  ["POST /images/prune", undefined],
  ["POST /images/box/tag?repo=other", undefined],
  ["POST /containers/create", { Image: "box", HostConfig: { Binds: ["new:/data"] } }],
])("%s names a remedy, after which it works as without the node", async (line, body) => {
  const world = await open("empty", "stopped");
  const { status, text } = await send(world, line, body);
  expect(status).toBe(503);
  expect(text).toContain("without their local data");
  const [, Availability, node] = /node update --availability (\w+) (\w+)/.exec(text);
  const { Spec, Version } = await world.read(`/nodes/${node}`);
  await send(world, `POST /nodes/${node}/update?version=${Version.Index}`, {
    ...Spec,
    Availability,
  });
  const expected = await send(await open("empty"), line, body);
  expect(expected.status).toBeLessThan(500);
  expect((await send(world, line, body)).status).toBe(expected.status);
});

test.each(["/containers/NAME/json", "/volumes/NAME"])(
  "%s lets `docker inspect` go on to an object that exists",
  async (path) => {
    const world = await open("empty", "stopped");
    world.control.add("service", aService({ spec: { annotations: { name: "web" } } }));
    const inspect = async (name, headers) =>
      (await world.ask({ path: path.replace("NAME", name), headers })).status;
    for (const name of ["web", "box", "none", "node1"]) {
      expect(await inspect(name, dockerCli)).toBe(404);
      expect(await inspect(name, {})).toBe(503);
    }
    expect(await inspect("unknown", dockerCli)).toBe(503);
  },
);

test("a client can inspect, pull and run beside a silent engine, and is told of it", async () => {
  const world = await open("empty", "stopped");
  const missing = { status: 404, text: expect.stringMatching(/No such image: app .*node stopped/) };
  expect(await send(world, "GET /images/app/json")).toMatchObject(missing);
  expect(await send(world, "POST /containers/create", { Image: "app" })).toMatchObject(missing);
  const pull = "POST /images/create?fromImage=app&tag=1";
  const { text } = await send(world, pull);
  expect(text).toContain("Skipped: node stopped");
  expect(text).not.toContain('"error"');
  expect((await send(await open("stopped"), pull)).text).toContain('"error"');
  const NetworkingConfig = { EndpointsConfig: { default: { Links: ["later:db"] } } };
  expect(
    await send(world, "POST /containers/create", { Image: "box", NetworkingConfig }),
  ).toMatchObject({ status: 201 });
});

test("no list hides a container that the swarm knows to be on a silent engine", async () => {
  const world = await open("empty", "failing");
  const Labels = { "com.docker.compose.project": "shop" };
  const Env = ["constraint:node==failing"];
  world.listed.failing = [{ Id: "b".repeat(64), Names: ["/seen"], Created: 1 }];
  await world.read("/containers/json?all=1");
  await send(world, "POST /containers/create?name=recorded", { Image: "box", Env, Labels });
  world.control.add("task", aTask({ id: "task", nodeId: "failing", status: { state: "RUNNING" } }));
  world.stopped = "failing";
  const names = (await world.read("/containers/json?all=1")).map(({ Names }) => Names[0]);
  expect(names).toEqual(expect.arrayContaining(["/recorded", expect.stringMatching(/task$/)]));
  expect(names).not.toContain("/seen");
  const list = async (filters) =>
    (
      await send(
        world,
        `GET /containers/json?filters=${encodeURIComponent(JSON.stringify(filters))}`,
      )
    ).status;
  for (const name of names) expect(await list({ name: [`^${name}$`] })).toBe(503);
  expect(await list({ label: ["traefik.enable"] })).toBe(200);
  expect(await list({ status: ["running"] })).toBe(200);
  expect(await list({ name: ["other"] })).toBe(200);
  expect(await list({ label: ["com.docker.compose.project=shop"] })).toBe(503);
  expect(await list({ label: ["com.docker.compose.project=other"] })).toBe(200);
  expect((await send(world, "POST /containers/prune")).status).toBe(503);
  expect((await send(await open("empty", "stopped"), "POST /containers/prune")).status).toBe(200);
});

test("an engine's minimum version is read again after it has refused one", async () => {
  const world = await open("empty");
  await world.read("/v1.24/images/json");
  world.oldest = 45;
  await world.ask({ path: "/v1.24/images/json" });
  expect(await world.read("/v1.24/images/json")).toEqual([]);
});

test("a silent node that reports no engine fault fails a pull, and no drain is advised", async () => {
  const world = await open("empty", "slow");
  world.stopped = "slow";
  const { text } = await send(world, "POST /images/create?fromImage=app&tag=1");
  expect(text).toMatch(/"error":"node slow: [^"]*; try again"/);
  expect(text).not.toContain("drain");
});

test("what is on a silent engine is never reported as missing, and errors name its node", async () => {
  const world = await open("empty", "failing");
  const body = {
    Image: "box",
    Env: ["constraint:node==failing"],
    HostConfig: { Binds: ["solov:/d"] },
  };
  expect((await send(world, "POST /containers/create?name=solo", body)).status).toBe(201);
  const { exchange } = world;
  world.exchange = async (nodeId, call) => {
    if (nodeId === "failing") throw new RefusalError("unavailable", "it is hung");
    return await exchange(nodeId, call);
  };
  const expectNamed = async (line, body) => {
    const { status, text } = await send(world, line, body);
    expect([status, text.match(/node failing/g)?.length], `${line}: ${text}`).toEqual([503, 1]);
  };
  await expectNamed("POST /containers/create", body);
  await expectNamed("POST /containers/create?name=solo", { Image: "box" });
  await expectNamed("GET /containers/solo/json");
  await expectNamed("DELETE /containers/solo?force=1");
  world.control.change((tx) => {
    const node = tx.get("node", "failing");
    tx.update("node", { ...node, status: { ...node.status, state: "DOWN" } });
  });
  await expectNamed("GET /volumes/solov");
  expect((await send(world, "GET /volumes/other")).status).toBe(404);
});

const absences = {
  silent: () => ({}),
  drained: ({ spec }) => ({ spec: { ...spec, availability: "DRAIN" } }),
  down: ({ status }) => ({ status: { ...status, state: "DOWN" } }),
};

async function openWithAbsent(absence) {
  const world = await open("empty", "stopped");
  world.control.change((tx) => {
    const node = tx.get("node", "stopped");
    tx.update("node", { ...node, ...absences[absence](node) });
  });
  return world;
}

test.each(Object.keys(absences))("every list succeeds and names a %s node", async (absence) => {
  const healthy = await open("empty");
  const world = await openWithAbsent(absence);
  for (const path of [...lists, "/info"]) {
    const readWarning = async (asked) => {
      const { status, headers, text } = await asked.ask({ path });
      expect(status).toBe(200);
      return JSON.parse(text).Warnings?.join() ?? headers.warning;
    };
    expect(await readWarning(world), path).toContain("incomplete: node stopped");
    expect(await readWarning(healthy), path).toBeUndefined();
  }
});

test.each(Object.keys(absences))(
  "the volumes recorded on a %s node are listed",
  async (absence) => {
    const world = await openWithAbsent(absence);
    const labels = { [reportedLabels.features]: "volume-index" };
    const { description } = aNode({ description: { engine: { labels } } });
    world.control.change((tx) => tx.update("node", { ...tx.get("node", "node1"), description }));
    const place = { name: "solov", nodeId: "stopped", hostname: "stopped" };
    const annotations = copyRecords.write(
      copyKey(place),
      planCopyRecord([], place, "reported", { dataId: "1" }),
    );
    const { kind } = copyRecords;
    world.control.add(
      "extension",
      getCodec("Extension").create({ id: "kind", annotations: { name: kind } }),
    );
    world.control.add("resource", getCodec("Resource").create({ id: "copy", kind, annotations }));
    const list = async (filters) =>
      (await world.read(`/volumes?filters=${encodeURIComponent(JSON.stringify(filters))}`)).Volumes;
    for (const filters of [{}, { name: ["olo"] }, { driver: ["local"] }])
      expect(await list(filters)).toMatchObject([{ Name: "solov" }]);
    for (const filters of [{ name: ["other"] }, { driver: ["nfs"] }, { dangling: ["true"] }])
      expect(await list(filters)).toEqual([]);
    for (const line of ["GET /volumes/solov", "DELETE /volumes/solov?force=1"])
      expect((await send(world, line)).status).toBe(503);
  },
);
