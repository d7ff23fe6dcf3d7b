// The `ViewSession` of the page. It trusts the shape of the server's replies, since that server also sent this code.
import type {
  ConsoleListener,
  ConsoleRequest,
  Outcome,
  TaskConsole,
  ViewSession,
} from "../../../view-model/session.ts";
import type { Step } from "../../../view-model/steps.ts";
import type { Connection, ViewUpdate } from "../../../view-model/summaries.ts";
import { Channel, type ChannelOptions, type Receiver } from "./channel.ts";
import type { Call, ServerInfo } from "./messages.ts";

/** A long paste is split, because a function takes only so many arguments. */
const inputBytesMax = 32 * 1024;

/** After a lost connection, subscriptions resume with a snapshot. Requests, logs and consoles fail. */
export interface PageSession extends ViewSession {
  /** Set before the first snapshot. */
  readonly info: ServerInfo | undefined;
  /** Whether the key is the cause of a `failed` connection. */
  readonly isKeyRefused: boolean;
  close(): void;
}

export function connectPage(options: ChannelOptions): PageSession {
  const channel = new Channel(options);
  const ask = <Value>(call: Call, onData?: (step: Step) => void): Promise<Outcome<Value>> =>
    new Promise((onEnd) => channel.start(call, { onData, onEnd } as Receiver));
  const follow = (call: Call, receiver: Receiver): (() => void) => {
    const id = channel.start(call, receiver);
    return () => channel.cancel(id);
  };
  return {
    get info() {
      return channel.info;
    },
    get isKeyRefused() {
      return channel.isKeyRefused;
    },
    subscribe: (listener) => follow({ method: "subscribe" }, receiveUpdates(listener)),
    query: (name, request) => ask({ method: "query", name, request }),
    plan: (action) => ask({ method: "plan", action }),
    apply: (action, basis, onStep) => ask({ method: "apply", action, basis }, onStep),
    followLogs: (request, listener) => follow({ method: "logs", request }, listener as Receiver),
    searchLogs: (request, listener) => follow({ method: "search", request }, listener as Receiver),
    openConsole: (request, listener) => openConsole(channel, request, listener),
    close: () => channel.close(),
  };
}

function receiveUpdates(listener: (update: ViewUpdate) => void): Receiver {
  const onLost = (connection: Connection): void => listener({ kind: "patch", connection });
  return {
    onData: (update) => listener(update as ViewUpdate),
    onEnd: (outcome) => onLost({ state: "failed", message: outcome.ok ? "" : outcome.failure.why }),
    onLost,
  };
}

function openConsole(
  channel: Channel,
  request: ConsoleRequest,
  listener: ConsoleListener,
): TaskConsole {
  const id = channel.start(
    { method: "console", request },
    {
      onData: (base64) =>
        listener.onData(Uint8Array.from(atob(base64 as string), (byte) => byte.charCodeAt(0))),
      onEnd: listener.onEnd as Receiver["onEnd"],
    },
  );
  return {
    write: (bytes) => {
      for (let start = 0; start < bytes.length; start += inputBytesMax) {
        const base64 = btoa(String.fromCharCode(...bytes.subarray(start, start + inputBytesMax)));
        channel.send({ type: "input", id, base64 });
      }
    },
    resize: ({ columns, rows }) => channel.send({ type: "resize", id, size: { columns, rows } }),
    close: () => channel.cancel(id),
  };
}
