// Answers HTTP-01 challenges for the proxies. The answer depends only on the token and the account, so it needs no
// coordination with the leader. It listens inside the gateway's network, where the host's firewall does not apply.
import { createServer } from "node:http";
import { responderPort } from "@swarmkit/spec/gateway";
import { challengePath } from "../../../../core/gateway/proxy-config.ts";
import { trackConnections } from "../../../base/net/listen.ts";
import { namespacePath } from "../kernel-tools.ts";
import { listenInside } from "../namespace-sockets.ts";

/** Listens until the signal is aborted. */
export async function startResponder(
  namespace: string,
  address: string,
  thumbprint: () => string,
  signal: AbortSignal,
): Promise<void> {
  const listener = await listenInside(namespacePath(namespace), address, responderPort);
  const server = createServer((request, response) => {
    const token = challengePath.exec(request.url ?? "")?.[1];
    response.writeHead(token === undefined ? 404 : 200, {
      "content-type": "text/plain",
      connection: "close",
    });
    response.end(token === undefined ? "" : `${token}.${thumbprint()}`);
  });
  listener.maxConnections = 64;
  listener.on("connection", (socket) => {
    socket.setTimeout(5000, () => socket.destroy());
    server.emit("connection", socket);
  });
  const close = trackConnections(listener);
  if (signal.aborted) close();
  else signal.addEventListener("abort", close);
}
