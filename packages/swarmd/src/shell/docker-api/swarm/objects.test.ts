// Secrets, configs, networks, nodes, tasks and volumes, as clients ask for them.
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { newPredefinedNetworks } from "../../../core/leader/bootstrap.ts";
import { aNode, aService, aTask } from "../../../testing/builders.ts";
import { DockerApiWorld, type HttpAnswer } from "../testing/docker-api-world.ts";

const data = Buffer.from("hush").toString("base64");

let world: DockerApiWorld;

beforeEach(async () => {
  world = new DockerApiWorld();
  await world.open();
});
afterEach(() => world.close());

function post(path: string, body: object = {}): Promise<HttpAnswer> {
  return world.ask({ method: "POST", path, body });
}

async function statusOf(method: string, path: string): Promise<number> {
  return (await world.ask({ method, path })).status;
}

function messageOf({ text }: HttpAnswer): string {
  return JSON.parse(text).message;
}

describe.each(["secret", "config"])("a %s", (kind) => {
  const list = `/${kind}s`;

  test("is created, found, labeled and removed", async () => {
    const made = await post(`${list}/create`, { Name: "key", Data: data });
    const { ID } = JSON.parse(made.text);
    expect([made.status, made.text]).toEqual([201, `{"ID":"${ID}"}\n`]);
    const shown = (await world.read(`${list}/key`)) as {
      readonly Version: { readonly Index: number };
      readonly Spec: { readonly Data?: string };
    };
    expect(shown.Spec.Data).toBe(kind === "secret" ? undefined : data);
    // As `docker stack deploy` does.
    const body = { Name: "key", Data: data, Labels: { a: "b" } };
    const changed = await post(`${list}/${ID}/update?version=${shown.Version.Index}`, body);
    expect([changed.status, changed.text]).toEqual([200, ""]);
    const filters = encodeURIComponent('{"label":{"a=b":true}}');
    expect(await world.read(`${list}?filters=${filters}`)).toHaveLength(1);
    expect(await statusOf("DELETE", `${list}/key`)).toBe(204);
    expect(messageOf(await world.ask({ path: `${list}/key` }))).toBe(`${kind} key not found`);
  });
});

describe("a network", () => {
  const body = { Name: "front", Driver: "overlay", Labels: { tier: "front" } };

  test("is created once, found by partial name, and removed", async () => {
    expect(await post("/networks/create", body)).toMatchObject({ status: 201 });
    const again = await post("/networks/create", body);
    expect([again.status, messageOf(again)]).toEqual([
      409,
      "network with name front already exists",
    ]);
    for (const filters of ['{"name":["ron"]}', '{"driver":["overlay"],"label":["tier=front"]}']) {
      const found = await world.read(`/networks?filters=${encodeURIComponent(filters)}`);
      expect(found).toMatchObject([{ Name: "front", Scope: "swarm" }]);
    }
    expect(await world.read(`/networks?filters=${encodeURIComponent('{"name":["x"]}')}`)).toEqual(
      [],
    );
    expect(await statusOf("DELETE", "/networks/front")).toBe(204);
    expect(await statusOf("DELETE", "/networks/front")).toBe(404);
  });

  test("is dangling until a service uses it", async () => {
    const path = (value: string) =>
      `/networks?filters=${encodeURIComponent(`{"name":["front"],"dangling":["${value}"]}`)}`;
    const list = () => Promise.all([world.read(path("true")), world.read(path("0"))]);
    await post("/networks/create", body);
    expect(await list()).toMatchObject([[{ Name: "front" }], []]);
    const TaskTemplate = { ContainerSpec: { Image: "box" }, Networks: [{ Target: "front" }] };
    await post("/services/create", { Name: "web", TaskTemplate });
    expect(await list()).toMatchObject([[], [{ Name: "front" }]]);
    expect(await statusOf("GET", path("maybe"))).toBe(400);
  });
});

test("a verbose inspect of a network shows its services and peers", async () => {
  const { Id: id } = JSON.parse((await post("/networks/create", { Name: "front" })).text);
  const endpoint = { virtualIps: [{ networkId: id, addr: "10.0.1.2/24" }] };
  const task = (taskId: string, state: "RUNNING" | "FAILED") =>
    aTask({
      id: taskId,
      serviceId: "web",
      nodeId: "node2",
      status: { state },
      networks: [{ network: { id }, addresses: ["10.0.1.3/24"] }],
    });
  world.control
    .add("node", aNode({ id: "node2", status: { addr: "192.0.2.2" } }))
    .add("service", aService({ id: "web", spec: { annotations: { name: "web" } }, endpoint }))
    .add("task", task("up", "RUNNING"), task("over", "FAILED"));
  const Tasks = [{ EndpointID: "up", EndpointIP: "10.0.1.3", Info: { "Host IP": "192.0.2.2" } }];
  expect(await world.read("/networks/front?verbose=true")).toMatchObject({
    Peers: [{ IP: "192.0.2.2" }],
    Services: { web: { VIP: "10.0.1.2", Tasks } },
  });
  expect(await world.read("/networks/front")).not.toHaveProperty("Services");
});

