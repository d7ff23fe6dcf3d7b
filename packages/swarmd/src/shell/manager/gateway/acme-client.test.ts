import { X509Certificate } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { gatewayLabels, gatewayName } from "@swarmkit/spec/gateway";
import { expect, onTestFinished, test } from "vitest";
import { forkLineage } from "../../../core/backups/lineage.ts";
import { CertificateOrders } from "../../../core/gateway/certificate-orders.ts";
import { findOrder } from "../../../core/gateway/order-steps.ts";
import { renewCertificate } from "../../../core/gateway/requests.ts";
import { aService, aTask } from "../../../testing/builders.ts";
import { aRoutedSpec, dayMs } from "../../../testing/gateway-world.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { SoloLeader } from "../../../testing/solo-leader.ts";
import { silentLogger } from "../../base/log.ts";
import { keyIdentifier } from "../../tls/certificate-fields.ts";
import { toPem } from "../../tls/der.ts";
import { exportKey } from "../../tls/export-key.ts";
import { createPrivateKey, createRootAuthority } from "../../tls/x509.ts";
import { JobRunner } from "../leader/job-runner.ts";
import type { MockAnswer } from "../registry/testing/mock-registry.ts";
import { AcmeClient } from "./acme-client.ts";
import { GatewayApi } from "./gateway-api.ts";
import { certificateIdOf, fetchRenewalInfo } from "./renewal-info.ts";
import {
  aProblem,
  authority,
  type Fault,
  host,
  issue,
  json,
  startAuthority,
} from "./testing/mock-authority.ts";

async function prepare(
  fault: Fault,
  { rootsPem = authority.certificatePem, hasRenewalInfo = false } = {},
) {
  const [clock, ca] = [new ManualClock(), await startAuthority(fault, hasRenewalInfo)];
  onTestFinished(ca.close);
  const offsetMs = Date.now() - clock.now();
  const wallNow = () => clock.now() + offsetMs;
  const leader = new SoloLeader(clock);
  const { store } = leader;
  await leader.change((tx) => {
    const annotations = { name: gatewayName, labels: gatewayLabels };
    tx.create("service", aService({ id: "gateway", spec: { annotations, global: {} } }));
    tx.create("task", aTask({ serviceId: "gateway", status: { state: "RUNNING" } }));
    tx.create("service", aService({ spec: aRoutedSpec("shop", `${host}:80`) }));
  });
  const acme = { directoryUrl: ca.directoryUrl, email: "", rootsPem };
  await new GatewayApi(store, wallNow).configureAcme({ acme }, "");
  const warned = Promise.withResolvers<string>();
  const log = { ...silentLogger, warn: warned.resolve };
  const client = new AcmeClient({ store, clock, log, wallNow, environment: {} });
  const createKey = () => exportKey(createPrivateKey());
  const jobs: Promise<unknown>[] = [];
  const orders = new JobRunner(
    { store, clock },
    () => new CertificateOrders({ wallNow, createKey }),
    (job, signal) => {
      const result = client.perform(job, signal);
      jobs.push(result);
      return result;
    },
  );
  leader.subscribe(orders);
  onTestFinished(() => orders.stop());
  const order = () => findOrder(store.view(), host);
  /** Fires each timer as soon as it is set, until the next attempt has recorded its outcome. */
  const attempt = async () => {
    const ended = leader.until(() => order().isOrdering);
    const finished = ended.then(() => leader.until(() => !order().isOrdering));
    for (;;) {
      const delayMs = await Promise.race([finished, clock.untilTimer()]);
      if (delayMs === undefined) return order();
      clock.advance(delayMs);
      await setImmediate();
    }
  };
  orders.start();
  return { attempt, ca, clock, jobs, leader, order, orders, wallNow, warned: warned.promise };
}

const at =
  (where: string, answer: MockAnswer): Fault =>
  (path) =>
    path === where ? answer : undefined;

