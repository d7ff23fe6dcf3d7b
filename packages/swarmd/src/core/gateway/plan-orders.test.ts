import { expect, test } from "vitest";
import { testEpoch } from "../../testing/builders.ts";
import {
  aCertificate,
  aRoutedSpec,
  createGatewayWorld,
  dayMs,
  directoryUrl,
} from "../../testing/gateway-world.ts";
import type { OrderFailure } from "./explain-failure.ts";
import {
  beginAttempt,
  findOrder,
  recordFailure,
  recordOrder,
  recordSuccess,
} from "./order-steps.ts";
import { planOrders } from "./plan-orders.ts";
import { addCertificate, renewCertificate } from "./requests.ts";

const host = "shop.example.com";
const minuteMs = 60_000;

function prepare() {
  const api = createGatewayWorld();
  const { service } = api.resultOf("CreateService", { spec: aRoutedSpec("shop", `${host}:80`) });
  const certificate = aCertificate(host);
  return {
    api,
    serviceId: service?.id,
    plan: (now = testEpoch) => planOrders(api.store.view(), now),
    begin: (now = testEpoch) =>
      api.change((tx) => beginAttempt(tx, host, { now, newKeyPem: `key ${now}` })),
    fail: (failure: OrderFailure, now = testEpoch) =>
      api.change((tx) => recordFailure(tx, host, failure, now)),
    succeed: () =>
      api.change((tx) => recordSuccess(tx, host, { certificate, directoryUrl, now: testEpoch })),
  };
}

test("a certificate is ordered at once, and renewed after two thirds of its lifetime", () => {
  const { begin, plan, succeed } = prepare();
  expect(plan().dueHosts).toEqual([host]);
  begin();
  succeed();
  expect(plan()).toMatchObject({ dueHosts: [], nextAt: testEpoch + 60 * dayMs });
  expect(plan(testEpoch + 60 * dayMs).dueHosts).toEqual([host]);
});

test("failed validations stay below five per hour, and a user can skip the wait", () => {
  const { api, begin, fail, plan } = prepare();
  const minutes: number[] = [];
  for (let now = testEpoch; now <= testEpoch + 60 * minuteMs; now = plan(now).nextAt ?? Infinity) {
    minutes.push((now - testEpoch) / minuteMs);
    begin(now);
    fail({ type: "connection", detail: "refused" }, now);
  }
  expect(minutes).toEqual([0, 5, 15, 35]);
  api.change((tx) => renewCertificate(tx, host, testEpoch));
  expect(plan().dueHosts).toEqual([host]);
});

test("a new leader continues an order with the same key", () => {
  const { api, begin, plan } = prepare();
  begin();
  api.change((tx) => recordOrder(tx, host, "https://ca.test/order/1"));
  expect(plan().dueHosts).toEqual([host]);
  expect(begin(testEpoch + 1)).toEqual({
    orderUrl: "https://ca.test/order/1",
    keyPem: `key ${testEpoch}`,
  });
});

test("leaders that keep crashing before they store the order back off", () => {
  const { begin, plan } = prepare();
  begin();
  expect(plan().dueHosts).toEqual([host]);
  begin();
  expect(plan()).toMatchObject({ dueHosts: [], nextAt: testEpoch + 10 * minuteMs });
});

test("a rate limit is explained, honors Retry-After, and pauses the other hosts", () => {
  const { api, begin, fail, plan } = prepare();
  api.resultOf("CreateService", { spec: aRoutedSpec("other", "other.test:80") });
  begin();
  fail({ type: "rateLimited", detail: "too many", retryAfterMs: dayMs });
  expect(findOrder(api.store.view(), host).problem).toMatch(/rate limit.*too many/);
  expect(plan().dueHosts).toEqual([]);
  expect(plan(testEpoch + minuteMs)).toMatchObject({
    dueHosts: ["other.test"],
    nextAt: testEpoch + dayMs,
  });
});

test("an uploaded certificate gets a successor a day before it expires", () => {
  const { api, plan } = prepare();
  api.change((tx) => addCertificate(tx, "own", aCertificate("*.example.com")));
  expect(plan()).toMatchObject({ dueHosts: [], nextAt: testEpoch + 89 * dayMs });
});

test("the certificate of a removed route is kept until it expires", () => {
  const { api, plan, serviceId, succeed } = prepare();
  succeed();
  api.resultOf("RemoveService", { serviceId });
  expect(plan(testEpoch + 89 * dayMs)).toMatchObject({ dueHosts: [], obsoleteKeys: [] });
  expect(plan(testEpoch + 90 * dayMs).obsoleteKeys).toEqual([`acme/${host}`]);
});
