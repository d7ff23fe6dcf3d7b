// Programs that poll Docker's API: the requests that each of them makes, and what it cannot do without in the answers.
import { getCodec } from "@swarmkit/proto";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { DockerApiWorld } from "./testing/docker-api-world.ts";

let world: DockerApiWorld;

const port = {
  name: "",
  protocol: "TCP",
  targetPort: 80,
  publishedPort: 8080,
  publishMode: "INGRESS",
} as const;
const network = getCodec("Network").create({
  id: "front",
  spec: { annotations: { name: "front", labels: {} }, attachable: true },
  driverState: { name: "overlay", options: {} },
});
const images = ["0", "1"].map((digit) => `web:1@sha256:${digit.repeat(64)}`) as [string, string];
const container = { image: images[0], labels: { of: "container" } };

beforeEach(async () => {
  world = new DockerApiWorld();
  const endpoint = { mode: "VIP", ports: [port] } as const;
  world.control
    .add("network", network)
    .add("network", getCodec("Network").create({ id: "mesh", spec: { ingress: true } }))
    .add(
      "service",
      aService({
        id: "web-id",
        spec: {
          annotations: { name: "web", labels: { "traefik.enable": "true" } },
          task: { container, networks: [{ target: "front" }] },
          replicated: { replicas: 2 },
          endpoint,
        },
        endpoint: {
          spec: endpoint,
          ports: [port],
          // On the network `host` a service has none.
          virtualIps: [
            { networkId: "front", addr: "10.0.1.2/24" },
            { networkId: "host", addr: "" },
          ],
        },
      }),
    )
    .add(
      "task",
      aTask({
        id: "task-id",
        serviceId: "web-id",
        nodeId: "node1",
        slot: 1,
        spec: { container },
        desiredState: "RUNNING",
        status: { state: "RUNNING", container: { containerId: "c0ffee", pid: 7 } },
        networks: [{ network, addresses: ["10.0.1.3/24"] }],
      }),
    )
    .add("node", aNode({ id: "node2", status: { state: "READY", addr: "192.0.2.2" } }));
  await world.open();
});
afterEach(() => world.close());

function filtered(path: string, filters: object): string {
  return `${path}?filters=${encodeURIComponent(JSON.stringify(filters))}`;
}

test("Traefik finds addresses with its pinned API version", async () => {
  expect(await world.read("/v1.24/version")).toMatchObject({ ApiVersion: "1.52" });
  const [service] = (await world.read("/v1.24/services")) as readonly object[];
  expect(service).toMatchObject({
    Spec: { Name: "web", EndpointSpec: { Mode: "vip" }, Networks: [{ Target: "front" }] },
    Endpoint: { VirtualIPs: [{ NetworkID: "front", Addr: "10.0.1.2/24" }] },
  });
  expect(
    await world.read(filtered("/v1.24/networks", { driver: { overlay: true } })),
  ).toMatchObject([{ Id: "front", Name: "front", Scope: "swarm" }, { Id: "mesh" }]);
  const tasks = { service: { "web-id": true }, "desired-state": { running: true } };
  expect(await world.read(filtered("/v1.24/tasks", tasks))).toMatchObject([
    {
      Slot: 1,
      Status: { State: "running" },
      NetworksAttachments: [{ Network: { ID: "front" }, Addresses: ["10.0.1.3/24"] }],
    },
  ]);
});

test("Prometheus can read every address", async () => {
  const lists = ["/services", "/tasks", "/nodes", "/networks"];
  const [services, tasks, nodes] = (await Promise.all(
    lists.map((path) => world.read(`/v1.44${path}`)),
  )) as readonly (readonly object[])[];
  const addresses = services?.flatMap((service) => Reflect.get(service, "Endpoint").VirtualIPs);
  for (const { Addr } of addresses ?? []) expect(Addr).toMatch(/^[\d.]+\/\d+$/);
  expect(services).toMatchObject([
    { Endpoint: { Ports: [{ Protocol: "tcp", PublishMode: "ingress", PublishedPort: 8080 }] } },
  ]);
  expect(tasks).toMatchObject([
    {
      DesiredState: "running",
      Spec: { ContainerSpec: { Labels: { of: "container" } } },
      Status: { PortStatus: {}, ContainerStatus: { ContainerID: "c0ffee" } },
    },
  ]);
  expect(nodes).toContainEqual(
    expect.objectContaining({ Status: { State: "ready", Addr: "192.0.2.2" } }),
  );
});