const plainText = { "content-type": "text/plain" };
const subproblems = [{ ...aProblem("dns", "one"), identifier: { value: "a" } }, { title: "two" }];
const compound = { ...aProblem("compound", "all"), subproblems };
const failedValidation = { status: "invalid", challenges: [{ error: aProblem("connection") }] };

test.each([
  ["is not an ACME directory: HTTP status 404", "/", { status: 404 }],
  ["is not a JSON object", "/", { body: "<html>" }],
  ["no nonce", "/nonce", {}],
  ["rejected the email address", "/account", json(aProblem("invalidContact"), 400)],
  ["badNonce", "/account", json(aProblem("badNonce"), 400)],
  ["no Location header", "/new-order", json({})],
  ["a CAA record", "/new-order", json({ subproblems: [aProblem("caa")] }, 403)],
  [`(all; a: one; two)`, "/new-order", json(compound, 403)],
  ["(why)", "/new-order", json({ ...aProblem("caa"), subproblems: [null, 7] }, 403)],
  ["HTTP status 503: down", "/new-order", json(aProblem("serverInternal", "down"), 503)],
  ["is unavailable: HTTP status 503: down", "/", json(aProblem("serverInternal", "down"), 503)],
  ["HTTP status 403: denied", "/account", { status: 403, headers: plainText, body: "denied\n" }],
  ["malformed", "/order", json({ status: "pending" })],
  ["the order is invalid", "/order", json({ status: "invalid", authorizations: [] })],
  ["still processing after 120 s", "/order", json({ status: "processing" })],
  ["no HTTP-01 challenge", "/authorization", json({ status: "pending", challenges: [] })],
  [`port 80 of ${host} is closed`, "/authorization", json(failedValidation)],
  ["the CA is unreachable", "/certificate", { body: "x".repeat(300_000) }],
  ["no PEM certificate", "/certificate", { body: "" }],
  ["the key does not belong", "/certificate", { body: issue() }],
])("a failed order stores no certificate and backs off: %s", async (reason, path, answer) => {
  const { attempt, wallNow } = await prepare(at(path, answer));
  const startedAt = wallNow();
  const { fingerprint, nextAttemptAt, problem } = await attempt();
  expect([problem, fingerprint]).toEqual([expect.stringContaining(reason), ""]);
  expect(nextAttemptAt).toBeGreaterThanOrEqual(startedAt + 60_000);
});

test("an ACME server with an untrusted certificate gets no request", async () => {
  const { attempt, ca } = await prepare(() => undefined, {
    rootsPem: createRootAuthority(0).certificatePem,
  });
  expect((await attempt()).problem).toMatch(/the CA is unreachable.*--acme-roots(?!.*Node)/);
  expect(ca.count("/")).toBe(0);
});

test("a rate limit delays the next attempt until Retry-After", async () => {
  const limited = { status: 429, headers: { "retry-after": "7200" } };
  const { attempt, wallNow } = await prepare(at("/new-order", limited));
  const startedAt = wallNow();
  const { nextAttemptAt, problem } = await attempt();
  expect(problem).toContain("rate limit");
  expect(nextAttemptAt).toBeGreaterThanOrEqual(startedAt + 7_200_000);
});

test("a rejected nonce is retried within the attempt", async () => {
  const rejections = [1, 2, 3].map(() => json(aProblem("badNonce"), 400));
  const { attempt, ca } = await prepare((path) =>
    path === "/finalize" ? rejections.pop() : undefined,
  );
  expect(await attempt()).toMatchObject({ problem: "", fingerprint: ca.fingerprint() });
});

test.each(["/account", "/finalize", "/certificate"])(
  "after an outage at %s, the next attempt succeeds without a second order",
  async (where) => {
    const outages = [{ status: 503 }];
    const { attempt, ca } = await prepare((path) => (path === where ? outages.pop() : undefined));
    expect((await attempt()).problem).toContain("HTTP status 503");
    expect(await attempt()).toMatchObject({ problem: "", fingerprint: ca.fingerprint() });
    expect(ca.count("/new-order")).toBe(1);
  },
);

