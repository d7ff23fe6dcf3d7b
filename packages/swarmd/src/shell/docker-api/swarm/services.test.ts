import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { DockerApiWorld, type HttpAnswer, testDigest } from "../testing/docker-api-world.ts";

const image = "shop:1";
const spec = { Name: "web", TaskTemplate: { ContainerSpec: { Image: image } } };

let world: DockerApiWorld;

beforeEach(async () => {
  world = new DockerApiWorld();
  await world.open();
});
afterEach(() => world.close());

function create(body: object, headers = {}, version = "1.51"): Promise<HttpAnswer> {
  return world.ask({ method: "POST", path: `/v${version}/services/create`, body, headers });
}

async function update(body: object, query = "", headers = {}): Promise<HttpAnswer> {
  const { Version } = (await world.read("/services/web")) as { Version: { Index: number } };
  const path = `/services/web/update?version=${Version.Index}${query}`;
  return await world.ask({ method: "POST", path, body, headers });
}

/** What Docker's API never shows. */
function credentials(): string | undefined {
  const [service] = world.control.resultOf("ListServices", {}).services;
  return service?.spec.task.container?.pullOptions?.registryAuth;
}

test("a service is created, inspected and removed", async () => {
  const made = await create(spec);
  expect(made.status).toBe(201);
  const { ID } = JSON.parse(made.text);
  expect(made.text).toBe(`{"ID":"${ID}","Warnings":null}\n`);
  const found = [await world.read(`/services/${ID}`), await world.read("/services/web")];
  expect(found[0]).toEqual(found[1]);
  expect(found[0]).toMatchObject({ ID, Spec: { Mode: { Replicated: { Replicas: 1 } } } });
  expect((await world.ask({ method: "DELETE", path: "/services/web" })).status).toBe(200);
  expect(await world.read("/services")).toEqual([]);
});

test.each(["Secret", "Config"])("reordering %s references is no change", async (kind) => {
  const path = `/${kind.toLowerCase()}s/create`;
  const made = await world.ask({ method: "POST", path, body: { Name: "a", Data: "eA==" } });
  const source = { [`${kind}ID`]: JSON.parse(made.text).ID, [`${kind}Name`]: "a" };
  const withTargets = (names: string): object => {
    const files = [...names].map((Name) => ({
      ...source,
      File: { Name, UID: "0", GID: "0", Mode: 292 },
    }));
    return { ...spec, TaskTemplate: { ContainerSpec: { Image: image, [`${kind}s`]: files } } };
  };
  await create(withTargets("ba"));
  for (const [posted, stored] of Object.entries({
    ab: "ba",
    ac: "ac",
    cab: "cab",
    bca: "cab",
    a: "a",
  })) {
    expect((await update(withTargets(posted))).status).toBe(200);
    expect(await world.read("/services/web")).toMatchObject({ Spec: withTargets(stored) });
  }
});

test("a service without a name gets one", async () => {
  await create({ TaskTemplate: spec.TaskTemplate });
  expect(await world.read("/services")).toMatchObject([
    { Spec: { Name: expect.stringMatching(/^[a-z]+_[a-z]+\d+$/) } },
  ]);
});

test("a list is filtered by mode, and counts tasks on request", async () => {
  await create(spec);
  await create({ ...spec, Name: "agent", Mode: { Global: {} } });
  const modes = encodeURIComponent('{"mode":["global"]}');
  expect(await world.read(`/services?filters=${modes}`)).toMatchObject([
    { Spec: { Name: "agent" } },
  ]);
  const [counted] = (await world.read("/services?status=true")) as readonly object[];
  expect(counted).toMatchObject({ ServiceStatus: { RunningTasks: 0, DesiredTasks: 1 } });
  const [old] = (await world.read("/v1.40/services?status=true")) as readonly object[];
  expect(old).not.toHaveProperty("ServiceStatus");
});

