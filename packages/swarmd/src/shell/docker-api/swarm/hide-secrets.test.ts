// What whoever only looks gets to see: nothing that opens anything.
import { getCodec } from "@swarmkit/proto";
import { afterEach, beforeEach, expect, test } from "vitest";
import { aService, aTask } from "../../../testing/builders.ts";
import { DockerApiWorld } from "../testing/docker-api-world.ts";

/** In every place in which users keep what nobody else may know. */
const hidden = "hush-hush";
const encoded = Buffer.from(hidden).toString("base64");

const TaskTemplate = {
  ContainerSpec: {
    Image: "shop:1",
    Env: [`PASSWORD=${hidden}`, "OTHER=abracadabra"],
    Mounts: [
      {
        Type: "volume",
        Target: "/data",
        VolumeOptions: { DriverConfig: { Name: "nfs", Options: { o: `password=${hidden}` } } },
      },
    ],
  },
  LogDriver: { Name: "splunk", Options: { "splunk-token": hidden } },
};

let world: DockerApiWorld;

beforeEach(async () => {
  world = new DockerApiWorld();
  await world.open();
  const headers = { "x-registry-auth": hidden };
  const bodies: readonly (readonly [string, object])[] = [
    ["/services/create", { Name: "web", TaskTemplate }],
    ["/secrets/create", { Name: "key", Data: encoded }],
    ["/configs/create", { Name: "conf", Data: encoded }],
  ];
  for (const [path, body] of bodies) {
    expect((await world.ask({ method: "POST", path, body, headers })).status).toBe(201);
  }
  const [service] = world.control.resultOf("ListServices", {}).services;
  const spec = getCodec("TaskSpec").create(service?.spec.task ?? {});
  world.control.add("task", aTask({ id: "task1", spec }));
});
afterEach(() => world.close());

const paths = [
  ...["/services", "/services/web", "/services?status=1", "/tasks", "/tasks/task1", "/secrets"],
  ...["/secrets/key", "/configs", "/configs/conf", "/swarm", "/info", "/nodes", "/networks"],
];

test.each(paths)("GET %s shows no secret", async (path) => {
  const { status, text } = await world.look({ path });
  expect(status).toBe(200);
  for (const secret of [hidden, encoded, "SWMTKN"]) expect(text).not.toContain(secret);
});

test("a client with write access sees the secrets", async () => {
  expect(JSON.stringify(await world.read("/services/web")).split(hidden)).toHaveLength(4);
  expect(JSON.stringify(await world.read("/configs/conf"))).toContain(encoded);
});

test.each([
  [`failed to mount local volume: mount :/a:/b, data: pass=old: no such device`, "pass=old"],
  [`plugin: ${hidden} is wrong`, hidden],
  ["unhealthy container: cannot log in\nwith opensesame", "opensesame"],
  ["unhealthy process: opensesame", "opensesame"],
  ['invalid environment: "OTHER=abracadabra"', "abracadabra"],
])("the error %j of any agent is shown without %s", async (err, secret) => {
  const [service] = world.control.resultOf("ListServices", {}).services;
  const spec = { ...service?.spec, annotations: { name: "broken" } };
  world.control
    .add("task", aTask({ id: "task2", spec: spec.task ?? {}, status: { state: "FAILED", err } }))
    .add("service", aService({ id: "broken", spec, updateStatus: { message: `paused: ${err}` } }));
  for (const path of ["/tasks", "/tasks/task2", "/services", "/services/broken"]) {
    const { text } = await world.look({ path });
    expect(text).toContain(err.split(":")[0]);
    expect(text).not.toContain(secret);
  }
});

test("log details contain only the IDs that Docker's client needs", async () => {
  const attrs = [{ key: "PASSWORD", value: hidden }];
  world.output = async function* () {
    yield { messages: [getCodec("LogMessage").create({ attrs, data: Buffer.from("hi\n") })] };
  };
  const path = "/services/web/logs?stdout=1&details=1";
  expect((await world.ask({ path })).text).toContain(hidden);
  const { text } = await world.look({ path });
  expect(text).toContain("com.docker.swarm.task.id");
  expect(text).not.toContain(hidden);
});

test("a read-only client cannot get the unlock key or query registries", async () => {
  expect((await world.look({ path: "/swarm/unlockkey" })).status).toBe(403);
  expect((await world.look({ path: "/distribution/shop:1/json" })).status).toBe(403);
});

test.each([
  ["POST", "/services/create"],
  ["POST", "/services/web/update?version=1"],
  ["DELETE", "/services/web"],
  ["DELETE", "/secrets/key"],
  ["POST", "/swarm/leave?force=1"],
  ["PUT", "/volumes/data?version=1"],
])("%s %s changes nothing", async (method, path) => {
  const before = await world.read("/services");
  expect((await world.look({ method, path, body: {} })).status).toBe(403);
  expect(await world.read("/services")).toEqual(before);
});
