// Three ways to ask whether other nodes are there, each of which needs less of the peer than the one before.
import { connect } from "node:net";
import type { Millis } from "../../../core/lib/time.ts";
import { namespaceOf } from "../../../core/network/network-plan.ts";
import { probeIntervalMs } from "../../../core/network/silent-nodes.ts";
import type { Clock } from "../../base/clock.ts";
import { pause, waitAtMost } from "../../base/pause.ts";
import { ProbeProcess } from "./gateway/probe-process.ts";
import type { NameServers } from "./name-servers.ts";

/** The managers' default port, which a firewall between nodes is the least likely to drop. A refusal is an answer too. */
const hostPort = 4242;
const hostTimeoutMs: Millis = 2000;
const kernelRounds = 3;

/** Each rejects if the probe cannot be sent. */
export interface PeerProbes {
  askSwarmd(networkId: string, address: string): Promise<boolean>;
  /** Uses the overlay network. Starts a process, and returns the addresses that do not answer. */
  askKernels(networkId: string, addresses: readonly string[]): Promise<readonly string[]>;
  /** Bypasses the overlay network, and tells whether any host answers. */
  askHosts(hostAddresses: readonly string[]): Promise<boolean>;
}

export function createPeerProbes(
  names: Pick<NameServers, "paths" | "socketOf">,
  clock: Clock,
  signal: AbortSignal,
): PeerProbes {
  return {
    async askSwarmd(networkId, address) {
      const socket = names.socketOf(networkId);
      if (socket === undefined) throw new Error("the network is not set up yet");
      return await names.paths.askOnce(socket, address);
    },
    async askKernels(networkId, addresses) {
      const child = new ProbeProcess(namespaceOf(networkId), signal);
      try {
        let silent = addresses;
        for (let round = 0; round < kernelRounds && silent.length > 0; round += 1) {
          if (round > 0) await pause(clock, probeIntervalMs, signal);
          const answered = await child.probe(silent);
          silent = silent.filter((address) => !answered.has(address));
        }
        return silent;
      } finally {
        child.close();
      }
    },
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
