// Tests when `up` prepares hosts, and how, on in-memory hosts.
import { expect, test } from "vitest";
import { reachScript } from "../hosts/up/reachability.ts";
import type { HostAccess } from "../operations/command/host-access.ts";
import { FakeSwarmHosts } from "../testing/fake-swarm-hosts.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";

const fresh = { certificate: "", identity: "no", unit: "ActiveState=inactive" };
const empty = { ...fresh, installer: "apt-get", engine: "missing", "engine-answer": undefined };
const ufw = (...rules: readonly string[]) => ({
  ufw: ["Status: active", "Default: deny (incoming)", ...rules].join("\n"),
  address: "2: eth0 inet 10.0.0.9/24",
});

/** Runs `up` on m1, w1 and so on. Hosts behind ufw are unreachable until they get rules, or always if `isCut`. */
async function up(all: readonly object[], flags = "", answer?: boolean, isCut = false) {
  const swarm = new FakeSwarmHosts(1, all.length - 1);
  for (const [index, member] of swarm.members.entries()) member.facts = { ...all[index] };
  const rules: Record<string, readonly string[]> = {};
  const hosts: HostAccess = {
    ...swarm.access,
    run: async (target, step) => {
      if (step.script.includes("ufw $rule"))
        rules[target.host] = String(step.input).trim().split("\n");
      const isClosed = isCut || ("ufw" in swarm.member("m1").facts && !rules["m1"]);
      if (isClosed && step.script === reachScript(["10.0.0.1"]))
        return { exitCode: 0, output: "unreached 10.0.0.1 it timed out\n", errors: "" };
      return await swarm.access.run(target, step);
    },
  };
  const line = `up ${swarm.members.map(({ name }) => name).join(" ")} ${flags}`.trim();
  const result = await runSwarmctl(line, { hosts, ...(answer !== undefined && { answer }) });
  const installs = swarm.scripts.flatMap(([, text]) => /^package=(.*)/m.exec(text)?.[1] ?? []);
  return { ...result, installs, rules, swarm };
}

// An answer of undefined means that there is no terminal.
test.each([
  ["", true, 0, ["docker.io"], "Preparation of m1:"],
  ["", false, 1, [], "you did not confirm"],
  ["", undefined, 1, [], "add --prepare-hosts"],
  ["--prepare-hosts", undefined, 0, ["docker.io"], "Preparation of m1:"],
  ["--prepare-hosts", false, 0, ["docker.io"], "Preparation of m1:"],
  ["--prepare-hosts=false", true, 1, [], "Docker Engine is not installed"],
  ["--prepare-hosts --dry-run", undefined, 0, [], "prepare, initialize the swarm"],
  ["--dry-run", false, 0, [], "Preparation of m1:"],
  ["--dry-run", undefined, 1, [], "add --prepare-hosts"],
  ["--prepare-hosts --setting executor=process", undefined, 0, [], "1 host ready"],
])("with %j and the answer %s, up exits with %i", async (flags, answer, code, installs, text) => {
  const result = await up([empty], flags, answer);
  expect(result).toMatchObject({ exitCode: code, installs });
  expect(result.stdout + result.stderr).toContain(text);
  if (code !== 0) expect(result.swarm.restarts).toEqual([]);
});

test.each([
  [{ "engine-program": "Docker version 27.0.1" }, "Docker Engine is not responding"],
  [{ "engine-snap": "docker 27.0.1" }, "snap start"],
  [{ "engine-socket": "/run/other.sock" }, "correct engine-addr"],
  [{ "up-other-engine": "podman-docker" }, "does not install an engine beside podman-docker"],
  [{ installer: "dnf" }, "see https://docs.docker.com/engine/install/"],
  [{ systemd: undefined }, "not systemd"],
])("no host is prepared if one has %j", async (facts, text) => {
  const result = await up(
    [
      { ...empty, ...ufw() },
      { ...empty, ...facts },
    ],
    "--prepare-hosts",
  );
  expect(result).toMatchObject({
    exitCode: 1,
    installs: [],
    stderr: expect.stringContaining(text),
  });
  expect(result.rules).toEqual({});
});

