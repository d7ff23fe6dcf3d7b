// One WebSocket. It gets nothing until its first message has presented the key.
import { hash, timingSafeEqual } from "node:crypto";
import { replaceDeceptive } from "@swarmkit/spec/text";
import type { WebSocket } from "ws";
import type { ViewSession } from "../../../view-model/session.ts";
import {
  closeCodes,
  type ServerInfo,
  type ServerMessage,
  tooManyTabs,
} from "../protocol/messages.ts";
import { PageCalls } from "./page-calls.ts";
import { parseMessage } from "./parse-message.ts";

const helloTimeoutMs = 10_000;
/** Long enough for a ping that is queued behind a large snapshot. */
const pingIntervalMs = 120_000;
/** Reached only by a client that keeps asking without reading. A snapshot of 100,000 tasks is about half of it. */
const bufferedBytesMax = 64 * 1024 * 1024;

/** `admit` is called once the key is verified, and returns whether there is room for another tab. */
export function serveSocket(
  socket: WebSocket,
  session: ViewSession,
  info: ServerInfo,
  key: string,
  admit: () => boolean = () => true,
): void {
  let calls: PageCalls | undefined;
  const helloTimer = setTimeout(() => socket.terminate(), helloTimeoutMs);
  const send = (message: ServerMessage): void => {
    if (socket.bufferedAmount > bufferedBytesMax) socket.terminate();
    else socket.send(replaceDeceptive(JSON.stringify(message)));
  };
  socket.on("message", (data, isBinary) => {
    // ws still delivers messages during the closing handshake.
    if (socket.readyState !== socket.OPEN) return;
    const message = isBinary ? undefined : parseMessage(data.toString());
    if (calls !== undefined) {
      if (message === undefined || !calls.receive(message)) {
        socket.close(closeCodes.invalidMessage, "invalid message");
      }
    } else if (message?.type === "hello" && isSameKey(message.key, key)) {
      if (!admit()) return socket.close(closeCodes.tryAgain, tooManyTabs);
      clearTimeout(helloTimer);
      closeWhenDead(socket);
      calls = new PageCalls(session, info.isReadOnly, send);
      send({ type: "welcome", info });
    } else {
      socket.close(closeCodes.wrongKey, "wrong key");
    }
  });
  // After an invalid or oversized frame, ws closes the connection with the matching code.
  socket.on("error", () => calls?.close());
  socket.on("close", () => {
    clearTimeout(helloTimer);
    calls?.close();
  });
}

/** A dead connection would otherwise keep its consoles open, and count as a tab. */
function closeWhenDead(socket: WebSocket): void {
  let hasAnswered = true;
  const timer = setInterval(() => {
    if (hasAnswered) socket.ping();
    else socket.terminate();
    hasAnswered = false;
  }, pingIntervalMs);
  socket.on("pong", () => {
    hasAnswered = true;
  });
  socket.on("close", () => clearInterval(timer));
}

/** Compares digests, because `timingSafeEqual` requires equal lengths. */
function isSameKey(given: string, key: string): boolean {
  return timingSafeEqual(hash("sha256", given, "buffer"), hash("sha256", key, "buffer"));
}
