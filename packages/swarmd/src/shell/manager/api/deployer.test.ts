// The deployer's rules that depend on the state of the swarm.
import { gunzipSync, gzipSync } from "node:zlib";
import { getCodec } from "@swarmkit/proto";
import { meetsConstraints } from "@swarmkit/spec";
import { userRecords } from "@swarmkit/spec/access";
import { gatewayName } from "@swarmkit/spec/gateway";
import { copyRecords, locationRecords } from "@swarmkit/spec/records";
import {
  decodeSnapshot,
  describeCurrent,
  encodeSnapshot,
  revisionRecords,
  snapshotType,
  stackRecords,
} from "@swarmkit/spec/releases";
import { beforeEach, describe, expect, test } from "vitest";
import { putRecord } from "../../../core/records/records.ts";
import { AccessWorld, aStackService, aUser, inStack } from "../../../testing/access-world.ts";
import { aNode, aService } from "../../../testing/builders.ts";

const ci = aUser({ stacks: ["shop"] });
const hostMount = {
  task: { container: { mounts: [{ type: "BIND", source: "/", target: "/host" }] } },
};
let world: AccessWorld;

beforeEach(() => {
  world = new AccessWorld();
});

const create = async (user, spec) => (await world.as(user, "CreateService", { spec })).service;
const createAsRoot = async (spec) => (await world.asRoot("CreateService", { spec })).service;
const stored = ({ id }) => world.store.view().get("service", id);
const toUpdate = (service, spec, more) => ({
  serviceId: service.id,
  serviceVersion: stored(service).meta.version,
  spec,
  ...more,
});
const mounting = (source, volumeOptions) => ({
  task: { container: { mounts: [{ type: "VOLUME", source, target: "/data", volumeOptions }] } },
});
const routing = (routes) => ({ annotations: { labels: { "swarmkit.ts.routes": routes } } });

describe("a service that needs the admin role", () => {
  test("cannot be changed, promoted or run, only removed", async () => {
    const service = await createAsRoot(aStackService("shop", "web", hostMount));
    const clean = toUpdate(service, aStackService("shop", "web"));
    for (const rpc of [
      "UpdateService",
      "RestoreService",
      "StageService",
      "RunJob",
      "PromoteUpdate",
      "ResumeUpdate",
      "RunBackup",
      "VerifyBackup",
    ])
      await expect(world.as(ci, rpc, clean)).rejects.toThrow(
        "the current version of service shop_web: task.container.mounts[0].type",
      );
    await world.as(ci, "RemoveService", { serviceId: service.id });
    expect(stored(service)).toBeUndefined();
  });

  test("cannot be removed if that would free the name of a volume with driver options", async () => {
    const driverConfig = { options: { o: "bind", device: "/" } };
    const { id } = await createAsRoot(
      aStackService("shop", "web", mounting("shop_host", { driverConfig })),
    );
    await expect(world.as(ci, "RemoveService", { serviceId: id })).rejects.toThrow(
      "removing it needs the admin role",
    );
  });

  test("cannot be brought back by a rollback", async () => {
    const service = await createAsRoot(aStackService("shop", "web", hostMount));
    const clean = aStackService("shop", "web");
    await world.asRoot("UpdateService", toUpdate(service, clean));
    const rollback = world.as(
      ci,
      "UpdateService",
      toUpdate(service, clean, { rollback: "PREVIOUS" }),
    );
    await expect(rollback).rejects.toThrow(
      "the previous version of service shop_web: task.container.mounts[0].type",
    );
  });
});

