// Maps gRPC statuses to user-facing errors.
import type { Finding } from "@swarmkit/proto/types";
import { parseAdvice, readAction, wireTexts } from "@swarmkit/spec/text";
import { CliError, type ErrorKind, type ErrorParts } from "../base/errors.ts";

/** An error status returned by a manager. */
export class RpcError extends Error {
  override readonly name = "RpcError";
  readonly status: GrpcStatus;
  /** The manager reports that the request had no effect, because it found no leader. */
  readonly isUnexecuted: boolean;
  /** Undefined unless a rule has refused the request, and every manager on its way knows about findings. */
  readonly finding: Finding | undefined;

  /** `details` is the manager's error message. */
  constructor(status: GrpcStatus, details: string, isUnexecuted = false, finding?: Finding) {
    super(details);
    this.isUnexecuted = isUnexecuted;
    this.finding = finding;
    this.status = status;
  }
}

/** The statuses, indexed by their numeric code. */
const statuses = [
  "OK",
  "CANCELLED",
  "UNKNOWN",
  "INVALID_ARGUMENT",
  "DEADLINE_EXCEEDED",
  "NOT_FOUND",
  "ALREADY_EXISTS",
  "PERMISSION_DENIED",
  "RESOURCE_EXHAUSTED",
  "FAILED_PRECONDITION",
  "ABORTED",
  "OUT_OF_RANGE",
  "UNIMPLEMENTED",
  "INTERNAL",
  "UNAVAILABLE",
  "DATA_LOSS",
  "UNAUTHENTICATED",
] as const;

export type GrpcStatus = (typeof statuses)[number];

/** Converts a numeric code to a status. An undefined code maps to UNKNOWN. */
export function toGrpcStatus(code: number): GrpcStatus {
  return statuses[code] ?? "UNKNOWN";
}

interface Meaning {
  readonly kind: ErrorKind;
  readonly remedy: string;
}

const invalid: Meaning = { kind: "failed", remedy: "fix the problem and try again" };
const managerLog: Meaning = {
  kind: "failed",
  remedy: "check swarmd's log on the manager for details",
};
const again: Meaning = { kind: "unavailable", remedy: "try again in a few seconds" };
const noTrust: Meaning = {
  kind: "auth",
  remedy: "use the control socket of a manager in this swarm",
};
const noRight: Meaning = { kind: "auth", remedy: "run 'swarmctl whoami' to see what you may do" };
const outOfSequence: Meaning = {
  kind: "conflict",
  remedy: "another client changed the object; inspect it, then run the command again",
};
/** For a name conflict with an immutable object. */
const takenForGood: Meaning = {
  kind: "conflict",
  remedy: "the existing object cannot be updated, so choose another name, or remove it first",
};
const noLeader: Meaning = {
  kind: "unavailable",
  remedy:
    "start enough managers to restore a majority, then try again; if most are lost for good, see 'Recover a swarm' in the manual",
};
const cutOff: Meaning = {
  kind: "unavailable",
  remedy: "run the command on another manager first, then check the network between the managers",
};
const hungDisk: Meaning = {
  kind: "unavailable",
  remedy: "use another manager if there is one, and check this manager's disk space and kernel log",
};

const meanings: Readonly<Record<GrpcStatus, Meaning>> = {
  OK: managerLog,
  CANCELLED: again,
  UNKNOWN: managerLog,
  INVALID_ARGUMENT: invalid,
  DEADLINE_EXCEEDED: {
    kind: "timeout",
    remedy: "run 'swarmctl node ls' to check that there is a leader, or increase --timeout",
  },
  NOT_FOUND: { kind: "not-found", remedy: "use 'ls' to list the existing objects" },
  ALREADY_EXISTS: {
    kind: "conflict",
    remedy: "choose another name, or update the existing object",
  },
  PERMISSION_DENIED: noRight,
  RESOURCE_EXHAUSTED: { kind: "failed", remedy: "make a smaller request, or try again later" },
  FAILED_PRECONDITION: { kind: "failed", remedy: "resolve this first, then try again" },
  ABORTED: outOfSequence,
  OUT_OF_RANGE: invalid,
  UNIMPLEMENTED: {
    kind: "failed",
    remedy: "this manager does not support the operation; another version might",
  },
  INTERNAL: managerLog,
  UNAVAILABLE: again,
  DATA_LOSS: managerLog,
  UNAUTHENTICATED: noTrust,
};

/** Converts an RPC error to the error of a user's command, such as `service update`. */
export function describeRpcError(error: RpcError, command: string): CliError {
  const { kind, remedy } = getMeaning(error, command);
  // Strip a trailing period, because the reason appears in the middle of the line.
  const why = error.message.replace(/\.$/, "") || "the manager gave no reason";
  const { finding } = error;
  const own = finding?.remedy
    ? { why: finding.reason, remedy: finding.remedy, ...readAction(finding.action) }
    : wireTexts.parseRemedy(why);
  return new CliError(
    kind,
    { what: `${command} failed`, why, remedy, ...own },
    {
      background: `gRPC ${statuses.indexOf(error.status)} ${error.status}`,
      cause: error,
    },
  );
}

/** Replaces the general remedy for a status with the one in the manager's message, if there is one. */
export function preferOwnRemedy({ cause, parts }: CliError, words: readonly string[]): ErrorParts {
  if (!(cause instanceof RpcError) || parts.remedy !== meanings[cause.status].remedy) return parts;
  const own = parseAdvice(parts.why, words);
  return own.remedy === "" ? parts : { what: parts.what, why: own.cause, remedy: own.remedy };
}

/** Whether an update failed with a version conflict. */
export function isOutOfSequence(error: unknown): boolean {
  return error instanceof RpcError && wireTexts.outOfSequence.parse(error.message) !== undefined;
}

/** For a request whose answer is only a detail of a report. Rethrows bugs. */
export function skipFailure(error: unknown): undefined {
  if (!(error instanceof RpcError || error instanceof CliError)) throw error;
  return undefined;
}

/** Whether the manager does not implement the call, as with Go SwarmKit or an older swarmd. */
export function isUnknownCall(error: unknown): boolean {
  return error instanceof RpcError && error.status === "UNIMPLEMENTED";
}

/**
 * Go SwarmKit identifies a version conflict and a missing leader only by the message. The status is UNKNOWN or varies.
 */
function getMeaning(error: RpcError, command: string): Meaning {
  const { status, message } = error;
  if (isOutOfSequence(error)) return outOfSequence;
  if (wireTexts.noLeader.parse(message)) return noLeader;
  if (wireTexts.cutOff.parse(message)) return cutOff;
  if (wireTexts.diskHung.parse(message)) return hungDisk;
  // A user must not be sent to the control socket.
  if (status === "PERMISSION_DENIED" && wireTexts.wrongRole.parse(message)) return noTrust;
  const isFixed = /^(?:secret|config|network) create$/.test(command);
  return status === "ALREADY_EXISTS" && isFixed ? takenForGood : meanings[status];
}

export function hasStatus(error: unknown, ...wanted: readonly GrpcStatus[]): boolean {
  return error instanceof RpcError && wanted.includes(error.status);
}

/** A `catch` handler for expected statuses. */
export function ignoring(...statuses: readonly GrpcStatus[]): (error: unknown) => undefined {
  return (error) => {
    if (!hasStatus(error, ...statuses)) throw error;
  };
}

/** A `catch` handler that explains a call that the manager does not implement. */
export function ifUnsupported(parts: ErrorParts): (cause: unknown) => never {
  return (cause) => {
    throw isUnknownCall(cause) ? new CliError("failed", parts, { cause }) : cause;
  };
}
