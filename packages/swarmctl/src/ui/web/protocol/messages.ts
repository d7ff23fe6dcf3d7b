// The JSON messages that carry a `ViewSession` over one WebSocket. The page and the server come from the same build,
// so the protocol has no versions.
//
// The page sends `hello` and waits for `welcome`. It then starts calls, each with a new ID. The server answers a call
// with any number of `data` messages and one `end`. The page acknowledges each `data`, because a browser's WebSocket
// has no backpressure of its own. A browser cannot send ping frames either, so the page sends `ping` messages.

import type { Action } from "../../../view-model/actions.ts";
import type { QueryName, QueryRequest } from "../../../view-model/queries.ts";
import type { Access } from "../../../view-model/rights.ts";
import type {
  ConsoleRequest,
  ConsoleSize,
  LogRequest,
  Outcome,
  SearchRequest,
} from "../../../view-model/session.ts";

export const socketPath = "/socket";
/** The largest message that the server accepts. It limits a Compose file with its variables. */
export const messageBytesMax: number = 1024 * 1024;
/** Calls in progress on one connection. */
export const callsMax = 64;

export const closeCodes = { invalidMessage: 1008, tryAgain: 1013, wrongKey: 4401 } as const;

export const tooManyTabs = "too many tabs are open; close another one, and this tab will connect";

export type Call =
  | { readonly method: "subscribe" }
  | {
      readonly method: "query";
      readonly name: QueryName;
      readonly request: QueryRequest<QueryName>;
    }
  | { readonly method: "plan"; readonly action: Action }
  | { readonly method: "apply"; readonly action: Action; readonly basis: string }
  | { readonly method: "logs"; readonly request: LogRequest }
  | { readonly method: "search"; readonly request: SearchRequest }
  | { readonly method: "console"; readonly request: ConsoleRequest };

export type PageMessage =
  | { readonly type: "hello"; readonly key: string }
  | { readonly type: "ping" }
  | { readonly type: "call"; readonly id: number; readonly call: Call }
  | { readonly type: "ack" | "cancel"; readonly id: number }
  | { readonly type: "input"; readonly id: number; readonly base64: string }
  | { readonly type: "resize"; readonly id: number; readonly size: ConsoleSize };

export interface ServerInfo extends Access {
  /** The manager that the command is connected to. */
  readonly target: string;
}

export type ServerMessage =
  | { readonly type: "welcome"; readonly info: ServerInfo }
  | { readonly type: "pong" }
  /** A `ViewUpdate`, log lines, a step of an action, or console output in Base64. */
  | { readonly type: "data"; readonly id: number; readonly data: unknown }
  | { readonly type: "end"; readonly id: number; readonly outcome: Outcome<unknown> };

export const tooManyCalls: Outcome<never> = {
  ok: false,
  failure: {
    what: "the request was refused",
    why: `this tab already has ${callsMax} requests in progress`,
    remedy: "try again in a few seconds",
  },
};

export const tooLarge: Outcome<never> = {
  ok: false,
  failure: {
    what: "the request was not sent",
    why: "it is larger than 1 MiB",
    remedy: "use 'swarmctl' for larger files",
  },
};
