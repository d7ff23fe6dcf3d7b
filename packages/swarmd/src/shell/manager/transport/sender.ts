import type { ClientHttp2Session } from "node:http2";
import type { Message } from "@swarmkit/raft";
import type { Clock } from "../../base/clock.ts";
import type { CallStatus } from "./grpc-call.ts";

/** A sender's resources and callbacks. */
export interface SenderContext {
  readonly session: ClientHttp2Session;
  readonly clock: Clock;
  /** The queued messages, oldest first. Senders remove them from the front. */
  readonly queue: Message[];
  /** This manager's process ID, which is sent to swarmd peers. */
  readonly ownProcessId: string;
  /** Called with the peer's identity. SwarmKit managers do not send one. */
  identified(nodeId: string, processId: string): void;
  /** Called when messages are delivered. */
  succeeded(): void;
  /** Called when one or more messages could not be delivered. */
  failed(result: CallStatus): void;
}

/** A strategy for sending messages over a session. */
export interface Sender {
  /** Signals that there are messages to send. */
  wake(): void;
  /** Sends as many queued messages as it can immediately, and then stops. */
  finish(): void;
}
