import { expect, test } from "vitest";
import { aNode } from "../../testing/builders.ts";
import { ControlCaller } from "../../testing/control-caller.ts";
import { aRoutedSpec, createGatewayWorld } from "../../testing/gateway-world.ts";
import { accountKeySecret } from "../gateway/certificate-store.ts";
import { buildTable, GatewayFollower } from "../gateway/gateway-feed.ts";
import { routesMax } from "./routes.ts";

const refused = (text: string) => ({ ok: false, message: expect.stringContaining(text) });

test("a service is on the gateway's network while it has a route", () => {
  const api = createGatewayWorld();
  const { service } = api.resultOf("CreateService", { spec: aRoutedSpec("shop", "a.test:80") });
  expect(service?.spec.task.networks).toMatchObject([{ target: "id-1" }]);
  const updated = api.resultOf("UpdateService", {
    serviceId: service?.id,
    serviceVersion: service?.meta.version,
    spec: { ...service?.spec, annotations: { name: "shop" } },
  });
  expect(updated.service?.spec.task.networks).toEqual([]);
});

test("a route needs the gateway", () => {
  const spec = aRoutedSpec("shop", "a.test:80");
  expect(new ControlCaller().call("CreateService", { spec })).toMatchObject(refused("enable"));
});

test.each([
  ["a.test redirect=b.test", "b.test redirect=a.test", true],
  ["a.test redirect=b.test,b.test redirect=c.test", "c.test redirect=a.test", true],
  ["a.test redirect=b.test", "b.test/old redirect=a.test", true],
  ["a.test redirect=b.test,a.test/old:80", "b.test/old redirect=a.test", false],
  ["a.test redirect=b.test", "b.test redirect=c.test", false],
  ["a.test:80", "*.a.test redirect=www.a.test", true],
  ["www.a.test:80", "*.a.test redirect=www.a.test", false],
])("redirects must not loop: %s, then %s", (first, second, loops) => {
  const api = createGatewayWorld();
  api.resultOf("CreateService", { spec: aRoutedSpec("first", first) });
  expect(api.call("CreateService", { spec: aRoutedSpec("second", second) })).toMatchObject(
    loops ? refused("lead back to it") : { ok: true },
  );
});

test("a rollback cannot take back a route that has a new owner", () => {
  const api = createGatewayWorld();
  const old = api.resultOf("CreateService", { spec: aRoutedSpec("old", "a.test:80") }).service;
  const serviceId = old?.id;
  const spec = aRoutedSpec("old", "b.test:80");
  const moved = api.resultOf("UpdateService", {
    serviceId,
    serviceVersion: old?.meta.version,
    spec,
  });
  api.resultOf("CreateService", { spec: aRoutedSpec("new", "a.test:80") });
  const serviceVersion = moved.service?.meta.version;
  expect(
    api.call("UpdateService", { serviceId, serviceVersion, spec, rollback: "PREVIOUS" }),
  ).toMatchObject(refused("belongs to service new"));
});

test("the number of routes is limited", () => {
  const api = createGatewayWorld();
  const create = (name: string, count: number) => {
    const routes = Array.from({ length: count }, (_, index) => `${name}.test/${index}:80`);
    return api.call("CreateService", { spec: aRoutedSpec(name, routes.join()) });
  };
  for (let index = 0; index < routesMax / 100; index++)
    expect(create(`s${index}`, 100).ok).toBe(true);
  expect(create("more", 1)).toMatchObject(refused("at most 5000 routes"));
});

test("the ACME account key cannot be read, removed or mounted", () => {
  const api = createGatewayWorld();
  const secretId = accountKeySecret;
  expect(api.resultOf("ListSecrets", {}).secrets).toEqual([]);
  expect(api.call("GetSecret", { secretId })).toMatchObject(refused("not found"));
  expect(api.call("RemoveSecret", { secretId }).ok).toBe(false);
  const secrets = [{ secretId, secretName: secretId, file: { name: "key" } }];
  const spec = { ...aRoutedSpec("thief", ""), task: { container: { image: "app", secrets } } };
  expect(api.call("CreateService", { spec })).toMatchObject(refused("not found"));
});

const hash = `$2y$05$${"a".repeat(53)}`;

function createWithUsers(text, api = createGatewayWorld(), routes = "a.test/admin:80 auth=users") {
  const data = new TextEncoder().encode(text);
  const { secret } = api.resultOf("CreateSecret", { spec: { annotations: { name: "v1" }, data } });
  const secrets = [{ secretId: secret.id, secretName: "v1", file: { name: "users" } }];
  const spec = { ...aRoutedSpec("shop", routes), task: { container: { image: "app", secrets } } };
  return api.call("CreateService", { spec });
}

test.each([
  ["ann:hunter2", "line 1 has no bcrypt, MD5 or SHA-1 hash"],
  [`# staff\n{{hunter2}}:${hash}`, "line 2 has a name with"],
  ["hunter2", "line 1 is not NAME:HASH"],
  ["a\0n\0n\0", "it is not UTF-8 text"],
  ["\r\n", "it has no users"],
])("the users %j are rejected without quoting them", (text, why) => {
  const outcome = createWithUsers(text);
  expect(outcome).toMatchObject(refused(why));
  expect(outcome.message).not.toContain("hunter2");
});

test("an older node is sent no route of a host that has a restricted one", () => {
  const api = createGatewayWorld();
  createWithUsers(`\ufeffann:${hash}\r\n`, api, "a.test/admin:80 auth=users,a.test:80,b.test:80");
  const view = api.store.view();
  expect(new GatewayFollower("edge", 0).nextMessage(buildTable(view, 0), view, 1)).toMatchObject({
    routes: [{ host: "b.test" }],
    routesWithOptions: [{ path: "/admin", users: [`ann:${hash}`] }, { path: "" }],
  });
});

test("options are rejected while a proxy runs on an older node", () => {
  const api = createGatewayWorld();
  api.add("node", aNode({ id: "edge", description: { hostname: "old" } }));
  expect(createWithUsers(`ann:${hash}`, api)).toMatchObject(refused("route options: old;"));
});

test("the size of all routes' users is limited", () => {
  const users = Array.from({ length: 900 }, (_, index) => `u${index}:${hash}`).join("\n");
  const routes = Array.from({ length: 10 }, (_, index) => `a.test/${index}:80 auth=users`);
  expect(createWithUsers(users, undefined, routes.join())).toMatchObject(refused("exceed"));
});

test.each(["*.a.test:80", "a.test:80 header=A:b"])(
  "%s needs more than the first route options",
  (routes) => {
    const engine = { labels: { "swarmkit.ts.features": "route-options" } };
    for (const node of [{ id: "edge" }, { id: "other", role: "MANAGER" }]) {
      const api = createGatewayWorld();
      api.add("node", aNode({ ...node, description: { hostname: "old", engine } }));
      const create = (text) => api.call("CreateService", { spec: aRoutedSpec("shop", text) });
      expect(create(routes)).toMatchObject(refused("old"));
      expect(create("a.test:80 allow=10.0.0.1").ok).toBe(true);
    }
  },
);

test("the number of a service's identity headers is limited", () => {
  const names = Array.from({ length: 33 }, (_, index) => `auth-header=X${index}`).join(" ");
  const spec = aRoutedSpec("shop", `a.test:80 forward-auth=b.test ${names}`);
  expect(createGatewayWorld().call("CreateService", { spec })).toMatchObject(refused("than 32"));
});
