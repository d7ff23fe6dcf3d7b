import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { aRoutedSpec, createGatewayWorld } from "../../testing/gateway-world.ts";
import { accountKeySecret } from "../gateway/certificate-store.ts";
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
