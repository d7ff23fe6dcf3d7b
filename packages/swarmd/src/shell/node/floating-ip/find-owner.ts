import { createSocket } from "node:dgram";
import { networkInterfaces } from "node:os";
import type { Link } from "../../../core/floating-ip/election.ts";
import { systemClock } from "../../base/clock.ts";
import { sendDatagram } from "../../base/net/send-datagram.ts";
import { pause } from "../../base/pause.ts";
import { changeLinks, readKernel } from "../../worker/network/kernel-tools.ts";

/** The waits for an ARP reply. The last one outlasts the kernel's second request. */
const probeWaitsMs = [50, 1150];
const discardPort = 9;

/**
 * Returns the MAC address of another device that answers for an address. Node.js has no raw sockets, so the kernel has
 * to ask. `use` makes it ask even for an address of this host, but needs iproute2 5.16. A datagram covers older versions.
 */
export async function findOwner(
  address: string,
  { device }: Link,
  signal: AbortSignal,
): Promise<string | undefined> {
  const entry = `${address} dev ${device}`;
  await changeLinks([`neighbor flush to ${entry}`]);
  await changeLinks([`neighbor replace ${entry} use`], { isForced: true });
  const socket = createSocket("udp4").on("error", () => undefined);
  try {
    sendDatagram(socket, new Uint8Array(1), discardPort, address);
    for (const waitMs of probeWaitsMs) {
      await pause(systemClock, waitMs, signal);
      const words = ["neighbor", "show", "to", address, "dev", device];
      const [found] = await readKernel<{ readonly lladdr?: string }>("ip", words);
      // A switch that answers from its cache can name this host.
      const own = networkInterfaces()[device]?.[0]?.mac;
      if (found?.lladdr !== undefined && found.lladdr !== own) return found.lladdr;
    }
    return undefined;
  } finally {
    socket.close();
  }
}
