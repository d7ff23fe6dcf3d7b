import { afterEach, expect, test } from "vitest";
import { silentLogger } from "../../base/log.ts";
import { RemoteListener } from "../../grpc/listen/remote-listener.ts";
import { createServer } from "../../grpc/server/create-server.ts";
import { addService } from "../../grpc/server/service.ts";
import { SwarmAuthority } from "../../tls/testing/swarm-authority.ts";
import { fetchRoot, joinSwarm } from "./join.ts";
import { JoinAddresses } from "./join-addresses.ts";

const hourMs = 3_600_000;
let stop = (): void => undefined;
afterEach(() => stop());

/** A manager of a swarm that was founded at that time, as far as a newcomer gets to see it. */
async function startManager(foundedAtMs: number): Promise<string> {
  const swarm = new SwarmAuthority(foundedAtMs);
  const identity = swarm.issue("swarm-manager");
  const server = createServer();
  const listener = new RemoteListener(server, identity, silentLogger);
  const context = { organization: "cluster1", nodeId: "node1", isBlacklisted: () => false };
  const gate = { context, peerOf: (address: string) => listener.peerOf(address) };
  const certificate = Buffer.from(swarm.authority.certificatePem);
  addService(
    server,
    "CA",
    { GetRootCACertificate: () => ({ certificate }) },
    { gate, log: silentLogger },
  );
  const port = await listener.listen("127.0.0.1", 0);
  listener.serve();
  stop = () => {
    listener.close();
    server.forceShutdown();
  };
  return `127.0.0.1:${port}`;
}

test.each([
  [
    "behind",
    8 * hourMs,
    /this host's clock reads 20..-..-.. ..:.. UTC, and the swarm's certificate is not valid until 20..-/,
  ],
  ["ahead", -400 * 24 * hourMs, /the swarm's certificate expired at 20..-..-.. ..:.. UTC: correct/],
])(
  "a node whose clock is %s of the swarm's gets an immediate clock skew error",
  async (_, offsetMs, said) => {
    const address = await startManager(Date.now() + offsetMs);
    const { digest } = await fetchRoot(address);
    const joining = joinSwarm({
      managers: new JoinAddresses([address, address]),
      token: `SWMTKN-1-${digest}-${"a".repeat(25)}`,
      mustBeManager: false,
    });
    await expect(joining).rejects.toMatchObject({
      code: "join-failed",
      message: expect.stringMatching(said),
    });
  },
);
