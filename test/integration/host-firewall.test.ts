// Tests the routing mesh alongside an administrator's firewall and routing rules. The hosts start on the previous
// release.
import { setTimeout } from "node:timers/promises";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildRelease, hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";

/** A release with the earlier layout of the firewall rules. */
const oldCommit = "a776f054e375";
const isPossible =
  hasGoEngine("host-firewall.test.ts") &&
  hasNetworkLabFor("host firewalls") &&
  (await hasReleaseFor("host firewalls", oldCommit));
const names = ["one", "two"] as const;
const image = "swarmkit-test:latest";
/** The machine outside is the third of the lab. */
const client = "192.0.2.3";
const requestIntervalMs = 50;
const inOrder = /^-A FORWARD -j DOCKER-USER\n-A FORWARD -j SWARMKIT-FORWARD$/m;

let hosts: ContainerHosts;
const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);
const shell = (name: string, script: string) => hosts.runOn(name, "sh", "-ec", script);
const outside = (script: string) => hosts.runOutside("sh", "-ec", script);
/** Prints the source IP that the task sees. */
const curl = (address: string, flags = ""): string =>
  `curl -sS --max-time 2 ${flags} http://${address}:8080/cgi-bin/caller`;
const call = (name: string) => outside(curl(hosts.engine(name).address));
const untilSeen = (name: string) =>
  hosts.until("the client's address", () => call(name), new RegExp(`^${client}$`));
const untilInOrder = (name: string) =>
  hosts.until("the jumps", () => shell(name, "iptables -S FORWARD"), inOrder);

/** A point-to-point tunnel whose peer is routed by a separate table. */
const vpn = (own: string, other: string, peer: string): string =>
  `ip link add ts0 type vxlan id 52 dstport 4152 remote ${peer}
  ip addr add ${own}/32 dev ts0; ip link set ts0 up
  ip route add ${other} dev ts0 table 52; ip rule add pref 5270 lookup 52`;

beforeAll(async () => {
  if (!isPossible) return undefined;
  hosts = await ContainerHosts.start("f", names, {
    swarmd: (await buildRelease(oldCommit)).swarmd,
  });
  const flags = ["--constraint", "node.hostname==two", "--publish", "8080:80"];
  const quickly = ["--no-resolve-image", "--update-monitor", "1s"];
  await ctl("service", "create", "--name", "web", ...quickly, ...flags, image);
  for (const name of names) await untilSeen(name);
  return () => hosts.destroy();
});

describe.runIf(isPossible)("the routing mesh", () => {
  test("replaces an old release's rules without a failed request", async () => {
    expect(await shell("two", "iptables -S DOCKER-USER; ip rule")).toMatch(
      /sk-ing -j ACCEPT.*iif sk-ing lookup main/s,
    );
    let isUpgraded = false;
    const seen = new Set<string>();
    const calling = (async () => {
      while (!isUpgraded) {
        for (const name of names) seen.add(await call(name).catch(String));
        await setTimeout(requestIntervalMs);
      }
    })();
    try {
      for (const node of hosts.local.nodes) {
        await node.upgrade();
        await untilInOrder(node.name);
        const rules = () => shell(node.name, "iptables -S DOCKER-USER; ip rule");
        await hosts.until("no old rule", rules, /^(?!.*sk-ing (-j|lookup))/s);
      }
    } finally {
      isUpgraded = true;
      await calling;
    }
    // A swarmd that starts masquerades clients until it has probed its tasks.
    expect([...seen].filter((answer) => !/^10\.0\.0\.\d+$/.test(answer))).toEqual([client]);
    for (const name of names) await untilSeen(name);
  });

  test("obeys DOCKER-USER after a firewall reload", async () => {
    const rule = "DOCKER-USER -i eth0 -p tcp -m conntrack --ctorigdstport 8080 -j REJECT";
    const reload = `*filter\n:FORWARD DROP\n:DOCKER-USER -\n-A ${rule}\nCOMMIT`;
    await shell("one", `echo '${reload}' | iptables-restore`);
    await untilInOrder("one");
    await expect(call("one")).rejects.toThrow(/connect/);
    await shell("one", `iptables -D ${rule}`);
    await untilSeen("one");
  });

  test("moves its firewall rules ahead of those that a restarted engine inserts", async () => {
    // Docker 28 drops what goes to unpublished container ports.
    await shell(
      "two",
      `iptables -I FORWARD ! -i docker_gwbridge -o docker_gwbridge -m conntrack --ctstate NEW -j DROP
      iptables -D FORWARD -j DOCKER-USER; iptables -I FORWARD -j DOCKER-USER`,
    );
    await untilInOrder("two");
    await untilSeen("two");
  });

  test("responds through a VPN that has its own routing table, like Tailscale", async () => {
    await outside(vpn("100.64.0.2", "100.64.0.1", hosts.engine("one").address));
    await shell("one", vpn("100.64.0.1", "100.64.0.2", client));
    await shell("one", `ip route add default via ${client}`);
    await outside("iptables -A INPUT -i eth0 -s 100.64.0.1 -j DROP");
    expect(await outside(curl("100.64.0.1"))).toBe("100.64.0.2");
  });

  test("moves its routing rules ahead of those that wg-quick adds without a priority", async () => {
    const rules = ["not fwmark 51820 table 51820", "table main suppress_prefixlength 0"];
    const change = (verb: string) => rules.map((rule) => `ip rule ${verb} ${rule}`).join(";");
    await shell("two", change("add"));
    const shown = () => shell("two", "ip rule");
    await hosts.until("the rules to move", shown, /29547.*suppress_prefixlength(?!.*29547)/s);
    for (const name of names) await untilSeen(name);
    await shell("two", change("del"));
    await hosts.until("the rules to return", shown, /^0:[^\n]*\n998:/);
  });

  test("reports that Docker's nftables backend hides source IPs, with a remedy that works", async () => {
    // The rules of Docker 29 for a bridge.
    const chain = "ip docker-bridges forward";
    await shell(
      "two",
      `nft 'add table ip docker-bridges; add chain ${chain} { type filter hook forward priority 0; }
      add rule ${chain} ct state established,related accept
      add rule ${chain} oifname docker_gwbridge drop'`,
    );
    onTestFinished(async () => void (await shell("two", "nft delete table ip docker-bridges")));
    // Each new task makes its node probe all of them.
    for (const count of [2, 3]) await ctl("service", "scale", `web=${count}`);
    const doctor = ["network", "doctor"];
    const advice = /nftables.*"bridge-accept-fwmark":\s"(\w+)\/(\w+)"/s;
    const [, mark, mask] = advice.exec(await hosts.local.untilOutput(doctor, advice)) ?? [];
    expect(await call("two")).toMatch(/^10\.0\.0\.\d+$/);
    await shell("two", `nft insert rule ${chain} meta mark and ${mask} == ${mark} accept`);
    await ctl("service", "scale", "web=4");
    // Host one still lacks the engine's rules, which the firewall reload has deleted.
    await hosts.local.untilOutput(doctor, /^Overlay networks are available(?!.*nftables)/s);
    await untilSeen("two");
  });
});

describe.runIf(isPossible)("swarmd", () => {
  test("restores its rules while another program bans addresses", async () => {
    await shell("one", "nft 'add table ip bans; add set ip bans banned { type ipv4_addr; }'");
    await shell(
      "one",
      "for n in $(seq 50); do nft add element ip bans banned { 10.99.0.$n }; done",
    );
    await shell("one", "iptables -F FORWARD");
    await untilInOrder("one");
  });
});
