import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";

/** As many as a swarm forwards. Further clients are disconnected at once. */
const connectionsMax = 500;
/** Larger than one read from the manager, so that writing such a batch does not count as backpressure. */
const bufferBytesMax = 256 * 1024;

export interface TcpListener {
  readonly port: number;
  /** Stops listening and resets all connections. */
  close(): void;
}

/** Accepts connections that can be half-closed. Rejects with the system's error if it cannot listen. */
export async function listenTcp(
  address: { readonly host: string; readonly port: number },
  serve: (socket: Socket) => void,
): Promise<TcpListener> {
  const sockets = new Set<Socket>();
  const options = {
    allowHalfOpen: true,
    noDelay: true,
    keepAlive: true,
    highWaterMark: bufferBytesMax,
  };
  const server = createServer({ ...options, keepAliveInitialDelay: 60_000 }, (socket) => {
    sockets.add(socket);
    // An error is always followed by a close event.
    socket.on("error", () => undefined).once("close", () => sockets.delete(socket));
    serve(socket);
  });
  server.maxConnections = connectionsMax;
  await once(server.listen(address), "listening");
  // A failed accept concerns only that client.
  server.on("error", () => undefined);
  const close = (): void => {
    server.close();
    for (const socket of sockets) resetSocket(socket);
  };
  return { port: (server.address() as AddressInfo).port, close };
}

/** A reset keeps the peer from mistaking an interrupted stream for a complete one. Node cannot reset after `end`. */
export function resetSocket(socket: Socket): void {
  if (socket.writableEnded || socket.destroyed) socket.destroy();
  else socket.resetAndDestroy();
}
