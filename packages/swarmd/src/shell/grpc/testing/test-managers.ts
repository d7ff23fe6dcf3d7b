// Test managers that consist only of their gRPC servers, with real certificates, listening on loopback.
import { createPublicKey } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, createServer, type Server as NetServer } from "node:net";
import { Server } from "@grpc/grpc-js";
import type { Clock } from "../../base/clock.ts";
import { systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import {
  type Authority,
  createPrivateKey,
  createRootAuthority,
  issueLeaf,
} from "../../tls/x509.ts";
import type { Trust } from "../client/connection.ts";
import { LeaderConnections, type RemoteLeader } from "../forward/leader-route.ts";
import { RemoteListener } from "../listen/remote-listener.ts";
import type { Gate } from "../server/call-context.ts";
import { createInjector } from "../server/injector.ts";
import { promptStatus } from "../server/prompt-status.ts";

export const testOrganization = "cluster1";
/** A node that has a valid certificate but is listed as removed. */
export const removedNodeId = "removed1";

const root = createRootAuthority(Date.now());
const hourMs = 3_600_000;

export interface LeafChoice {
  readonly nodeId?: string;
  readonly role?: string;
  readonly organization?: string;
  readonly authority?: Authority;
  readonly validityMs?: number;
}

/** Issues a node certificate, by default for a worker in the test swarm. */
export function aLeaf(choice: LeafChoice = {}): ServerIdentity {
  const { authority = root, validityMs = hourMs } = choice;
  const key = createPrivateKey();
  const certificatePem = issueLeaf({
    authority,
    publicKey: createPublicKey(key),
    subject: {
      nodeId: "node1",
      role: "swarm-worker",
      organization: testOrganization,
      ...choice,
    },
    nowMs: Date.now(),
    validityMs,
  });
  const keyPem = key.export({ type: "pkcs8", format: "pem" }).toString();
  return { certificatePem, keyPem, rootPem: root.certificatePem };
}

/** Returns the TLS settings for a client with this certificate, or with none. */
export function asCaller(identity?: ServerIdentity): Trust {
  const { certificatePem: rootPem } = root;
  return { kind: "swarm", serverName: "swarm-manager", rootPem, identity };
}

/** Adds services to one of a manager's servers. */
export type AddServices = (
  server: Server,
  options: { readonly gate: Gate; readonly leader: LeaderConnections },
) => void;

export interface TestManager {
  readonly member: RemoteLeader;
  readonly route: LeaderConnections;
  /** The address that stands in for the control socket, over unencrypted HTTP/2. */
  readonly localAddress: string;
  /** Closes all connections and listeners, like a killed process. */
  kill(): void;
}

/** Starts a manager with the services from `add` on both its servers. It initially has no leader. */
export async function startManager(options: {
  readonly nodeId: string;
  readonly add: AddServices;
  readonly clock?: Clock;
}): Promise<TestManager> {
  const { nodeId, add, clock = systemClock } = options;
  const identity = aLeaf({ nodeId, role: "swarm-manager" });
  const route = new LeaderConnections({ clock, trust: () => asCaller(identity) });
  const servers = [createGrpcServer(), createGrpcServer()] as const;
  const [remote, local] = servers;
  const listener = new RemoteListener(remote, identity, silentLogger);
  const context = {
    organization: testOrganization,
    nodeId,
    isBlacklisted: (id: string) => id === removedNodeId,
  };
  add(remote, { leader: route, gate: { context, peerOf: (from) => listener.peerOf(from) } });
  const peer = { kind: "local", address: "here" } as const;
  add(local, { leader: route, gate: { context, peerOf: () => peer } });
  const port = await listener.listen("127.0.0.1", 0);
  listener.serve();
  const socket = await listenPlain(local);
  return {
    member: { nodeId, addr: `127.0.0.1:${port}` },
    route,
    localAddress: `127.0.0.1:${(socket.address() as AddressInfo).port}`,
    kill: () => {
      route.close();
      listener.close();
      socket.close();
      for (const server of servers) server.forceShutdown();
    },
  };
}

function createGrpcServer(): Server {
  return new Server({
    interceptors: [promptStatus],
    "grpc.enable_channelz": 0,
    "grpc.max_concurrent_streams": 1000,
  });
}

async function listenPlain(server: Server): Promise<NetServer> {
  const inject = createInjector(server, silentLogger);
  const listening = createServer((socket) => inject(socket)).listen(0, "127.0.0.1");
  await once(listening, "listening");
  return listening;
}
