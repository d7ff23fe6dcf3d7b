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
): Promise<Lift> {
  tableCount += 1;
  const table = `inet fault${tableCount}`;
  const commands = [
    `add table ${table}`,
    `add chain ${table} incoming { type filter hook prerouting priority -400; }`,
    `add chain ${table} outgoing { type filter hook postrouting priority 400; }`,
    ...incoming.map((match) => `add rule ${table} incoming iifname eth0 ${match} drop`),
    ...outgoing.map((match) => `add rule ${table} outgoing oifname eth0 ${match} drop`),
  ];
  await runScript(`nft '${commands.join("; ")}'`, enter(host));
  return () => runScript(`nft delete table ${table}`, enter(host));
}
