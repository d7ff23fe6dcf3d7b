import { Readable } from "node:stream";
import type { EngineRequestHead } from "@swarmkit/proto/types";
import type { EngineResponse } from "./engine-connection.ts";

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
