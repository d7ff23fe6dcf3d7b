// The nftables rules that reset load-balanced TCP connections to unrouted tasks, in the network's namespace. Without
// them, a keep-alive client would send requests to an unhealthy task for as long as its connection lasts.
import { isIpv6 } from "@swarmkit/spec/addresses";
import type { NetworkPlan } from "./network-plan.ts";

type UnroutedNetwork = Pick<NetworkPlan, "unroutedAddresses" | "version6Address">;

/** Lets a client that has just connected send its request. */
const graceMs = 1000;
/** The longest IP and TCP headers. */
const headerBytesMax = 120;
/** The conntrack mark of a connection that is reset on the task's side. The routing mesh uses mark 1. */
const resetMark = 2;
const tcpFlags = { rst: 0x04, psh: 0x08, ack: 0x10 } as const;

/** Returns the changes from `before` to `after`. The tables exist only while a task is unrouted. */
export function unroutedScript(
  before: UnroutedNetwork | undefined,
  after: UnroutedNetwork,
): string {
  if (before?.unroutedAddresses.join() === after.unroutedAddresses.join()) return "";
  const families = after.version6Address === undefined ? ["ip"] : ["ip", "ip6"];
  const lines = families.flatMap((family) => {
    const table = `${family} swarmkit-unrouted`;
    const wanted = after.unroutedAddresses.filter((it) => isIpv6(it) === (family === "ip6"));
    const removal = [`table ${table}`, `delete table ${table}`];
    if (wanted.length === 0) return removal;
    // A repair or a restart of swarmd must not begin another grace period.
    const known = new Set(before?.unroutedAddresses ?? wanted);
    return [
      ...(before?.unroutedAddresses.length ? [] : [...removal, toTable(table, family)]),
      `flush set ${table} tasks`,
      `add element ${table} tasks { ${wanted.join(", ")} }`,
      ...wanted
        .filter((it) => !known.has(it))
        .map((it) => `add element ${table} spared { ${it} timeout ${graceMs}ms }`),
    ];
  });
  return `${lines.join("\n")}\n`;
}

/**
 * Only data from the client causes a reset, so a response in progress can finish. The first such packet becomes a reset
 * for the task, which would otherwise keep a half-open connection and any locks that it holds. The client's
 * retransmission is then rejected.
 */
function toTable(table: string, family: string): string {
  const type = family === "ip" ? "ipv4_addr" : "ipv6_addr";
  return `table ${table} {
  set tasks {
    type ${type}
  }
  set spared {
    type ${type}; flags timeout;
  }
  chain resetting {
    tcp flags & psh == 0 meta length <= ${headerBytesMax} accept
    ct mark set ${resetMark}
    ${turnIntoReset(tcpFlags.ack)}
    ${turnIntoReset(tcpFlags.ack | tcpFlags.psh)}
    drop
  }
  chain forwarding {
    type filter hook forward priority filter; policy accept;
    ${family} daddr @tasks ${family} daddr != @spared ct status dnat ct direction original meta l4proto tcp goto resetting
  }
  chain refusing {
    type filter hook prerouting priority mangle; policy accept;
    ct mark ${resetMark} ct direction original meta l4proto tcp reject with tcp reset
  }
}`;
}

/**
 * `tcp flags set` has no effect on some kernels, so this writes the raw byte. A raw write does not update the checksum,
 * and the unused urgent pointer makes up the difference.
 */
function turnIntoReset(flags: number): string {
  const [flagsField, urgentPointer] = ["@th,104,8", "@th,144,16"];
  return `${flagsField} ${flags} ${flagsField} set ${tcpFlags.rst} ${urgentPointer} set ${flags - tcpFlags.rst} accept`;
}
