// HTTPS requests with the system's CAs and through `HTTPS_PROXY`. `fetch` has no option for either.
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { getCACertificates } from "node:tls";

export type Environment = Readonly<Record<string, string | undefined>>;

export interface SendOptions {
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly body?: { toString(): string } | null | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** `ca` replaces the system's CAs unless it is empty. */
export function requestHttps(
  url: string,
  { body, headers, method, signal }: SendOptions,
  environment: Environment,
  ca = "",
): Promise<IncomingMessage> {
  const roots = ca || [...getCACertificates("default"), ...getCACertificates("system")];
  return new Promise<IncomingMessage>((resolve, reject) => {
    const agent = createAgent(environment, signal);
    request(url, { agent, ca: roots, headers, method, signal }, resolve)
      .on("error", reject)
      .end(body?.toString());
  }).catch(hideProxy);
}

function createAgent(environment: Environment, signal: AbortSignal | undefined): Agent {
  const read = (name: string): string =>
    environment[name.toLowerCase()]?.trim() || environment[name]?.trim() || "";
  const proxy = read("HTTPS_PROXY").replace(/^(?!.*:\/\/)(?=.)/, "http://");
  const agent = new Agent({ proxyEnv: { HTTPS_PROXY: proxy, NO_PROXY: read("NO_PROXY") } });
  const connect = agent.createConnection.bind(agent);
  // Node.js neither handles a reset after a refused CONNECT, which would end the process, nor aborts a pending CONNECT.
  agent.createConnection = (...parameters) => {
    const socket = connect(...parameters)?.on("error", () => {});
    signal?.addEventListener("abort", () => socket?.destroy(signal.reason));
    return socket;
  };
  return agent;
}

/** Node.js repeats the proxy's URL with its password, and visitors of the web UI see the message. */
function hideProxy(error: NodeJS.ErrnoException & { readonly statusCode?: number }): never {
  if (!error.code?.startsWith("ERR_PROXY_")) throw error;
  const status = error.statusCode ? ` with HTTP status ${error.statusCode}` : "";
  throw new Error(`the connection through HTTPS_PROXY failed${status}`);
}
