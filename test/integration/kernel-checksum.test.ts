// Tests which changes to a real kernel the periodic network check notices.
import { expect, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const source = new URL(
  "../../packages/swarmd/src/shell/worker/network/kernel-checksum.ts",
  import.meta.url,
);
const header = `
import { execFileSync } from "node:child_process";
import { KernelChecksum, readFirewallChecksum } from "${source}";
const run = (script) => execFileSync("sh", ["-ec", script]).toString();
const open = (firewall) => new KernelChecksum({ clock: { now: () => 0 }, namespaces: ["net"], hasTunnel: false, hasIpsec: false, firewall });`;
/** Prints the checksum after each of its arguments has run. */
const program = `${header}
for (const script of process.argv.slice(1)) {
  run(script);
  const checksum = open(readFirewallChecksum);
  console.log(await checksum.read() ?? "none");
  checksum.close();
}`;
/** Runs each argument while the checksum is cached, and prints those that the monitors miss. */
const monitoringProgram = `${header}
import { HostRules } from "${new URL("host-rules.ts", source)}";
const rules = new HostRules({});
run(process.argv[1]);
const checksum = open(() => rules.readFirewallChecksum());
for (const script of process.argv.slice(2)) {
  const before = await checksum.read();
  run(script);
  if (before === (await checksum.read())) console.log(script);
}`;

const inside = "nsenter --net=/run/netns/net";
// The interfaces stay down, because the kernel updates link states and IPv6 addresses with a delay.
const setUp = `mount -t tmpfs tmpfs /run; ip netns add net
ip link add sk-ing type veth peer name port netns net
ip address add 10.9.0.1/24 dev sk-ing valid_lft 900 preferred_lft 900
ip -n net link add br0 type bridge; ip -n net link set port master br0
nft 'add table ip swarmkit-mesh; add set ip swarmkit-mesh ports { type inet_service; }'
nft 'add table ip other; add set ip other banned { type ipv4_addr; }'`;
const ignored = [
  "ip address change 10.9.0.1/24 dev sk-ing valid_lft 500 preferred_lft 500",
  "nft 'add element ip other banned { 10.9.0.9 }'",
  "nft 'delete table ip swarmkit-mesh; add table ip swarmkit-mesh; add set ip swarmkit-mesh ports { type inet_service; }'",
];
const unannounced = `${inside} sysctl -w net.ipv4.conf.br0.accept_local=1`;
const noticed = [
  "nft 'add element ip swarmkit-mesh ports { 80 }'",
  "nft add chain ip other forward",
  "iptables -A FORWARD -j DROP",
  "ip rule add pref 5 lookup 52",
  "ip route add blackhole default table 29547",
  "sysctl -w net.ipv4.conf.sk-ing.route_localnet=1",
  "ip address flush dev sk-ing",
  "ip -n net link set br0 mtu 1300",
  "ip -n net link set br0 type bridge nf_call_iptables 1",
  "ip -n net neigh add 10.0.0.4 lladdr 02:42:0a:00:00:04 dev br0 nud permanent",
  "bridge -n net fdb add 02:42:0a:00:00:04 dev port master static",
  `${inside} nft add table ip any`,
  `${inside} nft flush ruleset`,
  "ip -n net neigh delete 10.0.0.4 dev br0",
  "bridge -n net fdb delete 02:42:0a:00:00:04 dev port master",
  "ip -n net route add blackhole default",
  `${inside} sysctl -w net.ipv4.conf.br0.rp_filter=1`,
  unannounced,
  "ip -n net link delete br0",
];

test.runIf(hasNetworkLabFor("the kernel checksum"))(
  "changes with the configuration, but not with leases or blocklists",
  async () => {
    const steps = [setUp, ...ignored, ...noticed, "ip netns delete net"];
    const node = [process.execPath, "--conditions=@swarmkit/source", "-e", program];
    const { stdout } = await runOrThrow("unshare", ["--net", "--mount", ...node, ...steps]);
    const checksums = stdout.trim().split("\n");
    expect(steps.filter((_, index) => checksums[index] === checksums[index - 1])).toEqual(ignored);
    expect(checksums.indexOf("none")).toBe(steps.length - 1);
  },
);

test.runIf(hasNetworkLabFor("the kernel checksum"))(
  "is read again only when the kernel announces a change",
  async () => {
    // The kernel announces the settings of a bridge only while it is up.
    const steps = [
      `${setUp}; ip -n net link set br0 addrgenmode none up`,
      ...noticed,
      "ip netns delete net",
    ];
    const node = [process.execPath, "--conditions=@swarmkit/source", "-e", monitoringProgram];
    const { stdout } = await runOrThrow("unshare", ["--net", "--mount", ...node, ...steps]);
    expect(stdout.trim()).toBe(unannounced);
  },
);