describe("registry credentials", () => {
  beforeEach(() => create(spec, { "x-registry-auth": "first" }));

  test("are kept when an update has none", async () => {
    expect(credentials()).toBe("first");
    await update(spec);
    expect(credentials()).toBe("first");
    expect(JSON.stringify(await world.read("/services"))).not.toContain("first");
  });

  test("come from the update, or from the previous spec", async () => {
    await update(spec, "", { "x-registry-auth": "second" });
    expect(credentials()).toBe("second");
    await update(spec, "&registryAuthFrom=previous-spec");
    expect(credentials()).toBe("first");
    expect((await update(spec, "&registryAuthFrom=nowhere")).status).toBe(400);
  });
});

test("the manager resolves the image digest for old clients", async () => {
  await create(spec, {}, "1.29");
  expect(await world.read("/services/web")).toMatchObject({
    Spec: { TaskTemplate: { ContainerSpec: { Image: `${image}@${testDigest}` } } },
  });
});

test.each([
  ["docker.io/library/shop:1", image],
  ["docker.io/library/shop:2", "docker.io/library/shop:2"],
])(
  "an update to %s stores %s, so that an equivalent reference is not a new version",
  async (Image, stored) => {
    await create(spec);
    await update({ ...spec, TaskTemplate: { ContainerSpec: { Image } } });
    const [service] = world.control.resultOf("ListServices", {}).services;
    expect(service.spec.task.container.image).toBe(stored);
  },
);

test("networks can be referenced by name", async () => {
  const body = { Name: "front", Driver: "overlay" };
  const made = await world.ask({ method: "POST", path: "/networks/create", body });
  const { Id } = JSON.parse(made.text);
  const TaskTemplate = { ...spec.TaskTemplate, Networks: [{ Target: "front" }] };
  expect((await create({ ...spec, TaskTemplate })).status).toBe(201);
  expect(await world.read("/services/web")).toMatchObject({
    Spec: { TaskTemplate: { Networks: [{ Target: Id }] } },
  });
  const lost = { ...spec.TaskTemplate, Networks: [{ Target: "nothing" }] };
  const refused = await create({ Name: "lost", TaskTemplate: lost });
  expect([refused.status, refused.text]).toEqual([
    500,
    '{"message":"network nothing not found"}\n',
  ]);
});

describe("errors that clients match", () => {
  beforeEach(() => create(spec));

  test.each([
    ["POST", "/services/create", 409, "rpc error: code = AlreadyExists desc = name conflicts"],
    ["POST", "/services/web/update", 400, "invalid service version '': strconv.ParseUint"],
    ["POST", "/services/web/update?version=x", 400, "invalid service version 'x'"],
    ["POST", "/services/web/update?version=99999999999999999999", 400, "value out of range"],
    ["POST", "/services/web/update?version=7777", 500, "update out of sequence"],
    ["POST", "/services/nothing/update?version=1", 404, "service nothing not found"],
    ["GET", "/services/nothing", 404, "service nothing not found"],
    ["DELETE", "/services/nothing", 404, "service nothing not found"],
    ["GET", "/services?filters=x", 400, "invalid filter"],
    ["GET", "/services?filters=%7B%22x%22%3A%5B%5D%7D", 400, "invalid filter 'x'"],
  ])("%s %s: %i %s", async (method, path, status, reason) => {
    const answer = await world.ask({ method, path, ...(method === "POST" && { body: spec }) });
    expect(answer.status).toBe(status);
    expect(JSON.parse(answer.text).message).toContain(reason);
  });

  test("a rollback requires a previous spec", async () => {
    expect((await update(spec, "&rollback=previous")).status).toBe(400);
    const changed = { ...spec, Labels: { a: "b" } };
    expect((await update(changed)).text).toBe('{"Warnings":null}\n');
    expect((await update(changed, "&rollback=previous")).status).toBe(200);
    expect(await world.read("/services/web")).toMatchObject({ Spec: { Labels: {} } });
    expect((await update(spec, "&rollback=sideways")).status).toBe(500);
  });

  test.each(["{", "[]", '{"Name":7}', "{} {}", '{"TaskTemplate":{"ContainerSpec":{"Image":{}}}}'])(
    "the body %s changes nothing",
    async (body) => {
      const before = await world.read("/services");
      const path = "/services/create";
      expect((await world.ask({ method: "POST", path, body })).status).toBe(400);
      expect(await world.read("/services")).toEqual(before);
    },
  );
});
