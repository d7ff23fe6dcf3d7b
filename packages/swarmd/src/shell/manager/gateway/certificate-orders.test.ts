import { createPublicKey, X509Certificate } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { gatewayLabels, gatewayName } from "@swarmkit/spec/gateway";
import { expect, onTestFinished, test } from "vitest";
import { findOrder } from "../../../core/gateway/order-steps.ts";
import { aService, aTask } from "../../../testing/builders.ts";
import { aRoutedSpec, dayMs } from "../../../testing/gateway-world.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { SoloLeader } from "../../../testing/solo-leader.ts";
import { silentLogger } from "../../base/log.ts";
import { toPem } from "../../tls/der.ts";
import {
  createPrivateKey,
  createRootAuthority,
  issueLeaf,
  readCertificateRequest,
} from "../../tls/x509.ts";
import {
  issueLocalhost,
  type MockAnswer,
  startMockServer,
} from "../registry/testing/mock-registry.ts";
import { CertificateOrders } from "./certificate-orders.ts";
import { GatewayApi } from "./gateway-api.ts";

const host = "shop.example.com";
const authority = createRootAuthority(Date.now());
const tls = issueLocalhost(authority);

function issue(publicKey = createPublicKey(createPrivateKey())): string {
  const subject = { nodeId: host, role: host, organization: "shop" };
  return issueLeaf({ authority, publicKey, subject, nowMs: Date.now(), validityMs: 90 * dayMs });
}

function json(body: object, status = 200, headers = {}): MockAnswer {
  const all = { "content-type": "application/json", "replay-nonce": "nonce", ...headers };
  return { status, headers: all, body: JSON.stringify(body) };
}

const aProblem = (type: string) => ({ type: `urn:ietf:params:acme:error:${type}`, detail: "why" });

/** Returns the response that replaces the normal one, if any. */
type Fault = (path: string) => MockAnswer | undefined;

/** An ACME server with a single order, which it validates at once. */
async function startAuthority(fault: Fault) {
  const requests: string[] = [];
  let [status, chain] = ["pending", ""];
  const server = await startMockServer((_, path, body) => {
    requests.push(path);
    const replaced = fault(path);
    if (replaced !== undefined) return replaced;
    if (path === "/challenge") status = "ready";
    if (path === "/finalize") {
      const { csr } = JSON.parse(Buffer.from(JSON.parse(body).payload, "base64url").toString());
      const pem = toPem("CERTIFICATE REQUEST", Buffer.from(csr, "base64url"));
      [status, chain] = ["valid", issue(readCertificateRequest(pem))];
    }
    const url = (name: string) => `https://${server.host}/${name}`;
    const order = { status, authorizations: [url("authorization")], finalize: url("finalize") };
    const answers: Readonly<Record<string, MockAnswer>> = {
      "/": json({ newNonce: url("nonce"), newAccount: url("account"), newOrder: url("new-order") }),
      "/account": json({}, 201, { location: url("account/1") }),
      "/new-order": json({}, 201, { location: url("order") }),
      "/order": json({ ...order, certificate: url("certificate") }),
      "/authorization": json({
        status: status === "pending" ? "pending" : "valid",
        challenges: [{ type: "http-01", url: url("challenge"), status }],
      }),
      "/certificate": { body: chain },
    };
    return answers[path] ?? json({});
  }, tls);
  onTestFinished(server.close);
  return {
    directoryUrl: `https://${server.host}/`,
    count: (path: string) => requests.filter((other) => other === path).length,
    fingerprint: () => new X509Certificate(chain).fingerprint256.replaceAll(":", "").toLowerCase(),
  };
}

async function prepare(fault: Fault, rootsPem = authority.certificatePem) {
  const [clock, ca] = [new ManualClock(), await startAuthority(fault)];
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
  await new GatewayApi(store, wallNow).configureAcme({ acme });
  const warned = Promise.withResolvers<string>();
  const log = { ...silentLogger, warn: warned.resolve };
  const orders = new CertificateOrders({ store, clock, log, wallNow });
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
  return { attempt, ca, clock, leader, order, orders, wallNow, warned: warned.promise };
}

const at =
  (where: string, answer: MockAnswer): Fault =>
  (path) =>
    path === where ? answer : undefined;

const failedValidation = { status: "invalid", challenges: [{ error: aProblem("connection") }] };

test.each([
  ["is not an ACME directory: HTTP status 404", "/", { status: 404 }],
  ["is not a JSON object", "/", { body: "<html>" }],
  ["no nonce", "/nonce", {}],
  ["rejected the email address", "/account", json(aProblem("invalidContact"), 400)],
  ["badNonce", "/account", json(aProblem("badNonce"), 400)],
  ["no Location header", "/new-order", json({})],
  ["a CAA record", "/new-order", json({ subproblems: [aProblem("caa")] }, 403)],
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
  const { attempt, ca } = await prepare(() => undefined, createRootAuthority(0).certificatePem);
  expect((await attempt()).problem).toContain("the CA is unreachable");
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
  const { attempt, ca, clock, leader, warned } = await prepare((path) => {
    leader.isStopped = path === "/certificate" && ca.count(path) === 1;
    return undefined;
  });
  clock.advance(0);
  expect(await warned).toBe("cannot record a certificate order");
  leader.isStopped = false;
  expect(await attempt()).toMatchObject({ problem: "", fingerprint: ca.fingerprint() });
  expect(["/new-order", "/certificate"].map(ca.count)).toEqual([1, 2]);
});