test("an engine that an interrupted run began to install is finished", async () => {
  const facts = { "engine-program": "Docker version 26.1.5", "up-engine-unfinished": "yes" };
  expect((await up([{ ...empty, ...facts }], "--prepare-hosts")).installs).toEqual(["docker.io"]);
});

test("a run that adds no host prepares only on request", async () => {
  const facts = {
    installer: "apt-get",
    rsync: "no",
    "missing-programs": "nft",
    "up-missing-tool": "wg",
  };
  expect(await up([facts], "", false)).toMatchObject({ exitCode: 0, installs: [] });
  const { installs, stderr } = await up([facts], "--prepare-hosts");
  expect(installs).toEqual(["'nftables wireguard-tools rsync'"]);
  expect(stderr).not.toMatch(/missing|not installed/);
});

test.each([
  ["", true],
  ["--setting-rm control-socket-group", false],
])("with %j, the sudo user's access to a new engine is %s", async (flag, isGranted) => {
  const user = { "sudo-user": "al", "up-group": "al:1000:", "up-account": "al:1000" };
  const { swarm } = await up([{ ...empty, ...user }], `--prepare-hosts ${flag}`);
  expect(swarm.scripts.some(([, text]) => text.includes("chown al "))).toBe(isGranted);
});

test("old and new nodes admit each other, apart from what their rules already allow", async () => {
  const old = ufw(
    "4242/tcp ALLOW IN 10.0.0.2",
    "4789/udp ALLOW IN 10.0.0.0/24",
    "443 DENY IN Anywhere",
  );
  const used = { ...fresh, ...ufw("Anywhere ALLOW IN 10.0.0.0/24"), "up-web-ports": "yes" };
  const { exitCode, rules, stderr } = await up(
    [old, used, { ...fresh, ...ufw() }],
    "--prepare-hosts --managers 1",
  );
  const tunnel = "allow in on sk-wg to any port 789,790 proto udp";
  expect(exitCode, stderr).toBe(0);
  expect(rules).toEqual({
    m1: [
      "prepend allow from 10.0.0.2 to any port 51821 proto udp",
      "prepend allow from 10.0.0.3 to any port 4242 proto tcp",
      "prepend allow from 10.0.0.3 to any port 51821 proto udp",
      tunnel,
    ],
    w2: [
      "prepend allow from 10.0.0.1 to any port 4242 proto tcp",
      "prepend allow from 10.0.0.1 to any port 4789,51821 proto udp",
      "prepend allow from 10.0.0.2 to any port 4242 proto tcp",
      "prepend allow from 10.0.0.2 to any port 4789,51821 proto udp",
      tunnel,
      "allow 80,443/tcp",
    ],
  });
  expect(stderr).not.toContain("ufw blocks");
});

test("overlay ports are opened to a node's data path address", async () => {
  const second = { ...fresh, address: "3: eth1 inet 10.1.0.2/24" };
  const { rules } = await up([ufw(), second], "--prepare-hosts --setting data-path-addr=eth1");
  expect(rules["m1"]).toContain("prepend allow from 10.1.0.2 to any port 4789,51821 proto udp");
});

test("no host joins if another firewall was hidden behind ufw", async () => {
  const { exitCode, stderr, swarm } = await up([ufw(), fresh], "--prepare-hosts", undefined, true);
  expect(stderr).toMatch(/m1: added rules to ufw.*w1: it cannot reach m1/s);
  expect([exitCode, swarm.restarts]).toEqual([1, []]);
});

test("a port that no rule can open to a host name stays in the warnings", async () => {
  const flags = "--prepare-hosts --setting advertise-remote-api=node.example.com:4242";
  expect((await up([ufw(), fresh], flags)).stderr).toMatch(/m1: ufw blocks .*4789\/udp/);
});

test("the ports of a running gateway are opened, or reported", async () => {
  const ports = "0.0.0.0:80->8080/tcp, :::80->8080/tcp, 0.0.0.0:443->8443/tcp, 80/tcp";
  const host = { ...ufw(), "up-web-ports": "yes", "gateway-ports": ports };
  expect((await up([host])).stderr).toContain("ufw allow 80,443/tcp");
  const { rules, stderr } = await up([host], "--prepare-hosts");
  expect(rules).toEqual({ m1: ["allow 80,443/tcp"] });
  expect(stderr).not.toContain("ufw blocks");
});
