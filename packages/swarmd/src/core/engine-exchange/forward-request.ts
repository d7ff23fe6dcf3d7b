// Requests for a TCP connection to a port of a task. swarmd serves them itself, and docs/inside/engines.md describes
// the protocol.

const form = /^\/forward\/([\w-]+)\/([1-9]\d{0,4})$/;
const portMax = 65_535;

export interface ForwardRequest {
  readonly container: string;
  readonly port: number;
  /** The client only asks whether it could connect, and the task sees nothing. */
  readonly isCheck: boolean;
}

/** Forwarded connections are counted apart from other requests, so that neither can starve the other. */
export function isForwardPath(path: string): boolean {
  return path.startsWith("/forward/");
}

/** The path has only one spelling, so the manager, the leader and the node all read the same request. */
export function readForwardRequest(method: string, path: string): ForwardRequest | undefined {
  const [, container, port] = form.exec(path) ?? [];
  if (container === undefined || Number(port) > portMax) return undefined;
  if (method !== "POST" && method !== "HEAD") return undefined;
  return { container, port: Number(port), isCheck: method === "HEAD" };
}
