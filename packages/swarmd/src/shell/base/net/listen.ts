import { once } from "node:events";
import type { ListenOptions, Server, Socket } from "node:net";
import { SwarmdError } from "../errors.ts";
import { formatHostPort, type HostPort } from "./address.ts";

/** Starts listening, or rejects with the system's error. A socket file exists as soon as this function returns. */
export async function listen(server: Server, options: ListenOptions): Promise<void> {
  await once(server.listen(options), "listening");
  // A failed accept affects one client, but an error event without a listener would terminate the process.
  server.on("error", () => undefined);
}

/** Returns a function that closes the server and its connections, which `Server.close` leaves open. */
export function trackConnections(server: Server): () => void {
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => {
    sockets.add(socket.once("close", () => sockets.delete(socket)));
  });
  return () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
}

/** Listens on the TCP address from `flag`. An empty host means all addresses. Rejects with a coded error. */
export async function listenOnPort(
  server: Server,
  address: HostPort & Pick<ListenOptions, "backlog">,
  flag: string,
): Promise<void> {
  try {
    await listen(server, { ...address, host: address.host || undefined });
  } catch (error) {
    throw toListenError(error, address, flag);
  }
}

export function toListenError(error: unknown, address: HostPort, flag: string): SwarmdError {
  const { code, message } = error as NodeJS.ErrnoException;
  const isTaken = code === "EADDRINUSE";
  const reason = isTaken
    ? "the address is already in use; stop the program that is using it, or"
    : `${message};`;
  const text = `cannot listen on ${formatHostPort(address)}: ${reason} choose another ${flag}`;
  return new SwarmdError(isTaken ? "address-in-use" : "listen-failed", text, { cause: error });
}
