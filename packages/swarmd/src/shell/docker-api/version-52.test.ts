// What API version 1.52 adds.
import { getCodec } from "@swarmkit/proto";
import { afterEach, beforeEach, expect, test } from "vitest";
import { aService, aTask } from "../../testing/builders.ts";
import { DockerApiWorld } from "./testing/docker-api-world.ts";

let world: DockerApiWorld;

beforeEach(async () => {
  world = new DockerApiWorld();
  await world.open();
});
afterEach(() => world.close());

test("a service can have a swap limit", async () => {
  const Resources = { Limits: { MemoryBytes: 2 ** 26 }, SwapBytes: 2 ** 27 };
  const body = { Name: "web", TaskTemplate: { ContainerSpec: { Image: "x" }, Resources } };
  await world.ask({ method: "POST", path: "/v1.52/services/create", body });
  expect(await world.read("/v1.52/services/web")).toMatchObject({
    Spec: { TaskTemplate: { Resources } },
  });
});

test("a network shows how many addresses are in use", async () => {
  const network = getCodec("Network").create({
    id: "back-id",
    spec: { annotations: { name: "back" } },
    ipam: { configs: [{ subnet: "10.0.1.0/24", gateway: "10.0.1.1" }] },
  });
  const task = aTask({ networks: [{ network, addresses: ["10.0.1.2/24"] }] });
  world.control.add("network", network).add("task", task);
  const Subnets = { "10.0.1.0/24": { IPsInUse: 4, DynamicIPsAvailable: 252 } };
  expect(await world.read("/v1.52/networks/back")).toMatchObject({ Status: { IPAM: { Subnets } } });
  expect(await world.read("/networks/back")).not.toHaveProperty("Status");
});

test("disk usage has totals, and the old lists unless it is verbose", async () => {
  const keysOf = async (path: string) => Object.keys((await world.read(path)) as object);
  const lists = ["LayersSize", "Images", "Containers", "Volumes", "BuildCache"];
  const totals = ["ImageUsage", "ContainerUsage", "VolumeUsage", "BuildCacheUsage"];
  expect(await keysOf("/v1.51/system/df")).toEqual(lists);
  expect(await keysOf("/v1.52/system/df")).toEqual([...lists, ...totals]);
  expect(await keysOf("/v1.52/system/df?verbose=1")).toEqual(totals);
});

test.each([
  ["1.52", "application/json-seq", "application/json-seq", "\x1e{"],
  ["1.52", "application/x-ndjson", "application/x-ndjson", '{"'],
  ["1.51", "application/json-seq", "application/json", '{"'],
])("events in version %s with Accept: %s are %s", async (version, accept, type, start) => {
  const event = { action: "WATCH_ACTION_REMOVE", object: { service: aService() } } as const;
  world.tell(getCodec("WatchMessage").create({ events: [event] }));
  const read = () =>
    world.ask({ path: `/v${version}/events?until=${Date.now() / 1000}`, headers: { accept } });
  await expect.poll(async () => (await read()).text.slice(0, 2), { timeout: 10_000 }).toBe(start);
  expect((await read()).headers["content-type"]).toBe(type);
});
