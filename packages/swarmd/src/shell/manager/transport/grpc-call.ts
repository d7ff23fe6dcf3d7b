// gRPC calls on the transport's own connections, whose loss is detected immediately and whose reconnection peer-link.ts
// controls. A message on a busy stream costs each side about 6 µs of CPU, and a separate call 300 µs.
import type { ClientHttp2Session } from "node:http2";
import { status } from "@grpc/grpc-js";
import type { Millis } from "../../../core/lib/time.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import { type CallListener, type CallOwner, RawCall } from "../../grpc/client/raw-call.ts";

/** Maximum response size, in bytes. Responses to Raft calls contain at most an address. */
const answerBytesMax = 64 * 1024;

/** The result of a call. An interrupted call is reported as UNAVAILABLE. */
export interface CallStatus {
  readonly code: status;
  readonly details: string;
}

/** Starts a call, or returns undefined if the connection is closed. */
export function startCall(
  session: ClientHttp2Session,
  path: string,
  listener: CallListener,
): RawCall | undefined {
  if (session.closed || session.destroyed) return undefined;
  const stream = session.request(
    {
      ":method": "POST",
      ":path": path,
      ":scheme": "https",
      "content-type": "application/grpc",
      te: "trailers",
    },
    // Otherwise the server would see a canceled call as complete.
    { endStream: false, waitForTrailers: true },
  );
  return new RawCall(stream, ownerOf(session), listener, Infinity);
}

/** A call's status and response. */
export interface CallResult {
  readonly status: CallStatus;
  /** The server's last message; empty if there was none. */
  readonly reply: Uint8Array;
}

/** A call with one or more requests and one response. */
export interface CallOptions {
  /** For example `/docker.swarmkit.v1.Raft/StreamRaftMessage`. */
  readonly path: string;
  /** The encoded requests. Each is pulled after the previous one has been sent. */
  readonly requests: Iterable<Uint8Array>;
  readonly clock: Clock;
  /** Timeout for sending each request, and for receiving the response. */
  readonly timeoutMs: Millis;
}

/** Makes a call. Failures of the peer are reported in the status, never as a rejection. */
export function callOnce(session: ClientHttp2Session, options: CallOptions): Promise<CallResult> {
  const { path, requests, clock, timeoutMs } = options;
  return new Promise((resolve) => {
    let reply: Uint8Array = new Uint8Array();
    let isOver = false;
    let cancelTimer: CancelTimer = () => undefined;
    const call = startCall(session, path, {
      onMessage: (message) => {
        reply = Uint8Array.from(message);
      },
      onEnd: (result) => {
        isOver = true;
        cancelTimer();
        resolve({ status: result, reply });
      },
    });
    if (call === undefined) {
      resolve({ status: noConnection, reply });
      return;
    }
    const restartTimer = (): void => {
      cancelTimer();
      if (isOver) return;
      const expire = (): void =>
        call.cancel(status.DEADLINE_EXCEEDED, `no response within ${timeoutMs} ms`);
      cancelTimer = clock.setTimer(clock.now() + timeoutMs, expire);
    };
    const iterator = requests[Symbol.iterator]();
    let next = iterator.next();
    const sendNext = (): void => {
      restartTimer();
      if (next.done === true || isOver) return;
      const request = next.value;
      next = iterator.next();
      call.write(request, next.done === true ? restartTimer : sendNext);
      if (next.done === true) call.end();
    };
    sendNext();
  });
}

/** The status of a call made without a connection. */
export const noConnection: CallStatus = {
  code: status.UNAVAILABLE,
  details: "not connected",
};

function ownerOf(session: ClientHttp2Session): CallOwner {
  return {
    answerBytesMax,
    get lostReason() {
      return session.destroyed ? "the connection is closed" : undefined;
    },
    callEnded: () => undefined,
    suspect: () => undefined,
  };
}