describe("a spec in the stack's history", () => {
  const record = (services, networkNames = {}) =>
    world.as(ci, "CreateResource", {
      kind: stackRecords.kind,
      annotations: { name: `${stackRecords.namePrefix}shop/1` },
      payload: {
        typeUrl: snapshotType,
        value: gzipSync(encodeSnapshot({ services, networkNames })),
      },
    });
  beforeEach(() => world.as(ci, "CreateExtension", { annotations: { name: stackRecords.kind } }));

  test("cannot be planted for an administrator's rollback", async () => {
    await world.asRoot("CreateNetwork", { spec: { annotations: inStack("blog", "net") } });
    const attached = (target) => aStackService("shop", "web", { task: { networks: [{ target }] } });
    await expect(record([aStackService("shop", "web", hostMount)])).rejects.toThrow("a bind mount");
    await expect(record([aStackService("blog", "web")])).rejects.toThrow("is not in stack shop");
    await expect(record([attached("planned-network-blog_net")])).rejects.toThrow(
      "a network outside",
    );
    await expect(record([attached("gone")], { gone: "blog_net" })).rejects.toThrow(
      "a network outside",
    );
  });

  test("cannot be planted through a stack name in another case", async () => {
    await createAsRoot(aStackService("Shop", "web"));
    await expect(record([])).rejects.toThrow("differs only in case from stack Shop");
  });

  test("is shown to a viewer without its environment", async () => {
    await record([aStackService("shop", "web", { task: { container: { env: ["KEY=hush"] } } })]);
    const { resources } = await world.as(aUser({ role: "viewer" }), "ListResources", {});
    const { services } = decodeSnapshot(gunzipSync(resources[0].payload.value));
    expect(services).toMatchObject([{ task: { container: { image: "nginx", env: [] } } }]);
  });

  test("can be recorded as it is, while the deployer's services are confined", async () => {
    const { spec } = await createAsRoot(aStackService("shop", "agent", hostMount));
    const { resource } = await record([spec, aStackService("shop", "web")]);
    const { services } = decodeSnapshot(gunzipSync(resource.payload.value));
    expect(services.map(({ task }) => task.placement?.constraints.length)).toEqual([undefined, 1]);
  });
});

describe("volumes", () => {
  const mount = (source) => create(ci, aStackService("shop", "web", mounting(source)));
  const leaveData = (name, fields) =>
    world.change((tx) => putRecord(tx, copyRecords, `${name}/node1`, { name, ...fields }));

  test.each([
    "shop_data",
    "shop_db_data",
    "{{.Service.Name}}-{{.Task.Slot}}",
    "shop_data-{{ .Node.Hostname }}",
  ])("%s is the stack's own", async (source) => {
    await createAsRoot(aStackService("shop", "db", mounting("shop_data")));
    leaveData("shop_db_data", { writer: "shop_db.1" });
    await expect(mount(source)).resolves.toBeDefined();
  });

  test.each([
    "blog_data",
    "shopping_data",
    "Shop_data",
    "{{.Task.Slot}}",
    'shop_{{"eu_data"}}',
    'shop_{{index .Service.Labels "name"}}',
  ])("%s is refused", async (source) => {
    await expect(mount(source)).rejects.toThrow("task.container.mounts[0].source");
  });

  test.each([
    ["a stack with a longer name exists", () => createAsRoot(aStackService("shop_eu", "db"))],
    [
      "that stack has left its data behind",
      () => leaveData("shop_eu_data", { writer: "shop_eu_db.1" }),
    ],
    [
      "another stack mounts it",
      () => createAsRoot(aStackService("blog", "db", mounting("shop_eu_data"))),
    ],
    ["another stack has written it", () => leaveData("shop_eu_data", { writer: "blog_db.1" })],
    ["it is on a file server", () => leaveData("shop_eu_data", { state: "remote" })],
    [
      "a standalone container has it",
      () =>
        world.change((tx) => putRecord(tx, locationRecords, "shop_eu_data", { nodes: ["node1"] })),
    ],
    [
      "an administrator has bound it to a directory",
      () =>
        createAsRoot(
          aStackService(
            "shop",
            "db",
            mounting("shop_eu_data", {
              driverConfig: { name: "local", options: { o: "bind", device: "/" } },
            }),
          ),
        ),
    ],
  ])("shop_eu_data is refused if %s", async (_, prepare) => {
    await prepare();
    await expect(mount("shop_eu_data")).rejects.toThrow("task.container.mounts[0].source");
  });
});

const enableGateway = (marker) => {
  const annotations = { name: gatewayName, labels: { "swarmkit.ts.gateway": marker } };
  world.add("service", aService({ id: "gateway", spec: { annotations } }));
  world.add("network", getCodec("Network").create({ id: "shared", spec: { annotations } }));
};

