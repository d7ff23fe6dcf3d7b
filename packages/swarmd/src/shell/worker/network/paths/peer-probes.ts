// The packets with which a node tests its paths to other nodes.
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import type { Millis } from "../../../../core/lib/time.ts";
import type { Path } from "../../../../core/network/paths.ts";
import type { Clock } from "../../../base/clock.ts";
import { waitAtMost } from "../../../base/pause.ts";
import type { KernelNetworks } from "../kernel-networks.ts";
import type { NameServers } from "../name-servers.ts";

/** The managers' default port, which a firewall between nodes is the least likely to drop. A refusal is an answer too. */
const hostPort = 4242;
const hostTimeoutMs: Millis = 2000;

export interface PeerProbes {
  /** False until this node has set up the path's network. */
  canProbe(path: Path): boolean;
  /** Sends a probe that the peer's kernel returns. */
  sendEcho(path: Path): void;
  /** Whether small packets reach the peer, but those of the network's MTU do not. */
  dropsLargePackets(path: Path): Promise<boolean>;
  /** Bypasses the overlay network, and tells whether any host answers. */
  askHosts(hostAddresses: readonly string[]): Promise<boolean>;
  /** Returns the entries and the limit of the host's conntrack table. NaN if the kernel has none. */
  readConntrack(): { readonly count: number; readonly limit: number };
}

export function createPeerProbes(
  names: Pick<NameServers, "paths" | "socketOf">,
  kernel: Pick<KernelNetworks, "find" | "sendEcho">,
  clock: Clock,
  signal: AbortSignal,
): PeerProbes {
  return {
    canProbe: ({ networkId }) => Boolean(kernel.find(networkId) && names.socketOf(networkId)),
    sendEcho: (path) => kernel.sendEcho(path),
    async dropsLargePackets({ address, networkId }) {
      const socket = names.socketOf(networkId);
      if (socket === undefined || !(await names.paths.ask(socket, address))) return false;
      return !(await names.paths.ask(socket, address, kernel.find(networkId)?.plan?.mtu));
    },
    readConntrack: () => ({ count: readConntrack("count"), limit: readConntrack("max") }),
    async askHosts(hostAddresses) {
      const { promise, resolve } = Promise.withResolvers<boolean>();
      const sockets = hostAddresses.map((host) =>
        connect({ host, port: hostPort }, () => resolve(true)).on(
          "error",
          ({ code }: NodeJS.ErrnoException) => {
            if (code === "ECONNREFUSED") resolve(true);
          },
        ),
      );
      await waitAtMost(clock, hostTimeoutMs, promise, signal);
      resolve(false);
      for (const socket of sockets) socket.destroy();
      return await promise;
    },
  };
}

function readConntrack(name: string): number {
  try {
    return Number(readFileSync(`/proc/sys/net/netfilter/nf_conntrack_${name}`, "utf8"));
  } catch {
    return Number.NaN;
  }
}
