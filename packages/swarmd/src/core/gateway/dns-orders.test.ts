import { noAcme, noCertificate } from "@swarmkit/spec/gateway";
import { expect, test } from "vitest";
import { testEpoch } from "../../testing/builders.ts";
import {
  aCertificate,
  aRoutedSpec,
  createGatewayWorld,
  dayMs,
  directoryUrl,
} from "../../testing/gateway-world.ts";
import { forkLineage } from "../backups/lineage.ts";
import { CertificateOrders } from "./certificate-orders.ts";
import { CertificateChooser } from "./choose-certificate.ts";
import { listChallenges } from "./dns-challenges.ts";
import { configureDns, readDnsProvider } from "./dns-settings.ts";
import { describeGateway } from "./gateway-status.ts";
import { beginAttempt, recordSuccess } from "./order-steps.ts";
import { mustSpareHost, planOrders } from "./plan-orders.ts";
import { addCertificate, configureAcme, renewCertificate } from "./requests.ts";

const [host, wildcard] = ["shop.example.com", "*.example.com"];
const settings = { provider: "hook", domains: [], resolvers: [], server: "", timeoutMs: 0 };
const record = { name: "_acme-challenge.example.com", zone: "example.com", value: "value" };

function prepare(...hosts: string[]) {
  const api = createGatewayWorld();
  const ids = hosts.map(
    (it, index) =>
      api.resultOf("CreateService", { spec: aRoutedSpec(`s${index}`, `${it}:80`) }).service.id,
  );
  const view = () => api.store.view();
  return {
    api,
    view,
    unroute: (it) => api.change((tx) => tx.remove("service", ids[hosts.indexOf(it)])),
    configure: (dns, credentials = "") =>
      api.change((tx) =>
        configureDns(tx, { dns: dns && { ...settings, ...dns }, credentials }, testEpoch),
      ),
    due: (days = 1) => planOrders(view(), testEpoch + days * dayMs).dueHosts,
    served: (days = 1) =>
      new CertificateChooser(view(), testEpoch + days * dayMs).choose(host)?.name,
    issue: (it, dnsProvider) =>
      api.change((tx) => {
        beginAttempt(tx, it, { now: testEpoch, newKeyPem: "key" });
        recordSuccess(tx, it, {
          certificate: aCertificate(it),
          directoryUrl,
          dnsProvider,
          now: testEpoch,
        });
      }),
  };
}

/** Returns the planner of a new leader, with a manual clock. */
function lead(api) {
  let now = testEpoch;
  const planner = new CertificateOrders({ wallNow: () => now, createKey: () => "key" });
  const call = (step) => {
    const committed = api.store.view();
    return api.change((tx) => {
      const store = {
        get: tx.get.bind(tx),
        find: tx.find.bind(tx),
        update: (change) => change(tx),
      };
      return step({ committed, store, now });
    });
  };
  call((world) => planner.start(world));
  const next = (delayMs = 100) => {
    const released = call((world) => planner.handle(undefined, world));
    now += delayMs;
    const started = call((world) => planner.tick(world));
    return [...released, ...started, ...call((world) => planner.handle(undefined, world))];
  };
  const finish = (job, result) => call((world) => planner.finished(job, result, world));
  /** Takes an order to the job that sets its record. */
  const challenge = () => {
    finish(next()[0], { kind: "created", orderUrl: "https://ca.test/1" });
    expect(finish(next()[0], { kind: "challenged", record })).toEqual([]);
    return next()[0];
  };
  return { challenge, finish, next };
}

