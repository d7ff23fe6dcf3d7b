import { once } from "node:events";
import { createServer as createHttp2Server } from "node:http2";
import type { AddressInfo } from "node:net";
import { createServer as createTlsServer, type TLSSocket } from "node:tls";
import { expect, test } from "vitest";
import { systemClock } from "../../base/clock.ts";
import { endPeerSession, openPeerSession } from "./peer-session.ts";
import { issueIdentity } from "./testing/peer-server.ts";

test("a manager that negotiates no ALPN protocol, like Go's after a renewal, is still reached", async () => {
  const { certificatePem: cert, keyPem: key } = issueIdentity("node2");
  const http = createHttp2Server((_request, response) => response.end());
  const server = createTlsServer({ cert, key }, (socket: TLSSocket) => {
    // Or Node's server would insist on an agreement.
    socket.alpnProtocol = "h2";
    http.emit("connection", socket);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const session = await openPeerSession({
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    identity: issueIdentity("node1"),
    clock: systemClock,
    timeoutMs: 5000,
    signal: new AbortController().signal,
  });
  const [headers] = await once(session.request({ ":path": "/" }), "response");
  expect(headers[":status"]).toBe(200);
  endPeerSession(session);
  server.close();
});
