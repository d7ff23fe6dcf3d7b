// Tests whether dockerd and containerd respond. Each probe connects anew, because an engine that is shutting down
// refuses new connections but still serves open ones.
import { get } from "node:http";
import { connect } from "node:net";
import type { Millis } from "../../../core/lib/time.ts";

const greetingMsMax: Millis = 500;

/** Returns false if the engine is stopped, and stays pending while it hangs. Any status counts as a response. */
export async function probeEngine(
  socketPath: string,
  containerdSocket: string | undefined,
  signal: AbortSignal,
): Promise<boolean> {
  // `/version` calls containerd, but also runs two programs, so it is avoided where possible.
  const path = containerdSocket && (await greets(containerdSocket)) ? "/_ping" : "/version";
  return await new Promise((resolve) => {
    get({ socketPath, path, signal, agent: false }, (response) => {
      response.resume();
      resolve(true);
    }).on("error", () => resolve(false));
  });
}

/** A gRPC server sends its HTTP/2 settings as soon as it accepts a connection. */
function greets(path: string): Promise<boolean> {
  const socket = connect({ path, timeout: greetingMsMax });
  return new Promise<boolean>((resolve) => {
    for (const event of ["data", "error", "timeout", "close"])
      socket.on(event, () => resolve(event === "data"));
  }).finally(() => socket.destroy());
}