test("a wildcard is a problem until a provider or an upload covers it", () => {
  const { api, configure, due, view } = prepare(wildcard);
  const problems = () => describeGateway(view(), testEpoch).certificates.map((it) => it.problem);
  expect(problems()).toEqual([expect.stringContaining("--dns PROVIDER")]);
  expect(api.change((tx) => renewCertificate(tx, wildcard, testEpoch)).message).toContain("--dns");
  configure({ domains: ["ample.com"] });
  expect([due(), problems()]).toEqual([[], [expect.stringContaining("--dns-domain")]]);
  configure({ domains: ["Example.com."] });
  expect([due(), problems()]).toEqual([[wildcard], [""]]);
  configure(undefined);
  api.change((tx) => addCertificate(tx, "own", aCertificate(wildcard)));
  expect(problems()).toEqual([""]);
});

test("a certificate is ordered again when its kind of challenge changes", () => {
  const { configure, due, issue } = prepare(host, "other.org");
  for (const it of due()) issue(it, "");
  configure({ domains: ["example.com"] });
  expect(due()).toEqual([host]);
  issue(host, "hook");
  configure({ domains: ["example.com"], timeoutMs: 1000 });
  expect(due()).toEqual([]);
  configure(undefined);
  expect(due()).toEqual([host]);
});

test("new credentials are tested with one order, and repeated ones with none", () => {
  const { configure, due, issue } = prepare("other.org", host, wildcard, "example.com");
  const dns = { domains: ["example.com"] };
  configure(dns, "DNS_TOKEN=old");
  for (const it of due()) issue(it, it === "other.org" ? "" : "hook");
  configure(dns, "DNS_TOKEN=old");
  expect(due()).toEqual([]);
  configure(dns, "DNS_TOKEN=new");
  expect(due()).toEqual([expect.stringMatching(/^(\*\.)?example\.com$/)]);
});

test("a host waits for its wildcard's order, unless that fails", () => {
  const { api, configure, due } = prepare(host, wildcard);
  configure({});
  const { finish, next } = lead(api);
  const jobs = next();
  expect([jobs.map((it) => it.host), next()]).toEqual([[wildcard], []]);
  finish(jobs[0], { kind: "failed", failure: { type: "caa", detail: "" } });
  expect(due(0)).toEqual([host]);
});

test("a host does not stay with an earlier CA because its wildcard does", () => {
  const { api, configure, due, issue, served } = prepare(host, wildcard);
  configure({});
  issue(wildcard, "hook");
  configure(undefined);
  const settings = { directoryUrl: "https://other.test", email: "", rootsPem: "" };
  api.change((tx) => configureAcme(tx, settings, {}));
  expect([served(), due()]).toEqual([wildcard, [host]]);
});

test("a host shares a routed wildcard's certificate, and keeps it until it has its own", () => {
  const { configure, due, issue, served, unroute } = prepare(host, wildcard);
  configure({});
  issue(wildcard, "hook");
  expect([served(), due(), due(61)]).toEqual([wildcard, [], [wildcard]]);
  configure(undefined);
  expect([due(74), due(76)]).toEqual([[], [host]]);
  unroute(wildcard);
  expect([served(), due()]).toEqual([wildcard, [host]]);
  issue(host, "hook");
  expect(served()).toBe(host);
});

test("credentials stay until the provider changes, and no status shows them", () => {
  const { api, configure, view } = prepare(host);
  configure({}, "DNS_TOKEN=hidden");
  configure({ resolvers: ["[::1]:5353", "::1", "127.0.0.1:53"] });
  api.change((tx) =>
    configureAcme(tx, { directoryUrl, email: "new@example.com", rootsPem: "" }, {}),
  );
  expect(readDnsProvider(view())).toMatchObject({
    provider: "hook",
    credentials: { DNS_TOKEN: "hidden" },
  });
  const visible = [describeGateway(view(), testEpoch), view().find("resource", { by: "all" })];
  expect(JSON.stringify(visible)).not.toContain("hidden");
  configure({ provider: "other" });
  expect(readDnsProvider(view()).credentials).toEqual({});
});