describe("Portainer", () => {
  test("recognizes the socket as a manager's", async () => {
    const ping = await world.ask({ path: "/v1.41/_ping" });
    expect([ping.status, ping.text]).toEqual([200, "OK"]);
    expect(await world.read("/info")).toMatchObject({
      Swarm: { NodeID: "node1", ControlAvailable: true, LocalNodeState: "active" },
    });
  });

  test("can send whole objects back with unknown fields", async () => {
    const node = (await world.read("/nodes/node2")) as { ID: string; Version: { Index: number } };
    const body = { Id: node.ID, Version: node.Version, Name: "", Labels: { zone: "a" } };
    const place = { Role: "worker", Availability: "active" };
    const path = `/nodes/node2/update?version=${node.Version.Index}`;
    const { status } = await world.ask({ method: "POST", path, body: { ...body, ...place } });
    expect(status).toBe(200);
    expect(await world.read("/nodes/node2")).toMatchObject({ Spec: { Labels: { zone: "a" } } });
  });
});

test("Terraform can wait for a service's endpoint, and read removed objects", async () => {
  const body = { Name: "db", TaskTemplate: { ContainerSpec: { Image: "db:1" } }, EndpointSpec: {} };
  const headers = { "x-registry-auth": "e30=" };
  const made = await world.ask({ method: "POST", path: "/v1.44/services/create", body, headers });
  const { ID } = JSON.parse(made.text);
  const service = (await world.read(`/v1.44/services/${ID}`)) as { Spec: { EndpointSpec: object } };
  expect(service.Spec.EndpointSpec).toEqual({ Mode: "vip" });
  await world.ask({ method: "DELETE", path: `/v1.44/services/${ID}` });
  expect(await world.ask({ path: `/v1.44/services/${ID}` })).toMatchObject({ status: 404 });
});

test("Ansible and docker-py get no null for optional keys, and see version conflicts", async () => {
  const labels = { label: ["traefik.enable=true"] };
  const [service] = (await world.read(filtered("/v1.51/services", labels))) as [
    { Version: { Index: number }; Spec: object },
  ];
  expect(JSON.stringify(service)).not.toContain("null");
  expect(Object.keys(Reflect.get(service.Spec, "Mode"))).toEqual(["Replicated"]);
  const path = `/services/web/update?version=${service.Version.Index + 7}`;
  const answer = await world.ask({ method: "POST", path, body: service.Spec });
  expect([answer.status, JSON.parse(answer.text).message]).toEqual([
    500,
    expect.stringContaining("update out of sequence"),
  ]);
});

test("Shepherd and other updaters read the image with its version, and change nothing else", async () => {
  const service = (await world.read("/services/web")) as {
    Version: { Index: number };
    Spec: { TaskTemplate: { ContainerSpec: { Image: string } } };
  };
  expect(service.Spec.TaskTemplate.ContainerSpec.Image).toBe(images[0]);
  service.Spec.TaskTemplate.ContainerSpec.Image = images[1];
  const path = `/services/web-id/update?registryAuthFrom=spec&version=${service.Version.Index}`;
  expect((await world.ask({ method: "POST", path, body: service.Spec })).status).toBe(200);
  const { PreviousSpec, Spec } = (await world.read("/services/web")) as Record<string, object>;
  expect(Spec).toEqual(service.Spec);
  expect(PreviousSpec).toMatchObject({
    TaskTemplate: { ContainerSpec: { Image: images[0] } },
  });
});

test("Telegraf counts tasks and nodes", async () => {
  const running = (await world.read("/v1.24/tasks")) as readonly { DesiredState: string }[];
  expect(running.filter(({ DesiredState }) => DesiredState === "running")).toHaveLength(1);
  const nodes = (await world.read("/v1.24/nodes")) as readonly { Status: { State: string } }[];
  expect(nodes.filter(({ Status }) => Status.State !== "down")).toHaveLength(2);
});
