// Errors for transport failures between swarmctl and swarmd, as opposed to requests that a manager rejects.
import { CliError } from "../base/errors.ts";
import type { NodeStatus } from "./node-status.ts";

export const anotherManagerAdvice = "; to use another manager, add --host ssh://ANOTHER-MANAGER";

/** The connection closed during a request. */
export function connectionLost(cause: Error | undefined): CliError {
  return new CliError(
    "unavailable",
    {
      what: "lost the connection to swarmd",
      why: "it closed before the response arrived, so the request may or may not have been applied",
      remedy:
        "check that swarmd is running and whether the change took effect, then retry if needed",
    },
    cause === undefined ? {} : { background: cause.message, cause },
  );
}

/** A manager accepts connections while it is starting, but answers them only once it serves. */
export function connectionTimedOut(timeoutMs: number): CliError {
  return new CliError("timeout", {
    ...timedOut(timeoutMs).parts,
    remedy: "swarmd may still be starting, so check its log, or increase --timeout",
  });
}

export function timedOut(timeoutMs: number): CliError {
  return new CliError("timeout", {
    what: "no response from swarmd",
    why: `timed out after ${timeoutMs / 1000} s`,
    remedy: "run 'swarmctl node ls' to check that there is a leader, or increase --timeout",
  });
}

export function interrupted(): CliError {
  return new CliError("interrupted", {
    what: "interrupted",
    why: "the request was in flight and may or may not have been applied",
    remedy: "check whether it took effect before you retry",
  });
}

/** The process behind the socket is not a gRPC server. */
export function notSwarmd(socketPath: string, why: string): CliError {
  return new CliError("unavailable", {
    what: `cannot communicate with ${socketPath}`,
    why,
    remedy: "specify swarmd's socket with --socket or $SWARM_SOCKET",
  });
}

/** The connection to the socket failed. */
export function socketUnreachable(error: NodeJS.ErrnoException, socketPath: string): CliError {
  const [why, remedy] = reasons[error.code ?? ""] ?? [
    error.message,
    "check --socket and $SWARM_SOCKET",
  ];
  return new CliError(
    "unavailable",
    { what: `cannot reach swarmd at ${socketPath}`, why, remedy },
    { background: error.code ?? error.message, cause: error },
  );
}

/** Maximum number of managers named in an error. */
const namedManagersMax = 5;

/** swarmd is running, but this node is not a manager that accepts commands. */
export function noManager({ state, managers }: NodeStatus, socketPath: string): CliError {
  const hosts = [...new Set(managers.map((address) => address.replace(/:\d+$/, "")))];
  const known = hosts.length === 0 ? "" : ` (${hosts.slice(0, namedManagersMax).join(", ")})`;
  const parts = {
    worker: {
      why: "this node is a worker, and only managers accept commands",
      remedy: `run this command on a manager${known}, or promote this node from there with 'swarmctl node promote'`,
    },
    joining: {
      why: "swarmd is running, but this node is still waiting to join a swarm",
      remedy: `on a manager${known}, run 'swarmctl node ls' to list pending nodes and 'swarmctl node accept ID' to accept this one`,
    },
    manager: {
      why: "swarmd is running, but this manager is not ready yet",
      remedy: "try again in a few seconds; if the problem persists, check swarmd's log",
    },
  }[state];
  return new CliError("unavailable", { what: `cannot reach swarmd at ${socketPath}`, ...parts });
}

const denied = [
  "permission denied",
  "use sudo, or give your group root-equivalent access with 'sudo swarmctl up --local --setting control-socket-group=GROUP'",
] as const;
const silent = ["nothing is listening on the socket", "start swarmd, then try again"] as const;

/** The reason and the remedy for each connection error code. */
const reasons: Readonly<Record<string, readonly [string, string]>> = {
  EACCES: denied,
  EPERM: denied,
  ECONNREFUSED: silent,
  ENOTSOCK: silent,
  ENOENT: [
    "the socket does not exist",
    "start swarmd, specify its socket with --socket or $SWARM_SOCKET, or use --host ssh://MANAGER for a remote swarm",
  ],
};
