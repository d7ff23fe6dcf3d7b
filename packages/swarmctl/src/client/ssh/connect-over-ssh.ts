import { CliError } from "../../base/errors.ts";
import { anotherManagerAdvice } from "../call-errors.ts";
import type { ControlClient } from "../control-client.ts";
import { createGrpcClient } from "../grpc-client.ts";
import type { ConnectOptions } from "./connect-options.ts";
import { explainRefusal } from "./explain-refusal.ts";
import { explainSshEnd } from "./explain-ssh.ts";
import type { Tunnel } from "./open-tunnel.ts";
import { describeTarget } from "./target.ts";

/**
 * Creates a client for the manager behind a tunnel. Closing the client closes the tunnel. Throws CliError if ssh fails.
 */
export async function connectOverSsh(
  tunnel: Tunnel,
  options: Omit<ConnectOptions, "place">,
): Promise<ControlClient> {
  try {
    await untilOpen(tunnel, options.signal);
  } catch (error) {
    tunnel.close();
    throw error;
  }
  const explain = async (error: CliError): Promise<CliError> => {
    if (error.kind !== "unavailable") return error;
    // ssh owns the local socket, so a refused connection means that ssh has exited.
    if (error.background !== "ECONNREFUSED") return suggestAnother(await explainRefusal(tunnel));
    options.onLost();
    tunnel.close();
    return suggestAnother(connectionEnded(tunnel));
  };
  const { socketPath } = tunnel;
  const client = createGrpcClient({ ...options, socketPath, isThroughSsh: true, explain });
  const close = (): void => {
    client.close();
    tunnel.close();
  };
  return { ...client, close };
}

/** There is no timeout here: the user may be typing a passphrase, and ssh has its own timeouts. */
async function untilOpen(tunnel: Tunnel, signal: AbortSignal): Promise<void> {
  const { promise, reject } = Promise.withResolvers<never>();
  const interrupt = (): void => reject(interrupted(tunnel));
  if (signal.aborted) throw interrupted(tunnel);
  signal.addEventListener("abort", interrupt, { once: true });
  const isOpen = await Promise.race([tunnel.isOpen, promise]);
  signal.removeEventListener("abort", interrupt);
  if (!isOpen) throw suggestAnother(explainSshEnd(tunnel.readLog(), tunnel.place.ssh));
}

/** Only a context knows the swarm's other managers, and only once it has been used. */
function suggestAnother(error: CliError): CliError {
  const { background, kind, parts } = error;
  if (kind !== "unavailable") return error;
  const remedy = parts.remedy + anotherManagerAdvice;
  return new CliError(kind, { ...parts, remedy }, background === undefined ? {} : { background });
}

function interrupted({ place }: Tunnel): CliError {
  return new CliError("interrupted", {
    what: "interrupted",
    why: `ssh was still connecting to ${describeTarget(place.ssh)}, so no request was sent to the manager`,
    remedy: "run the command again",
  });
}

function connectionEnded({ place }: Tunnel): CliError {
  return new CliError("unavailable", {
    what: `cannot reach swarmd on ${describeTarget(place.ssh)}`,
    why: "the ssh connection was closed",
    remedy: "try again",
  });
}