test("an order stops when leadership is lost, and the next leader completes it", async () => {
  const stopped = Promise.withResolvers<void>();
  const { attempt, ca, clock, order, orders } = await prepare((path) => {
    if (path === "/certificate" && ca.count(path) === 1) stopped.resolve(orders.stop());
    return undefined;
  });
  clock.advance(0);
  await stopped.promise;
  await setImmediate();
  expect(order()).toMatchObject({ isOrdering: true, problem: "" });
  expect(clock.nextTimer()).toBeUndefined();
  orders.start();
  expect(await attempt()).toMatchObject({ problem: "", fingerprint: ca.fingerprint() });
  expect(["/new-order", "/finalize", "/certificate"].map(ca.count)).toEqual([1, 1, 2]);
});

test("a certificate that the store refuses is downloaded again, not ordered again", async () => {
  const { attempt, ca, clock, leader, order } = await prepare((path) => {
    leader.isStopped = path === "/certificate" && ca.count(path) === 1;
    return undefined;
  });
  const refused = Promise.withResolvers<void>();
  const propose = leader.propose.bind(leader);
  leader.propose = (data) => {
    if (leader.isStopped) refused.resolve();
    return propose(data);
  };
  clock.advance(0);
  await refused.promise;
  expect(order()).toMatchObject({ isOrdering: true, fingerprint: "" });
  leader.isStopped = false;
  expect(await attempt()).toMatchObject({ problem: "", fingerprint: ca.fingerprint() });
  expect(["/new-order", "/certificate"].map(ca.count)).toEqual([1, 2]);
});

test("a certificate's ID is its authority's key identifier and its DER serial number", () => {
  const toHex = (part: string) => Buffer.from(part, "base64url").toString("hex");
  const root = new X509Certificate(authority.certificatePem);
  const keyId = keyIdentifier(root.publicKey.export({ type: "spki", format: "der" }));
  const chain = issue();
  const der = Buffer.from(new X509Certificate(chain).raw);
  // The serial number follows the version, and needs a leading zero if its top bit is set.
  const start = der.indexOf("a00302010202", "hex") + 7;
  der.set([0, 0xfb, 0xff], start);
  const id = certificateIdOf(toPem("CERTIFICATE", der) + authority.certificatePem) ?? "";
  const serial = der.subarray(start, start + der.readUint8(start - 1));
  expect(id).toMatch(/^[\w-]+\.APv_[\w-]+$/);
  expect(id.split(".").map(toHex)).toEqual(
    [keyId, serial].map((bytes) => Buffer.from(bytes).toString("hex")),
  );
  expect(certificateIdOf(authority.certificatePem)).toBeUndefined();
});

/** Obtains a certificate from a CA that has renewal information. */
async function prepareRenewal(fault: Fault, hasRenewalInfo = true) {
  const world = await prepare(fault, { hasRenewalInfo });
  await world.attempt();
  return { ...world, id: certificateIdOf(world.ca.chain()) };
}

function aWindow(startDays: number, endDays: number): MockAnswer {
  const [start, end] = [startDays, endDays].map((days) => new Date(Date.now() + days * dayMs));
  return json({ suggestedWindow: { start, end } }, 200, { "retry-after": "120" });
}

test("the window is checked as often as the CA asks, without a write if it fits the plan", async () => {
  const { ca, clock, id, jobs, leader, orders } = await prepareRenewal((path) =>
    path.startsWith("/renewal-info/") ? aWindow(59, 61) : undefined,
  );
  const writes = leader.entries.length;
  for (const delayMs of [100, 120_000]) {
    clock.advance(delayMs);
    await Promise.all(jobs);
    expect(clock.nextTimer()).toBe(clock.now() + 120_000);
  }
  expect([ca.count(`/renewal-info/${id}`), ca.count("/"), leader.entries.length]).toEqual([
    2,
    2,
    writes,
  ]);
  orders.stop();
  expect(clock.nextTimer()).toBeUndefined();
});