describe("ports and routes", () => {
  const publishing = (publishedPort) => ({
    endpoint: { ports: [{ targetPort: 80, publishedPort, publishMode: "HOST" }] },
  });

  test("a port needs a grant, unless the stack has it already", async () => {
    await expect(create(ci, aStackService("shop", "web", publishing(22)))).rejects.toThrow(
      "swarmctl user update ci --port-add 22",
    );
    await create({ ...ci, ports: ["8000-8009"] }, aStackService("shop", "api", publishing(8009)));
    const service = await createAsRoot(aStackService("shop", "web", publishing(80)));
    await world.as(
      ci,
      "UpdateService",
      toUpdate(service, aStackService("shop", "web", publishing(80))),
    );
  });

  test.each([
    ["shop.example.com", "shop.example.com/api", true],
    ["*.example.com", "shop.example.com", true],
    ["*.example.com", "badexample.com", false],
    ["*.example.com", "blog.example.com/login", false],
    ["blog.example.com", "blog.example.com/login", false],
    ["blog.example.com/shop", "blog.example.com/shop/cart", true],
    ["blog.example.com/shop", "blog.example.com/shopping", false],
  ])("with the grant %s, route %s is allowed: %s", async (grant, route, isAllowed) => {
    enableGateway("isolated");
    await createAsRoot(aStackService("blog", "web", routing("blog.example.com:80")));
    const created = create(
      { ...ci, routes: [grant] },
      aStackService("shop", "web", routing(`${route}:80`)),
    );
    if (isAllowed) await expect(created).resolves.toBeDefined();
    else await expect(created).rejects.toThrow(`--route-add ${route}`);
  });
});

describe("hosts that others depend on", () => {
  test("a wildcard does not cover a host that is granted to a stack that is not deployed", async () => {
    enableGateway("isolated");
    world.change((tx) =>
      putRecord(tx, userRecords, "other", { stacks: "blog", routes: "blog.example.com" }),
    );
    const spec = aStackService("shop", "web", routing("blog.example.com/login:80"));
    await expect(create({ ...ci, routes: ["*.example.com"] }, spec)).rejects.toThrow(
      "another stack's host",
    );
  });

  test.each([
    ["*.a.test", "", "", "*.a.test", undefined],
    ["*.a.test", "", "", "*.x.a.test", undefined],
    ["*.a.test", "x.a.test", "y.a.test:80", "*.a.test", undefined],
    ["*.x.a.test", "*.a.test", "", "*.x.a.test", undefined],
    ["a.test", "", "", "*.a.test", "is not granted"],
    ["*.x.a.test", "", "", "*.a.test", "is not granted"],
    ["*.a.test", "*.a.test", "", "*.a.test", "have a grant for it"],
    ["*.a.test", "*.x.a.test", "", "*.x.a.test", "have a grant for it"],
    ["*.a.test", "", "*.a.test:80", "*.a.test/login", "other stacks use"],
    ["*.a.test", "", "*.a.test:80", "x.a.test", "a grant of its own"],
    ["x.a.test", "", "*.a.test:80", "x.a.test", undefined],
    [
      "*.a.test",
      "",
      "b.test:80 forward-auth=x.a.test/check",
      "x.a.test/check",
      "a grant of its own",
    ],
  ])(
    "with the grant %s, another stack's grant %j and its route %j, %s gets: %s",
    async (grant, foreign, served, route, refusal) => {
      enableGateway("isolated");
      world.change((tx) =>
        putRecord(tx, userRecords, "other", { stacks: "blog", routes: foreign }),
      );
      if (served !== "") await createAsRoot(aStackService("blog", "web", routing(served)));
      const spec = aStackService("shop", "web", routing(`${route}:80`));
      const created = create({ ...ci, routes: [grant] }, spec);
      if (refusal === undefined) await expect(created).resolves.toBeDefined();
      else await expect(created).rejects.toThrow(refusal);
    },
  );
});

