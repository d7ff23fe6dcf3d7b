// Creates dockerode clients that always use the given socket.
import { type AgentOptions, Agent as HttpAgent } from "node:http";
import { inspect } from "node:util";
import Docker from "dockerode";
import type { Millis } from "../../../core/lib/time.ts";

export interface ClientOptions {
  readonly socketPath: string;
  /** Defaults to Node's global agent. */
  readonly agent?: HttpAgent;
  readonly timeout?: Millis;
}

/**
 * dockerode's transport formats its options for a debug log on every call, even if that log is disabled. Without this
 * override it traverses all of the agent's sockets, which is a third of swarmd's cost of starting a container.
 */
class EngineAgent extends HttpAgent {
  [inspect.custom](): string {
    return "EngineAgent";
  }
}

export function createAgent(options?: AgentOptions): HttpAgent {
  return new EngineAgent(options);
}

/**
 * Hides DOCKER_HOST while creating the client. dockerode prefers that variable to the given socket, and reads the other
 * Docker CLI variables only if it is set.
 */
export function createClient(options: ClientOptions): Docker {
  const host = process.env["DOCKER_HOST"];
  delete process.env["DOCKER_HOST"];
  try {
    return new Docker(options);
  } finally {
    if (host !== undefined) process.env["DOCKER_HOST"] = host;
  }
}