test.each([
  { provider: "../hook" },
  { provider: "/bin/sh" },
  { provider: "lexicon" },
  { provider: "lexicon:--help" },
  { domains: [wildcard] },
  { resolvers: ["dns.example.com"] },
  { resolvers: ["127.0.0.1:0"] },
  { server: "127.0.0.1" },
  { timeoutMs: dayMs },
])("refuses %j", (dns) => {
  expect(prepare().configure(dns)).toMatchObject({ code: "invalid-argument" });
});

test("a new leader keeps the record of an order that it continues", () => {
  const { api, configure } = prepare(wildcard);
  configure({});
  expect(lead(api).challenge().challenge).toMatchObject(record);
  expect(lead(api).next()).toMatchObject([{ kind: "order", orderUrl: "https://ca.test/1" }]);
});

test.each([
  ["the route is removed", ({ unroute }) => unroute(wildcard)],
  ["the provider is turned off", ({ configure }) => configure(undefined)],
  ["the gateway is disabled", ({ api }) => api.change((tx) => tx.remove("service", "gateway"))],
])("a new leader deletes a record with its own credentials after %s", (_, change) => {
  const world = prepare(wildcard);
  world.configure({}, "DNS_TOKEN=old");
  lead(world.api).challenge();
  change(world);
  const { finish, next } = lead(world.api);
  const provider = { provider: "hook", credentials: { DNS_TOKEN: "old" } };
  const jobs = next();
  expect(jobs).toMatchObject([{ kind: "cleanup", challenge: { ...record, provider } }]);
  finish(jobs[0], { kind: "deleted" });
  expect(listChallenges(world.view())).toEqual([]);
});

test("a failed order's record is deleted before the next order, and given up after a day", () => {
  const { api, configure, unroute, view } = prepare(wildcard);
  configure({}, "DNS_TOKEN=old");
  const { challenge, finish, next } = lead(api);
  finish(challenge(), { kind: "failed", failure: { type: "dnsProvider", detail: "" } });
  const [cleanup] = next();
  configure({}, "DNS_TOKEN=new");
  expect(next()).toEqual([]);
  unroute(wildcard);
  finish(cleanup, { kind: "kept" });
  expect(next()).toEqual([]);
  const [last] = next(dayMs);
  expect(last.successor.credentials).toEqual({ DNS_TOKEN: "new" });
  finish(last, { kind: "kept" });
  expect(listChallenges(view())).toEqual([]);
});

test("a hidden host is a problem, and so is a record until it has been deleted", () => {
  const { api, configure, view } = prepare(host);
  configure({});
  const { challenge, finish, next } = lead(api);
  const problem = () => describeGateway(view(), testEpoch).certificates[0].problem;
  finish(challenge(), { kind: "issued", certificate: aCertificate(host), wasHidden: true });
  finish(next()[0], { kind: "kept" });
  expect(problem()).toMatch(/^the DNS provider could not delete .*; each order makes/);
  finish(next(60_000)[0], { kind: "deleted" });
  expect(problem()).toMatch(/^each order makes shop.example.com disappear/);
});

test("a drill leaves production's records alone", () => {
  const { api, configure } = prepare(wildcard);
  configure({});
  lead(api).challenge();
  api.change((tx) => forkLineage(tx, { isDrill: true }, 0));
  expect(lead(api).next()).toEqual([]);
});

test.each([
  ["a change from HTTP-01", {}, 1, true],
  ["a provider that has hidden it", { dnsProvider: "hook", wasHidden: true }, 74, true],
  ["the last sixth of its certificate", { dnsProvider: "hook", wasHidden: true }, 76, false],
  ["a provider that has left it visible", { dnsProvider: "hook" }, 1, false],
  ["a user's request", { isRenewalRequested: true }, 1, false],
  ["no certificate", { notAfter: 0 }, 1, false],
])("whether an order spares a host, with %s", (_, fields, days, isSpared) => {
  const certificate = { ...noCertificate, name: host, notAfter: 90 * dayMs, ...fields };
  expect(mustSpareHost(certificate, { ...noAcme, dnsProvider: "hook" }, days * dayMs)).toBe(
    isSpared,
  );
});