describe("the web UI's host", () => {
  test("neither a grant nor root opens the host of the web UI", async () => {
    enableGateway("isolated");
    const { labels } = routing("ops.example.com:80").annotations;
    world.add(
      "service",
      aService({
        spec: {
          annotations: { name: "swarmkit-web", labels },
          task: { container: { env: ["SWARM_WEB_ORIGIN=https://ops.example.com"] } },
        },
      }),
    );
    const spec = aStackService("shop", "web", routing("ops.example.com/shop:80"));
    await expect(create({ ...ci, routes: ["ops.example.com/shop"] }, spec)).rejects.toThrow(
      "the host of the web UI",
    );
    await expect(createAsRoot(spec)).rejects.toThrow("session cookies of the web UI");
  });

  test("the web UI cannot move to a host that another service has", async () => {
    enableGateway("isolated");
    await createAsRoot(aStackService("shop", "web", routing("ops.example.com/shop:80")));
    const task = {
      container: { image: "swarmkit", env: ["SWARM_WEB_ORIGIN=https://ops.example.com"] },
    };
    const annotations = { name: "swarmkit-web", ...routing("ops.example.com:80").annotations };
    await expect(createAsRoot({ annotations, task, replicated: { replicas: 1 } })).rejects.toThrow(
      "session cookies of the web UI",
    );
  });

  test("the gateway's network is refused while it connects the stacks", async () => {
    enableGateway("true");
    for (const init of [
      routing("shop.example.com:80"),
      { task: { networks: [{ target: "shared" }] } },
    ])
      await expect(
        create({ ...ci, routes: ["shop.example.com"] }, aStackService("shop", "web", init)),
      ).rejects.toThrow("gateway enable --isolate");
  });
});

describe("placement", () => {
  const aProcessNode = (labels) =>
    aNode({ description: { hostname: "bare", engine: { engineVersion: "process", labels } } });

  test("a deployer's tasks never run as processes of a host", async () => {
    const node = aProcessNode({ "swarmkit.ts.executor": "process" });
    const { spec } = await create(ci, aStackService("shop", "web"));
    expect([meetsConstraints(spec.task, node), meetsConstraints(spec.task, aNode())]).toEqual([
      false,
      true,
    ]);
    world.add("node", aProcessNode({}));
    await expect(create(ci, aStackService("shop", "api"))).rejects.toThrow(
      "are upgraded or removed: bare",
    );
  });

  test("scaling changes nothing else", async () => {
    const service = await createAsRoot(aStackService("shop", "web"));
    await world.as(
      ci,
      "UpdateService",
      toUpdate(service, { ...service.spec, replicated: { replicas: 3 } }),
    );
    expect(stored(service).spec.task).toEqual(service.spec.task);
  });

  test("a user who is limited to workers must say so", async () => {
    const user = { ...ci, workersOnly: true };
    await expect(create(user, aStackService("shop", "web"))).rejects.toThrow(
      "add the constraint node.role==worker",
    );
    await create(
      user,
      aStackService("shop", "web", {
        task: { placement: { constraints: ["node.role == worker"] } },
      }),
    );
  });
});

test("an administrator's registry credentials are hidden, and stay only with their repository", async () => {
  const running = (image, pullOptions) =>
    aStackService("shop", "web", { task: { container: { image, pullOptions } } });
  const service = await createAsRoot(running("example.com/shop:1", { registryAuth: "hush" }));
  const authAfter = async (image) => {
    const response = await world.as(ci, "UpdateService", toUpdate(service, running(image)));
    expect(JSON.stringify([response, await world.as(ci, "ListServices", {})])).not.toContain(
      "hush",
    );
    return stored(service).spec.task.container.pullOptions?.registryAuth;
  };
  expect([await authAfter("example.com/shop:2"), await authAfter("example.com/blog:1")]).toEqual([
    "hush",
    undefined,
  ]);
});

test("a viewer sees a service's history without its environment", async () => {
  const withEnv = (value) =>
    aStackService("shop", "web", { task: { container: { env: [`PASSWORD=${value}`] } } });
  const { id } = await createAsRoot(withEnv("hush1"));
  await world.asRoot("UpdateService", toUpdate({ id }, withEnv("hush2")));
  const viewer = aUser({ role: "viewer" });
  const { resources } = await world.as(viewer, "ListResources", {
    filters: { kind: revisionRecords.kind },
  });
  const { service } = await world.as(viewer, "GetService", { serviceId: id });
  expect(Buffer.from(resources[0].payload.value).toString()).not.toContain("hush");
  expect(describeCurrent(service, revisionRecords.read(resources[0]))).toMatchObject({
    number: 2,
    cause: "update",
  });
});

test("a service outside a stack is told both the label and the prefix", async () => {
  const spec = { ...aStackService("shop", "web"), annotations: { name: "web" } };
  await expect(create(ci, spec)).rejects.toThrow("namespace=shop and start the name with shop_");
});
