import { userRecords } from "@swarmkit/spec/access";
import { stackLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aService, testEpoch } from "../../testing/builders.ts";
import { aCertificate, aRoutedSpec, createGatewayWorld } from "../../testing/gateway-world.ts";
import { putClaim } from "../records/claims.ts";
import { putRecord } from "../records/records.ts";
import { buildTable, GatewayFollower } from "./gateway-feed.ts";
import { addCertificate } from "./requests.ts";

function prepare(chainPem = "chain") {
  const api = createGatewayWorld();
  api.resultOf("CreateService", { spec: aRoutedSpec("shop", "a.test:80,b.test:80") });
  for (const host of ["a.test", "b.test", "unused.test"]) {
    api.change((tx) => addCertificate(tx, host, { ...aCertificate(host), chainPem }));
  }
  const next = (follower: GatewayFollower, index = 10) =>
    follower.nextMessage(buildTable(api.store.view(), testEpoch), api.store.view(), index);
  return { api, next };
}

test("a node gets each certificate in use once", () => {
  const { api, next } = prepare();
  const follower = new GatewayFollower("edge", 0);
  expect(next(follower)?.certificates).toMatchObject([
    { fingerprint: "a.test" },
    { fingerprint: "b.test" },
  ]);
  expect(next(follower)).toBeUndefined();
  api.resultOf("CreateService", { spec: aRoutedSpec("api", "a.test/api:80") });
  expect(next(follower)).toMatchObject({ certificates: [], routes: { length: 3 } });
});

test("many certificates are split over several messages", () => {
  const { next } = prepare("x".repeat(600_000));
  const follower = new GatewayFollower("edge", 0);
  expect([1, 2, 3].map(() => next(follower)?.certificates.length)).toEqual([1, 1, undefined]);
});

test("a node without a gateway task gets no keys", () => {
  expect(prepare().next(new GatewayFollower("other", 0))).toBeUndefined();
});

test("a node never gets state older than it has already seen", () => {
  const { next } = prepare();
  const follower = new GatewayFollower("edge", 11);
  expect(next(follower, 10)).toBeUndefined();
  expect(next(follower, 11)).toMatchObject({ index: 11 });
});

test("a new chain for the same leaf reaches the node", () => {
  const { api, next } = prepare();
  const follower = new GatewayFollower("edge", 0);
  next(follower);
  const full = { ...aCertificate("a.test"), chainPem: "full chain", chainDigest: "full" };
  api.change((tx) => addCertificate(tx, "a.test", full));
  expect(next(follower)?.certificates).toMatchObject([{ chainPem: "full chain" }]);
});

test("an older node is sent no host of a guarded service, and none that has a newer option", () => {
  const { api, next } = prepare();
  const routes = "a.test/admin:80 forward-auth=b.test,c.test:80";
  api.resultOf("CreateService", { spec: aRoutedSpec("admin", routes) });
  api.resultOf("CreateService", { spec: aRoutedSpec("any", "*.d.test:80") });
  const message = next(new GatewayFollower("edge", 0));
  expect(message).toMatchObject({ routes: [{ host: "b.test" }], routesWithOptions: [] });
  expect(message?.extendedRoutes).toHaveLength(4);
});

function prepareWildcard() {
  const { api, next } = prepare();
  const spec = aRoutedSpec("shop_any", "*.a.test:80");
  spec.annotations.labels["com.docker.stack.namespace"] = "shop";
  api.resultOf("CreateService", { spec });
  return { api, read: () => next(new GatewayFollower("edge", 0)) };
}

test("a wildcard does not get the names that are invalid, or kept by or granted to another stack", () => {
  const { api, read } = prepareWildcard();
  const spec = aRoutedSpec("newer", "bad.a.test/x:80 unknown=1, Bad2.a.test:80");
  api.add("service", aService({ id: "newer", spec }));
  api.change((tx) => {
    for (const stack of ["shop", "blog"]) {
      putClaim(tx, { kind: "route", name: `${stack}-kept.a.test/x`, stack, isIdle: true });
      const routes = `${stack}-granted.a.test/x,*.a.test,other.b.test`;
      putRecord(tx, userRecords, stack, { role: "deployer", stacks: stack, routes });
    }
  });
  expect(read()?.reservedHosts).toEqual(
    ["bad", "bad2", "blog-granted", "blog-kept"].map((name) => `${name}.a.test`),
  );
});

test("a wildcard does not get a missing authenticator's host, unless a deployer has named it", () => {
  const { api, read } = prepareWildcard();
  api.change((tx) => putRecord(tx, userRecords, "ann", { role: "deployer", stacks: "blog" }));
  for (const stack of ["blog", "wiki"]) {
    const spec = aRoutedSpec(stack, `${stack}.b.test:80 forward-auth=${stack}.a.test/check`);
    const labels = { ...spec.annotations.labels, [stackLabel]: stack };
    api.add(
      "service",
      aService({ id: stack, spec: { ...spec, annotations: { name: stack, labels } } }),
    );
  }
  expect(read()?.reservedHosts).toEqual(["wiki.a.test"]);
});

test("no wildcard is served if the reserved names would not fit in a message", () => {
  const { api, read } = prepareWildcard();
  const routes = Array.from({ length: 8000 }, (_, index) => `${"n".repeat(58)}${index}.a.test`);
  api.change((tx) => putRecord(tx, userRecords, "many", { stacks: "blog", routes: routes.join() }));
  expect(read()).toMatchObject({ routes: { length: 2 }, extendedRoutes: [], reservedHosts: [] });
});
