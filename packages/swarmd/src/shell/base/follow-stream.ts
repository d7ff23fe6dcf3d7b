import type { Millis } from "../../core/lib/time.ts";
import type { Clock } from "./clock.ts";
import { fieldOf } from "./json-fields.ts";
import { pause } from "./pause.ts";

const reopenDelayMs: Millis = 1000;

export interface FollowedStream<Message> {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly open: () => AsyncIterable<Message>;
  readonly receive: (message: Message) => void;
  readonly failed: (error: unknown) => void;
  /** Called instead of `failed` if the manager lacks the RPC. The stream is then not reopened. */
  readonly unimplemented?: () => void;
}

/** Reads a manager's stream, and reopens it whenever it closes or fails. Nothing is delivered after the signal is aborted. */
export async function followStream<Message>(stream: FollowedStream<Message>): Promise<void> {
  const { clock, signal } = stream;
  while (!signal.aborted) {
    try {
      for await (const message of stream.open()) {
        if (signal.aborted) return;
        stream.receive(message);
      }
    } catch (error) {
      if (signal.aborted) return;
      if (fieldOf(error, "code") === "unimplemented") return stream.unimplemented?.();
      stream.failed(error);
    }
    await pause(clock, reopenDelayMs, signal);
  }
}