test("a new leader checks the certificates that it finds in the store", async () => {
  const { clock, leader, order, orders } = await prepareRenewal((path) =>
    path.startsWith("/renewal-info/") ? aWindow(10, 11) : undefined,
  );
  orders.stop();
  orders.start();
  clock.advance(0);
  await leader.until(() => order().renewAt > 0);
  expect(Math.abs(order().renewAt - Date.now() - 10.5 * dayMs)).toBeLessThan(0.51 * dayMs);
});

test.each<[string, MockAnswer, string]>([
  ["no window", json({}), "refused"],
  ["a reversed window", aWindow(-1, -2), "refused"],
  ["numbers", json({ suggestedWindow: { start: 1, end: 2 } }), "refused"],
  ["status 404", { ...aWindow(-2, -1), status: 404 }, "refused"],
  ["status 429", { status: 429 }, "outage"],
  ["status 503", { status: 503 }, "outage"],
])("renewal information with %s is not used", async (_, answer, kind) => {
  const { close, directoryUrl } = await startAuthority(at("/id", answer));
  onTestFinished(close);
  const acme = { directoryUrl, rootsPem: authority.certificatePem };
  const connection = { acme, environment: {}, signal: new AbortController().signal };
  expect(await fetchRenewalInfo(connection, directoryUrl, "id")).toMatchObject({ kind });
});

test("a failed check is logged, and does not count as a failed order", async () => {
  const { clock, order, warned } = await prepareRenewal((path) =>
    path.startsWith("/renewal-info/") ? { body: "<html>" } : undefined,
  );
  const before = order();
  clock.advance(100);
  expect([await warned, order()]).toEqual(["cannot check when to renew a certificate", before]);
});

test.each<[string, MockAnswer | undefined, number]>([
  ["accepts", undefined, 0],
  ["has already replaced", json(aProblem("alreadyReplaced"), 409), 1],
  ["does not know", json(aProblem("malformed"), 404), 1],
  ["fails on", json(aProblem("serverInternal"), 500), 1],
])("a recalled certificate is renewed if the CA %s the predecessor", async (_, answer, repeats) => {
  const replaced: unknown[] = [];
  const { attempt, ca, clock, id, leader, order } = await prepareRenewal((path, { replaces }) => {
    if (path.startsWith("/renewal-info/")) return aWindow(-2, -1);
    if (path === "/new-order") replaced.push(replaces);
    return replaces === undefined ? undefined : answer;
  });
  const first = ca.fingerprint();
  clock.advance(100);
  await leader.until(() => order().renewAt > 0);
  const { fingerprint, problem } = await attempt();
  expect([problem, fingerprint === first]).toEqual(["", false]);
  expect(replaced).toEqual([undefined, id, ...Array(repeats).fill(undefined)]);
});

test.each([
  ["a CA without renewal information gets no predecessor", false, ""],
  ["a rate-limited renewal is not repeated without its predecessor", true, "the CA's rate limit"],
])("%s", async (_, hasRenewalInfo, reason) => {
  const { attempt, ca, leader, wallNow } = await prepareRenewal(
    (_path, { replaces }) => (replaces ? json(aProblem("rateLimited"), 429) : undefined),
    hasRenewalInfo,
  );
  await leader.change((tx) => renewCertificate(tx, host, wallNow()));
  expect([(await attempt()).problem.slice(0, 19), ca.count("/new-order")]).toEqual([reason, 2]);
});

test.each([false, true])("an order begins unless the swarm is a drill: %s", async (isDrill) => {
  const { clock, leader, order, orders } = await prepare(() => undefined);
  orders.stop();
  await leader.change((tx) => forkLineage(tx, { isDrill }, 0));
  orders.start();
  clock.advance(await clock.untilTimer());
  await leader.change((tx) => tx.create("task", aTask({ id: "committed-after-the-plan" })));
  expect(order().isOrdering).toBe(!isDrill);
});
