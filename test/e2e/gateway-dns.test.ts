// Tests DNS-01 with Pebble, BIND and nsupdate. No proxy runs, so port 80 is closed.
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { gatewayLabels, gatewayName } from "../../packages/spec/src/gateway/index.ts";
import { skip } from "../../scripts/lib/base/skip.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { LocalSwarm, testHeartbeatSeconds } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { DnsLab } from "../lib/servers/dns-lab.ts";

const what = "the tests of DNS-01";
const isPossible =
  (process.getuid?.() === 0 || skip(what, "a network namespace requires root")) &&
  hasProgramsFor(what, ["dig", "ip", "named", "openssl", "pebble"]);
const polling = { timeout: 90_000, interval: 250 };
const quick = ["--detach", "--no-resolve-image"];

let dir: ReturnType<typeof makeTestDir>;
let lab: DnsLab;
let swarm: LocalSwarm;

const enable = (...flags: string[]) => swarm.mustCtl("gateway", "enable", ...quick, ...flags);
const route = (name: string, ...hosts: string[]) => {
  const routes = hosts.flatMap((host) => ["--route", `${host}:80`]);
  return swarm.mustCtl("service", "create", ...quick, "--name", name, ...routes, "app");
};
const untilStates = (...expected: unknown[]) =>
  vi.waitFor(async () => {
    const { certificates } = await swarm.api.use((client) => client.call("GetGateway", {}));
    const states = certificates.map(({ name, problem, state }) => `${name} ${problem || state}`);
    expect(states).toEqual(expect.arrayContaining(expected));
  }, polling);
const untilValid = (...names: string[]) => untilStates(...names.map((name) => `${name} VALID`));
const untilProblem = (pattern: RegExp) => untilStates(expect.stringMatching(pattern));
const untilTxt = (name: string, values: unknown[]) =>
  vi.waitFor(async () => expect(await lab.readTxt(name)).toEqual(values), polling);

async function start() {
  dir = makeTestDir();
  lab = new DnsLab(dir.path);
  await lab.start();
  swarm = new LocalSwarm({
    directory: dir.path,
    flags: ["--executor", "fake"],
    heartbeatSeconds: testHeartbeatSeconds,
    place: () => ({ address: "127.0.0.1:0", launcher: lab.launcher }),
  });
  for (let count = 0; count < 3; count++) await swarm.startManager();
  await swarm.waitUntilReachable();
  // The fake executor runs the gateway's task only if its container is not marked as the proxy.
  const annotations = { name: gatewayName, labels: gatewayLabels };
  const spec = { annotations, task: { container: { image: "proxy" } }, global: {} };
  await swarm.mustCtl("network", "create", "--driver", "overlay", gatewayName);
  await swarm.api.use((client) => client.call("CreateService", { spec }));
}

describe.skipIf(!isPossible)("three managers with nsupdate", () => {
  beforeAll(start);

  afterAll(async () => {
    await swarm?.stopAll();
    lab.stop();
    dir.remove();
  });

  test("a wrong key is a problem with the server's message, and without the key", async () => {
    const dns = ["--dns", "nsupdate", "--dns-credentials", lab.path("wrong.key")];
    await enable("--email", "ops@example.com", ...lab.gatewayFlags, ...dns);
    await route("shop", "*.example.com", "aliased.in.example.com", "cut.in.example.com");
    await untilProblem(/^\*\.example.com .*NOTAUTH\(BADSIG\)/);
    const reports = [
      await swarm.untilOutput(["gateway", "status"], /\*\.example.com: .*NOTAUTH\(BADSIG\)/),
      await swarm.mustCtl("events", "--since", "1h", "--until", "0s"),
      ...swarm.nodes.map(({ logFile }) => readFileSync(logFile, "utf8")),
    ];
    const secret = /secret "(.*)"/.exec(readFileSync(lab.path("wrong.key"), "utf8"))?.[1];
    expect(reports.join()).not.toContain(secret);
  });

  test("the right key is tried at once, also for delegated names", async () => {
    await enable("--dns-credentials", lab.path("right.key"));
    await untilValid("*.example.com", "aliased.in.example.com", "cut.in.example.com");
    for (const name of ["_acme-challenge.example.com", "aliased.example.net"])
      await untilTxt(name, []);
    // The wrong key set no record, so none is left to delete.
    for (const { logFile } of swarm.nodes)
      expect(readFileSync(logFile, "utf8")).not.toContain("cannot delete a challenge");
  });

  test("a host that only a wildcard DNS record covers is a problem", async () => {
    await route("wiki", "own.wild.example.net", "app.wild.example.net");
    await untilValid("own.wild.example.net");
    await untilProblem(/makes app.wild.example.net disappear/);
  });

  test("another CA's order waits for that host, which is now served, until a user asks for it", async () => {
    const host = "app.wild.example.net";
    const countRecords = () =>
      swarm.nodes
        .flatMap(({ logFile }) => readFileSync(logFile, "utf8").split("\n"))
        .filter((line) => line.includes(host) && line.includes("set a challenge")).length;
    await untilTxt(`_acme-challenge.${host}`, []);
    const before = countRecords();
    const directory = lab.gatewayFlags[lab.gatewayFlags.indexOf("--acme-directory") + 1];
    await enable("--acme-directory", `${directory}?again`);
    await untilProblem(/app.wild.example.net .*is postponed/);
    expect(countRecords()).toBe(before);
    await swarm.mustCtl("certificate", "renew", host);
    await untilProblem(/makes app.wild.example.net disappear/);
    await untilValid("own.wild.example.net");
  });

  test("a new leader finishes the orders that wait for a secondary, and deletes only their records", async () => {
    const name = "_acme-challenge.example.org";
    const count = (text: string) => lab.pebbleLog.split(text).length;
    const validations = count("Pulled a task");
    await route("blog", "*.example.org", "example.org");
    await untilTxt(name, Array(3).fill(expect.any(String)));
    const orders = count("Added order");
    const leader = await swarm.waitForLeader();
    await leader.stop("SIGKILL");
    const others = swarm.nodes.filter((node) => node !== leader);
    await vi.waitFor(() => {
      const logs = others.map(({ logFile }) => readFileSync(logFile, "utf8")).join();
      expect(logs.match(/example.org.*set a challenge's DNS record/g)).toHaveLength(2);
    }, polling);
    expect(count("Pulled a task")).toBe(validations);
    await lab.notifySecondary();
    await untilValid("*.example.org", "example.org");
    await untilTxt(name, ["foreign"]);
    expect(count("Added order")).toBe(orders);
    expect(count("Pulled a task")).toBe(validations + 2);
  });
});
