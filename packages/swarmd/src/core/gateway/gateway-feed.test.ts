import { expect, test } from "vitest";
import { testEpoch } from "../../testing/builders.ts";
import { aCertificate, aRoutedSpec, createGatewayWorld } from "../../testing/gateway-world.ts";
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
