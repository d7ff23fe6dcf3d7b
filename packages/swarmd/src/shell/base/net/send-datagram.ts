import type { Socket } from "node:dgram";

/**
 * Sends a datagram on a best-effort basis. Returns false where Node.js would throw: if the socket has been closed, or
 * if the port is 0, which is a valid source port of a received datagram.
 */
export function sendDatagram(
  socket: Socket,
  message: Uint8Array,
  port: number,
  address: string,
): boolean {
  try {
    socket.send(message, port, address, ignore);
    return true;
  } catch {
    return false;
  }
}

function ignore(): void {}
