// Where the Docker API listens, and who gets in over TCP: whoever has a certificate of the clients' authority.
import { once } from "node:events";
import { type RequestOptions, request } from "node:https";
import { type AddressInfo, connect, createServer } from "node:net";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { succeed } from "../../core/lib/outcome.ts";
import { systemClock } from "../base/clock.ts";
import { silentLogger } from "../base/log.ts";
import type { NodeIdentity } from "../identity/node-identity.ts";
import { SwarmAuthority } from "../tls/testing/swarm-authority.ts";
import { DockerApi } from "./docker-api.ts";

const own = new SwarmAuthority();
const foreign = new SwarmAuthority();
const server = own.issue("swarm-manager");

let port: number;
let api: DockerApi;

async function freePort(): Promise<number> {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port: found } = probe.address() as AddressInfo;
  probe.close();
  await once(probe, "close");
  return found;
}

function create(at: number): DockerApi {
  const { certificatePem: cert, keyPem: key, rootPem: ca } = server;
  const address = { host: "127.0.0.1", port: at };
  return new DockerApi({
    addresses: [{ kind: "tcp", address, tls: { cert, key, ca }, isReadOnly: false }],
    node: {
      manager: () => undefined,
      status: () => ({ nodeId: "node1", managers: [], isManager: false }),
      leave: async () => succeed({ nodeId: "node1", isManager: false }),
    },
    clock: systemClock,
    log: silentLogger,
  });
}

beforeEach(async () => {
  port = await freePort();
  api = create(port);
  await api.open();
});
afterEach(() => api.close());

async function ping(identity?: NodeIdentity, more: RequestOptions = {}): Promise<number> {
  const certificate = identity && { cert: identity.certificatePem, key: identity.keyPem };
  const options = { host: "127.0.0.1", port, path: "/_ping", ca: server.rootPem, agent: false };
  const outgoing = request({ ...options, servername: "swarm-manager", ...certificate, ...more });
  outgoing.end();
  const [response] = await once(outgoing, "response");
  response.resume();
  return response.statusCode;
}

describe("over TCP", () => {
  test("a client with a certificate is accepted", async () => {
    expect(await ping(own.issue("swarm-worker"))).toBe(200);
  });

  test("a client with a missing, untrusted or expired certificate is rejected", async () => {
    await expect(ping()).rejects.toThrow();
    await expect(ping(foreign.issue("swarm-manager"))).rejects.toThrow();
    await expect(ping(own.issue("swarm-worker", { validityMs: -3_600_000 }))).rejects.toThrow();
    expect(await ping(own.issue("swarm-worker"))).toBe(200);
  });

  test("old TLS versions are rejected", async () => {
    const old = {
      minVersion: "TLSv1.1",
      maxVersion: "TLSv1.1",
      ciphers: "DEFAULT@SECLEVEL=0",
    } as const;
    await expect(ping(own.issue("swarm-worker"), old)).rejects.toThrow();
  });

  test("a plain HTTP client gets no response", async () => {
    const socket = connect(port, "127.0.0.1");
    const chunks: Buffer[] = [];
    socket.on("data", (chunk) => chunks.push(chunk)).on("error", () => undefined);
    socket.write("GET /_ping HTTP/1.1\r\nHost: localhost\r\n\r\n");
    await new Promise((resolve) => socket.once("close", resolve));
    expect(Buffer.concat(chunks).toString()).not.toContain("HTTP/1.1 200");
  });
});

test("a port that is in use is reported", async () => {
  const second = create(port);
  await expect(second.open()).rejects.toMatchObject({
    code: "address-in-use",
    message: `cannot listen on 127.0.0.1:${port}: the address is already in use; stop the program that is using it, or choose another --listen-docker-api`,
  });
  second.close();
});
