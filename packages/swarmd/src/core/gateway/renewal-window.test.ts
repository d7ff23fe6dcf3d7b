import * as fc from "fast-check";
import { expect, test } from "vitest";
import { testEpoch } from "../../testing/builders.ts";
import {
  aCertificate,
  aRoutedSpec,
  createGatewayWorld,
  dayMs,
  directoryUrl,
} from "../../testing/gateway-world.ts";
import { describeGateway } from "./gateway-status.ts";
import { beginAttempt, findOrder, recordSuccess } from "./order-steps.ts";
import { planOrders } from "./plan-orders.ts";
import { findPredecessor, readRenewalInfo, recordRenewalInfo } from "./renewal-window.ts";
import { addCertificate, configureAcme } from "./requests.ts";

const host = "shop.example.com";
const hourMs = 3_600_000;
const day = (count: number) => testEpoch + count * dayMs;

function prepare(fingerprint = "80000000") {
  const api = createGatewayWorld();
  const { service } = api.resultOf("CreateService", { spec: aRoutedSpec("shop", `${host}:80`) });
  const record = () => findOrder(api.store.view(), host);
  const obtain = (now: number, fingerprint: string) => {
    const validity = { notBefore: now, notAfter: now + 90 * dayMs };
    const certificate = { ...aCertificate(host), ...validity, fingerprint };
    api.change((tx) => beginAttempt(tx, host, { now, newKeyPem: "key" }));
    api.change((tx) => recordSuccess(tx, host, { certificate, directoryUrl, now }));
  };
  obtain(testEpoch, fingerprint);
  return {
    api,
    obtain,
    record,
    serviceId: service?.id,
    plan: (now = testEpoch) => planOrders(api.store.view(), now),
    /** Returns whether the record has changed. */
    suggest: (start: number, end: number, now = testEpoch, explanationUrl = "", of = record()) =>
      api.change((tx) => recordRenewalInfo(tx, of, { start, end, explanationUrl }, now)) !==
      undefined,
  };
}

test("a certificate is renewed within the latest window, and after two thirds at the latest", async () => {
  const window = fc.tuple(fc.integer({ min: 1, max: 100 }), fc.integer({ min: 1, max: 30 }));
  const windows = fc.array(window, { minLength: 1, maxLength: 4 });
  const property = fc.property(fc.nat(2 ** 32 - 1), windows, (digest, all) => {
    const { plan, suggest } = prepare(digest.toString(16).padStart(8, "0"));
    for (const [start, length] of all) {
      suggest(day(start), day(start + length));
      expect(plan().nextAt).toBeGreaterThanOrEqual(day(Math.min(start, 60)));
      expect(plan().nextAt).toBeLessThanOrEqual(Math.min(day(start + length) - 1, day(60)));
      expect(suggest(day(start), day(start + length))).toBe(false);
    }
  });
  await fc.assert(property, { numRuns: 30 });
});

test("certificates spread over a window by their fingerprints", () => {
  const times = ["00000000", "40000000", "c0000000"].map((fingerprint) => {
    const { plan, suggest } = prepare(fingerprint);
    suggest(day(10), day(14));
    return plan().nextAt;
  });
  expect(times).toEqual([day(10), day(11), day(13)]);
});

test("a window that agrees with the plan is not stored", () => {
  const { suggest } = prepare();
  expect(suggest(day(59), day(61))).toBe(false);
  expect([suggest(day(10), day(14)), suggest(day(11), day(20))]).toEqual([true, false]);
  const trailing = [5, 6, 7].map((now) => suggest(day(now - 2), day(now - 1), day(now)));
  expect(trailing).toEqual([true, false, false]);
});

test("a window in the past, however old, makes the certificate due", () => {
  for (const start of [day(1), 0, -dayMs]) {
    const { plan, suggest } = prepare("00000000");
    suggest(start, start + 1, day(2));
    expect(plan(day(2)).dueHosts).toEqual([host]);
  }
});

test("a CA that recalls every certificate gets ever fewer orders, until it stops", () => {
  const { obtain, plan, record, suggest } = prepare();
  const minutes: number[] = [];
  let now = testEpoch;
  for (let count = 0; count < 7; count++) {
    suggest(now - hourMs, now - hourMs / 2, now);
    const next = plan(now).nextAt ?? now;
    minutes.push((next - now) / 60_000);
    now = next;
    obtain(now, `${count}`);
  }
  expect(minutes).toEqual([5, 20, 80, 320, 1280, 2880, 2880]);
  expect(plan(now).nextAt).toBe(now + 60 * dayMs);
  suggest(now + 44 * dayMs, now + 46 * dayMs, now);
  obtain(now + 45 * dayMs, "ff");
  expect(record().earlyRenewals).toBe(0);
});

test("the window and the explanation apply only to the certificate that was checked", () => {
  const { api, obtain, plan, record, suggest } = prepare();
  const explanation = () =>
    describeGateway(api.store.view(), day(1)).certificates[0]?.explanationUrl;
  const old = record();
  suggest(day(40), day(41), testEpoch, "https://ca.test/why");
  expect(explanation()).toBe("https://ca.test/why");
  obtain(day(1), "ff");
  expect(suggest(day(2), day(3), day(1), "", old)).toBe(false);
  expect([plan(day(1)).nextAt, explanation()]).toEqual([day(61), ""]);
});

test("only the current CA's valid certificates in service are checked", () => {
  const count = (change: (world: ReturnType<typeof prepare>) => unknown, now = day(1)) => {
    const world = prepare();
    change(world);
    return world.plan(now).renewable.length;
  };
  expect([count(() => {}), count(() => {}, day(90))]).toEqual([1, 0]);
  expect(count(({ api, serviceId }) => api.resultOf("RemoveService", { serviceId }))).toBe(0);
  expect(count(({ api }) => api.change((tx) => tx.remove("service", "gateway")))).toBe(0);
  expect(
    count(({ api }) => api.change((tx) => addCertificate(tx, "own", aCertificate(host)))),
  ).toBe(0);
});

test("after the CA changes, the old certificate is neither a predecessor nor checked for renewal", () => {
  const { api, plan } = prepare();
  expect(findPredecessor(api.store.view(), host)).toBe("chain");
  const settings = { directoryUrl: "https://other.test", email: "", rootsPem: "" };
  api.change((tx) => configureAcme(tx, settings, { keyPem: "", thumbprint: "" }));
  expect([findPredecessor(api.store.view(), host), plan().renewable]).toEqual([undefined, []]);
});

test("an invalid window is rejected, and an invalid explanation is ignored", () => {
  for (const end of [1, 0, Number.NaN]) expect(readRenewalInfo(1, end, "")).toBeUndefined();
  for (const url of [7, "file:///a", "https://a/\u001b", "https://a/".padEnd(2001, "a")]) {
    expect(readRenewalInfo(1, 2, url)).toEqual({ start: 1, end: 2, explanationUrl: "" });
  }
});
