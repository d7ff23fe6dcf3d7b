// Tests what `up` says about the hosts' data path and the swarm's address pools.
import { expect, test } from "vitest";
import { splitLines, withoutJoinLines } from "../hosts/up/settings-file.ts";
import { FakeSwarmHosts } from "../testing/fake-swarm-hosts.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";

function aPublicSwarm(workers: number): FakeSwarmHosts {
  const swarm = new FakeSwarmHosts(1, workers);
  for (const [index, member] of swarm.members.entries()) {
    member.settings += `data-path-addr = 203.0.113.${index + 1}\n`;
    member.facts = { address: `3: eth1 inet ${member.address}/24` };
  }
  return swarm;
}

const up = (line: string, { access }: FakeSwarmHosts) =>
  runSwarmctl(`up ${line}`, { hosts: access });

test.each(["m1 w1", "m1 w1 --dry-run"])(
  "up %s warns of public addresses, and names the private ones",
  async (line) => {
    const { exitCode, stderr } = await up(line, aPublicSwarm(1));
    expect(exitCode).toBe(0);
    expect(stderr).toMatch(
      /unencrypted.*203.0.113.1 of m1.*--encrypt-networks.*10.0.0.1 on m1.*10.0.0.2 on w1/s,
    );
  },
);

test("there is no warning with encryption, on a private network, or for a single node", async () => {
  const encrypted = aPublicSwarm(1);
  encrypted.clusterLabels = { "swarmkit.ts.encrypt-networks": "true" };
  const runs = [
    await up("m1 w1", encrypted),
    await up("m1 w1 --setting data-path-addr=eth1", aPublicSwarm(1)),
    await up("m1 w1", new FakeSwarmHosts(1, 1)),
    await up("m1", aPublicSwarm(0)),
  ];
  for (const run of runs)
    expect(run).toMatchObject({ exitCode: 0, stderr: expect.not.stringContaining("unencrypted") });
});

test("an address pool for an existing swarm is refused, unless the swarm already has it", async () => {
  const swarm = new FakeSwarmHosts(1, 1);
  const line = "m1 w1 --default-addr-pool 172.20.0.0/16";
  const refused = await up(line, swarm);
  expect([refused.exitCode, swarm.restarts]).toEqual([1, []]);
  expect(refused.stderr).toContain("swarmctl cluster update --default-addr-pool");
  swarm.clusterLabels = { "swarmkit.ts.default-addr-pool": "172.20.0.0/16" };
  expect([(await up(line, swarm)).exitCode, swarm.restarts]).toEqual([0, []]);
});

function aFreshSwarm(): FakeSwarmHosts {
  const swarm = new FakeSwarmHosts(3, 0);
  const flags = "listen-remote-api\ndefault-addr-pool\ndefault-addr-pool-mask-length";
  for (const member of swarm.members)
    member.facts = {
      "up-flag": flags,
      certificate: "",
      identity: "no",
      unit: "ActiveState=inactive",
    };
  return swarm;
}

test("only the first manager gets the address pool, as a setting that is removed again", async () => {
  const swarm = aFreshSwarm();
  swarm.members[0].settings += "default-addr-pool = 10.9.0.0/16\n";
  const { exitCode, stderr } = await up("m1 m2 m3 --default-addr-pool 172.20.0.0/16", swarm);
  expect(exitCode, stderr).toBe(0);
  expect(swarm.members[0].settings).not.toContain("10.9.0.0/16");
  const files = swarm.members.map(({ settings }) => settings);
  expect(files.map((text) => text.includes("172.20.0.0/16"))).toEqual([true, false, false]);
  expect(withoutJoinLines(splitLines(files[0]))).toEqual(["listen-remote-api = 10.0.0.1:4242"]);
});

test("a pool that is smaller than a subnet is refused before any change", async () => {
  const swarm = aFreshSwarm();
  const { exitCode, stderr } = await up("m1 m2 m3 --default-addr-pool 172.20.0.0/25", swarm);
  expect([exitCode, swarm.restarts]).toEqual([1, []]);
  expect(stderr).toContain("no room for a /24 subnet");
});

test.each(["10.0.0.0", "10.0.0.0/30", "0.0.0.0/0", "fd00::/48", "010.0.0.0/8"])(
  "the pool %s is invalid",
  async (pool) => {
    expect(await up(`m1 --default-addr-pool ${pool}`, new FakeSwarmHosts(1, 0))).toMatchObject({
      exitCode: 2,
    });
  },
);

test("a pool is refused if the installed release does not know the setting", async () => {
  const swarm = aFreshSwarm();
  swarm.members[0].facts = { ...swarm.members[0].facts, "up-flag": "listen-remote-api" };
  const { exitCode, stderr } = await up("m1 m2 m3 --default-addr-pool 172.20.0.0/16", swarm);
  expect([exitCode, swarm.restarts]).toEqual([1, []]);
  expect(stderr).toContain("does not support default-addr-pool");
});

test("a pool that a host's Docker network fills is refused before any change", async () => {
  const swarm = aFreshSwarm();
  const address = `2: eth0 inet ${swarm.members[1].address}/24\n5: br-0123456789ab inet 172.20.0.1/16`;
  swarm.members[1].facts = { ...swarm.members[1].facts, address };
  const { exitCode, stderr } = await up("m1 m2 m3 --default-addr-pool 172.20.0.0/16", swarm);
  expect([exitCode, swarm.restarts]).toEqual([1, []]);
  expect(stderr).toContain("overlaps a host network (172.20.0.0/16 on m2)");
  expect((await up("m1 m2 m3 --default-addr-pool 172.20.0.0/15", swarm)).exitCode).toBe(0);
});
