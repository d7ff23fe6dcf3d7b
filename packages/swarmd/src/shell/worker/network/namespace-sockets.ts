// Opens sockets in other network namespaces, each of which is given by its path.
import { createSocket, type Socket as UdpSocket } from "node:dgram";
import { BoundSocket, createServer, isIPv6, type Server, Socket } from "node:net";
import { openInNamespace } from "../../base/native/bindings.ts";
import { listen } from "../../base/net/listen.ts";

/** Linux grants no more than twice `net.core.rmem_max`. */
const receiveBufferBytes = 1024 * 1024;

export async function listenInside(path: string, host: string, port: number): Promise<Server> {
  const server = createServer();
  await listen(server, { handle: openInNamespace(path, () => new BoundSocket({ host, port })) });
  return server;
}

export function bindInside(path: string, address: string, port: number): UdpSocket {
  const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
  try {
    openInNamespace(path, () => socket.bindSync({ address, port }));
    socket.setRecvBufferSize(receiveBufferBytes);
    return socket;
  } catch (error) {
    socket.close();
    throw error;
  }
}

export interface Destination {
  /** An IP address. */
  readonly host: string;
  readonly port: number;
  readonly localAddress?: string;
  /** Destroys the socket. */
  readonly signal?: AbortSignal;
}

/** Starts a TCP connection. Throws if the namespace cannot be entered; the socket reports any other error. */
export function connectInside(path: string, destination: Destination): Socket {
  const { host, port, localAddress = isIPv6(host) ? "::" : "0.0.0.0", signal } = destination;
  return openInNamespace(path, () => {
    try {
      const handle = new BoundSocket({ host: localAddress });
      return new Socket({ handle, signal }).connect(port, host);
    } catch (error) {
      return new Socket().destroy(error as Error);
    }
  });
}
