// Answers HTTP-01 challenges for the proxies. The answer depends only on the token and the account, so it needs no
// coordination with the leader. It listens inside the gateway's network, where the host's firewall does not apply.
import { spawn } from "node:child_process";
import { createServer } from "node:http";
import type { Server } from "node:net";
import { responderPort } from "@swarmkit/spec/gateway";
import { challengePath } from "../../../../core/gateway/proxy-config.ts";
import { surviveFailedAccepts, trackConnections } from "../../../base/listen.ts";
import { KernelError, nodeWithin } from "../kernel-tools.ts";

/** Node cannot enter a namespace, so a child binds the socket, passes it back and exits. */
const program = `
const server = require("node:net").createServer();
server.listen(${responderPort}, process.argv[1], () => process.send("listening", server, () => process.exit(0)));
`;

/** Listens until the signal is aborted. */
export async function startResponder(
  namespace: string,
  address: string,
  thumbprint: () => string,
  signal: AbortSignal,
): Promise<void> {
  const listener = await listenInside(namespace, address);
  const server = createServer((request, response) => {
    const token = challengePath.exec(request.url ?? "")?.[1];
    response.writeHead(token === undefined ? 404 : 200, {
      "content-type": "text/plain",
      connection: "close",
    });
    response.end(token === undefined ? "" : `${token}.${thumbprint()}`);
  });
  surviveFailedAccepts(listener);
  listener.maxConnections = 64;
  listener.on("connection", (socket) => {
    socket.setTimeout(5000, () => socket.destroy());
    server.emit("connection", socket);
  });
  const close = trackConnections(listener);
  if (signal.aborted) close();
  else signal.addEventListener("abort", close);
}

function listenInside(namespace: string, address: string): Promise<Server> {
  const child = spawn(...nodeWithin(namespace, "-e", program, address), {
    stdio: ["ignore", "ignore", "ignore", "ipc"],
    timeout: 20_000,
  });
  return new Promise((resolve, reject) => {
    child.once("message", (_, handle) => resolve(handle as Server));
    child.once("error", reject);
    child.once("close", (status) => {
      if (status !== 0)
        reject(new KernelError(`cannot listen on ${address} in namespace ${namespace}`));
    });
  });
}
