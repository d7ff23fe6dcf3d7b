// Mock registries and token servers on loopback.
import { createPublicKey } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createSecureServer, type ServerOptions } from "node:https";
import type { AddressInfo } from "node:net";
import { type Authority, createPrivateKey, issueLeaf } from "../../../tls/x509.ts";

export interface MockAnswer {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

export type MockAnswers = (request: IncomingMessage, path: string, body: string) => MockAnswer;

export interface MockServer {
  /** `127.0.0.1:PORT`, or with TLS `localhost:PORT`. */
  readonly host: string;
  readonly connectionCount: () => number;
  close(): void;
}

export async function startMockServer(
  answers: MockAnswers,
  tls?: ServerOptions,
): Promise<MockServer> {
  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk);
    const answer = answers(request, request.url ?? "", Buffer.concat(chunks).toString());
    // As in a real registry. Without a length, the client cannot reuse the connection.
    if (request.method === "HEAD")
      response.setHeader("content-length", Buffer.byteLength(answer.body ?? ""));
    response.writeHead(answer.status ?? 200, answer.headers).end(answer.body);
  };
  const server = tls === undefined ? createServer() : createSecureServer(tls);
  let connectionCount = 0;
  server.on("request", (request, response) => void respond(request, response));
  server.on("connection", () => {
    connectionCount += 1;
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  return {
    host: `${tls === undefined ? "127.0.0.1" : "localhost"}:${port}`,
    connectionCount: () => connectionCount,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

/** Issues a key and a server or client certificate for `localhost`. */
export function issueLocalhost(authority: Authority): {
  readonly cert: string;
  readonly key: string;
} {
  const key = createPrivateKey();
  const cert = issueLeaf({
    authority,
    publicKey: createPublicKey(key),
    subject: { nodeId: "localhost", role: "registry", organization: "tests" },
    nowMs: Date.now(),
    validityMs: 24 * 3_600_000,
  });
  return { cert, key: key.export({ type: "pkcs8", format: "pem" }).toString() };
}

/** A 401 response that sends the client to a token server. */
export function challengeFor(realm: string): MockAnswer {
  const challenge = `Bearer realm="${realm}/token",service="the service"`;
  return { status: 401, headers: { "www-authenticate": challenge } };
}
