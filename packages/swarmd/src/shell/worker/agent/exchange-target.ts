import { Readable } from "node:stream";
import type { EngineRequestHead } from "@swarmkit/proto/types";
import { messageOf } from "../../base/message-of.ts";
import type { EngineResponse } from "./engine-connection.ts";

const bodyBytesMax = 64 * 1024;

/** One request in progress. */
export interface TargetConnection {
  readonly response: Promise<Omit<EngineResponse, "input">>;
  write(data: Uint8Array): Promise<void>;
  end(): Promise<void>;
}

/** Requests from the managers that swarmd serves itself, instead of the engine. */
export interface ExchangeTarget {
  /** Runs once, before the first request. Never rejects. */
  prepare?(): Promise<void>;
  /** Returns undefined if the request is for another target. */
  connect(head: EngineRequestHead, signal: AbortSignal): TargetConnection | undefined;
}

/** A read-only endpoint. `serve` maps the rest of the path to a body. */
export function readOnlyTarget(
  prefix: string,
  serve: (rest: string) => Promise<Uint8Array>,
): ExchangeTarget {
  return {
    connect({ method, path }) {
      if (method !== "GET" || !path.startsWith(prefix)) return undefined;
      const response = serve(path.slice(prefix.length)).then((body) => ({
        status: 200,
        headers: {},
        output: Readable.from([body]),
      }));
      return { response, write: async () => {}, end: async () => {} };
    },
  };
}

interface JsonReply {
  /** 200 by default. */
  readonly status?: number;
  readonly value?: unknown;
}

/** Calls `run` with the request's whole body. If it rejects, the response has the status 500. */
export function serveJson(
  signal: AbortSignal,
  run: (body: string) => Promise<JsonReply>,
): TargetConnection {
  const received = Promise.withResolvers<string>();
  let body = Buffer.alloc(0);
  const reply = ({ status = 200, value }: JsonReply): Awaited<TargetConnection["response"]> => ({
    status,
    headers: {},
    output: Readable.from([Buffer.from(JSON.stringify(value ?? {}))]),
  });
  signal.addEventListener("abort", () => received.reject(signal.reason), { once: true });
  return {
    response: received.promise
      .then(run)
      .then(reply, (error: unknown) =>
        reply({ status: 500, value: { message: messageOf(error) } }),
      ),
    async write(data) {
      if (body.length + data.length > bodyBytesMax)
        received.reject(new Error("the request is too large"));
      else body = Buffer.concat([body, data]);
    },
    end: async () => received.resolve(body.toString()),
  };
}
