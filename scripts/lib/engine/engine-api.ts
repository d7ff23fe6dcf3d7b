// A minimal, stateless client for the Docker Engine API on a Unix socket.
//
// Each request has its own connection, timeout and response size limit. `findEngine` never rejects: it returns the
// reason why no engine is available. `requestEngine` rejects if there is no response, and `callEngine` also rejects on
// an HTTP error status.
import { request } from "node:http";
import { describeError } from "../base/run.ts";

/** An engine that responds on a Unix socket, or the reason why none was found. */
export type FoundEngine =
  | { readonly ok: true; readonly socketPath: string; readonly version: string }
  | { readonly ok: false; readonly socketPath: string; readonly reason: string };

export interface EngineRequest {
  readonly method: "GET" | "POST" | "PUT" | "DELETE";
  readonly path: string;
  /** Sent as JSON, or as a tar archive if it is an array of chunks. */
  readonly body?: object | readonly Uint8Array[];
  readonly headers?: Readonly<Record<string, string>>;
  /** The default is 60 s. */
  readonly timeoutMs?: number;
}

export interface EngineResponse {
  readonly status: number;
  readonly text: string;
}

const usualSocketPath = "/var/run/docker.sock";
const pingTimeoutMs = 5_000;
const requestTimeoutMs = 60_000;
const responseBytesMax = 16 * 1024 * 1024;
const { DOCKER_HOST: givenHost = "" } = process.env;

/** Probes for an engine on `socketPath` if given, otherwise on DOCKER_HOST or the default socket. */
export async function findEngine(socketPath?: string): Promise<FoundEngine> {
  if (socketPath === undefined && !/^(unix:\/\/|$)/.test(givenHost)) {
    const reason = `DOCKER_HOST is ${givenHost}, not a unix socket`;
    return { ok: false, socketPath: givenHost, reason };
  }
  const path = socketPath ?? (givenHost.replace(/^unix:\/\//, "") || usualSocketPath);
  try {
    const options = { method: "GET", timeoutMs: pingTimeoutMs } as const;
    const ping = await requestEngine(path, { ...options, path: "/_ping" });
    if (ping.status !== 200) {
      return { ok: false, socketPath: path, reason: `${path} returned HTTP ${ping.status}` };
    }
    const version = JSON.parse(await callEngine(path, { ...options, path: "/version" }));
    return { ok: true, socketPath: path, version: String(version.Version) };
  } catch (error) {
    return { ok: false, socketPath: path, reason: `no engine at ${path}: ${describeError(error)}` };
  }
}

/** Sends one request to the engine. Rejects on timeout. */
export function requestEngine(socketPath: string, call: EngineRequest): Promise<EngineResponse> {
  const isTar = Array.isArray(call.body);
  const type = { "content-type": isTar ? "application/x-tar" : "application/json" };
  const signal = AbortSignal.timeout(call.timeoutMs ?? requestTimeoutMs);
  return new Promise((resolve, reject) => {
    const options = { socketPath, path: call.path, method: call.method, agent: false, signal };
    const headers = { ...call.headers, ...(call.body !== undefined && type) };
    const outgoing = request({ ...options, headers });
    outgoing.on("error", reject);
    outgoing.on("response", (response) => {
      const chunks: Buffer[] = [];
      let receivedBytes = 0;
      response.on("error", reject);
      response.on("data", (chunk: Buffer) => {
        chunks.push(chunk);
        receivedBytes += chunk.length;
        if (receivedBytes > responseBytesMax) {
          response.destroy(new Error(`the engine's response exceeds ${responseBytesMax} bytes`));
        }
      });
      response.on("end", () => {
        const text = Buffer.concat(chunks).toString("utf8");
        resolve({ status: response.statusCode ?? 0, text });
      });
    });
    if (isTar) for (const chunk of call.body as readonly Uint8Array[]) outgoing.write(chunk);
    else if (call.body !== undefined) outgoing.write(JSON.stringify(call.body));
    outgoing.end();
  });
}

/** Like `requestEngine`, but an HTTP error status throws an Error that includes the engine's message. */
export async function callEngine(socketPath: string, call: EngineRequest): Promise<string> {
  const { status, text } = await requestEngine(socketPath, call);
  if (status < 400) return text;
  throw new Error(`the engine refused ${call.method} ${call.path}: ${status} ${text.trim()}`);
}
