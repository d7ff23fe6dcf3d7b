// Faults of a host's network and firewall.
import type { GoEngine } from "../go-engine.ts";
import { enter, type Lift, runScript } from "./fault.ts";
import { restartEngine } from "./process-faults.ts";

/** The ports of Docker's swarm mode, swarmd and Nomad. */
const controlPorts = "{ 2377, 4242, 4647, 4648 }";
let tableCount = 0;

export function disconnect(host: GoEngine): Promise<Lift> {
  return drop(host, [""], [""]);
}

/** A deaf host sends but receives nothing, and a mute one does the reverse. ARP passes unless the link itself is cut. */
export async function cutOneWay(
  host: GoEngine,
  fault: "deaf" | "mute",
  { cutsArp = false } = {},
): Promise<Lift> {
  const [incoming, outgoing] = fault === "deaf" ? [[""], []] : [[], [""]];
  const lifts = [await drop(host, incoming, outgoing)];
  if (cutsArp) lifts.push(await drop(host, incoming, outgoing, "arp"));
  return async () => void (await Promise.all(lifts.map((lift) => lift())));
}

export function cutBetween(host: GoEngine, other: Pick<GoEngine, "address">): Promise<Lift> {
  return drop(host, [`ip saddr ${other.address}`], [`ip daddr ${other.address}`]);
}

/** Drops this share of the packets that arrive at the host, and of those that it sends unless `isInbound`. */
export function losePackets(
  host: GoEngine,
  percent: number,
  { isInbound = false } = {},
): Promise<Lift> {
  const match = `numgen random mod 100 lt ${percent}`;
  return drop(host, [match], isInbound ? [] : [match]);
}

/** An MTU black hole between the host and these others. */
export function dropLargePackets(host: GoEngine, others: readonly GoEngine[]): Promise<Lift> {
  const addresses = `{ ${others.map(({ address }) => address).join(", ")} } meta length gt 1400`;
  return drop(host, [`ip saddr ${addresses}`], [`ip daddr ${addresses}`]);
}

/** The entries are assured, so the kernel cannot evict them. The limit is the machine's, but each host has its own count. */
export async function fillConntrack(host: GoEngine): Promise<Lift> {
  const mark = 0x7000_0000;
  const entry = `-I -p udp -s 198.18.0.%d -d 198.19.0.1 --sport %d --dport 9 -t 3600 -u SEEN_REPLY,ASSURED -m ${mark}`;
  const list = `awk -v max=$(cat /proc/sys/net/netfilter/nf_conntrack_max) 'BEGIN { for (i = 0; i < max; i++) printf "${entry}\\n", 1 + i / 60000, 1 + i % 60000 }'`;
  // The last entries do not fit.
  const isFull = `[ $(cat /proc/sys/net/netfilter/nf_conntrack_count) -gt $(($(cat /proc/sys/net/netfilter/nf_conntrack_max) * 99 / 100)) ]`;
  await runScript(`${list} | conntrack --load-file - 2> /dev/null || true; ${isFull}`, enter(host));
  return () => runScript(`conntrack -D -m ${mark} > /dev/null 2>&1`, enter(host));
}

export function cutDataPath(host: GoEngine): Promise<Lift> {
  // VXLAN and WireGuard. NAT changes one of WireGuard's two ports.
  const matches = ["udp dport { 4789, 51821 }", "udp sport 51821"];
  return drop(host, matches, matches);
}

/** Drops control traffic in both directions or, given `from`, only the packets that arrive from that host. */
export function cutControlPath(host: GoEngine, from?: GoEngine): Promise<Lift> {
  const source = from === undefined ? "" : `ip saddr ${from.address}`;
  const matches = ["sport", "dport"].map(
    (port) => `${source} meta l4proto { tcp, udp } th ${port} ${controlPorts}`,
  );
  return drop(host, matches, from === undefined ? matches : []);
}

/** The lift restarts the engine, which restores its rules only when it starts. */
export async function flushFirewall(host: GoEngine): Promise<Lift> {
  await runScript("nft flush ruleset", enter(host));
  return () => restartEngine(host);
}

/** Turns forwarding off and deletes the policy routing rules. The lift restores only forwarding. */
export async function resetRouting(host: GoEngine): Promise<Lift> {
  const added = "ip rule | cut -d: -f1 | grep -vxE '0|32766|32767'";
  await runScript(
    `sysctl net.ipv4.ip_forward=0; ${added} | xargs -rn1 ip rule delete priority`,
    enter(host),
  );
  return () => runScript("sysctl net.ipv4.ip_forward=1", enter(host));
}

/** Each fault has its own table, so that faults can overlap. */
async function drop(
  host: GoEngine,
  incoming: readonly string[],
  outgoing: readonly string[],
  family: "inet" | "arp" = "inet",
): Promise<Lift> {
  tableCount += 1;
  const table = `${family} fault${tableCount}`;
  const [first, last] = family === "arp" ? ["input", "output"] : ["prerouting", "postrouting"];
  const commands = [
    `add table ${table}`,
    `add chain ${table} incoming { type filter hook ${first} priority -400; }`,
    `add chain ${table} outgoing { type filter hook ${last} priority 400; }`,
    ...incoming.map((match) => `add rule ${table} incoming iifname eth0 ${match} drop`),
    ...outgoing.map((match) => `add rule ${table} outgoing oifname eth0 ${match} drop`),
  ];
  await runScript(`nft '${commands.join("; ")}'`, enter(host));
  return () => runScript(`nft delete table ${table}`, enter(host));
}