describe("the built-in networks", () => {
  const all = ["bridge", "host", "none"];
  const list = async (filters: object = {}) => {
    const path = `/networks?filters=${encodeURIComponent(JSON.stringify(filters))}`;
    return (await world.read(path)) as { Id: string; Name: string }[];
  };

  beforeEach(async () => {
    const ids = ["id1", "id2"];
    world.control.add("network", ...newPredefinedNetworks(() => ids.shift() ?? ""));
    await post("/networks/create", { Name: "front" });
  });

  test.each([
    [{}, ["bridge", "front", "host", "none"]],
    [{ type: ["builtin"] }, all],
    [{ scope: ["local"] }, all],
    [{ driver: ["null"] }, ["none"]],
    [{ type: ["custom"] }, ["front"]],
    [{ scope: ["swarm"] }, ["front"]],
    [{ dangling: ["true"] }, ["front"]],
  ])("are listed with the filters %j: %j", async (filters, names) => {
    expect((await list(filters)).map(({ Name }) => Name).sort()).toEqual(names);
  });

  test("can be inspected, but not created, removed or pruned", async () => {
    for (const { Id, Name } of await list({ type: ["builtin"] })) {
      for (const word of [Name, Id, Id.slice(0, 12)]) {
        expect(await world.read(`/networks/${word}`)).toMatchObject({ Id, Name, Scope: "local" });
        expect(await statusOf("DELETE", `/networks/${word}`)).toBe(403);
      }
    }
    for (const Name of [...all, "default"])
      expect((await post("/networks/create", { Name })).status, Name).toBe(403);
    expect(JSON.parse((await post("/networks/prune")).text)).toEqual({
      NetworksDeleted: ["front"],
    });
    expect(await list()).toHaveLength(3);
  });

  test("that services can use are also found in the swarm scope", async () => {
    const statuses = all.map((name) => statusOf("GET", `/networks/${name}?scope=swarm`));
    expect(await Promise.all(statuses)).toEqual([200, 200, 404]);
  });
});

describe("a node", () => {
  beforeEach(() => {
    world.control.add("node", aNode({ id: "node2" }), aNode({ id: "node22" }));
  });

  test("is found by ID, name or ID prefix", async () => {
    expect(await world.read("/nodes/node2")).toMatchObject({ ID: "node2" });
    expect(await world.read("/nodes/node1")).toMatchObject({ ManagerStatus: { Leader: true } });
    const unclear = await world.ask({ path: "/nodes/node" });
    expect([unclear.status, messageOf(unclear)]).toEqual([
      400,
      "node node is ambiguous (3 matches found)",
    ]);
  });

  test("is updated as a whole, and only with its current version", async () => {
    const spec = { Role: "worker", Availability: "drain", Labels: { disk: "fast" } };
    const { Version } = (await world.read("/nodes/node2")) as { Version: { Index: number } };
    expect((await post(`/nodes/node2/update?version=${Version.Index}`, spec)).status).toBe(200);
    expect(await world.read("/nodes/node2")).toMatchObject({ Spec: spec });
    const late = await post(`/nodes/node2/update?version=${Version.Index}`, spec);
    expect([late.status, messageOf(late)]).toEqual([
      500,
      expect.stringContaining("update out of sequence"),
    ]);
    const half = await post("/nodes/node2/update?version=1", { Role: "worker" });
    expect([half.status, messageOf(half)]).toEqual([400, 'invalid Availability: ""']);
  });

  test("that is up is removed only with force", async () => {
    expect(await statusOf("DELETE", "/nodes/node2")).toBe(400);
    expect(await statusOf("DELETE", "/nodes/node2?force=1")).toBe(200);
  });
});

describe("tasks", () => {
  beforeEach(async () => {
    await post("/services/create", {
      Name: "web",
      TaskTemplate: { ContainerSpec: { Image: "x" } },
    });
    const [service] = (await world.read("/services")) as readonly { readonly ID: string }[];
    const serviceId = service?.ID ?? "";
    const tasks = Array.from({ length: 250 }, (_, index) => aTask({ id: `t${index}`, serviceId }));
    world.control.add("task", ...tasks, aTask({ id: "other", serviceId: "s2", nodeId: "node1" }));
  });

  test("are listed by service name, however many there are", async () => {
    const filters = encodeURIComponent('{"service":{"web":true}}');
    expect(await world.read(`/tasks?filters=${filters}`)).toHaveLength(250);
  });

  test("are listed by node", async () => {
    const filters = encodeURIComponent('{"node":["node1"]}');
    expect(await world.read(`/tasks?filters=${filters}`)).toMatchObject([{ ID: "other" }]);
    expect(await world.read("/tasks/other")).toMatchObject({ ID: "other" });
  });

  test("of an unknown service return an error", async () => {
    const filters = encodeURIComponent('{"service":["nothing"]}');
    const answer = await world.ask({ path: `/tasks?filters=${filters}` });
    expect([answer.status, messageOf(answer)]).toEqual([404, "service nothing not found"]);
  });
});

test("cluster volumes are shown to clients that support them", async () => {
  const ClusterVolumeSpec = { AccessMode: { MountVolume: {} }, Availability: "active" };
  const made = await post("/volumes/create", { Name: "data", Driver: "disks", ClusterVolumeSpec });
  expect(made.status).toBe(201);
  expect(await world.read("/volumes")).toMatchObject({
    Volumes: [{ Name: "data" }],
    Warnings: null,
  });
  expect(await world.read("/v1.41/volumes")).toEqual({ Volumes: [], Warnings: null });
});
