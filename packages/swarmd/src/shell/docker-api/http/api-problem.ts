// Errors of the Docker API. Clients match on their status codes and messages.
import type { ApiCode, Outcome } from "../../../core/lib/outcome.ts";
import { messageOf } from "../../base/message-of.ts";
import { RefusalError } from "../../base/refusal-error.ts";

export class ApiProblem extends Error {
  override readonly name: string = "ApiProblem";
  readonly status: number;

  constructor(status: number, message: string, options?: ErrorOptions) {
    super(message, options);
    this.status = status;
  }
}

/** The HTTP status and the gRPC code name for each error code. */
const statuses: Readonly<Record<ApiCode, readonly [status: number, name: string]>> = {
  "invalid-argument": [400, "InvalidArgument"],
  "failed-precondition": [400, "FailedPrecondition"],
  "permission-denied": [403, "PermissionDenied"],
  "not-found": [404, "NotFound"],
  "already-exists": [409, "AlreadyExists"],
  unimplemented: [501, "Unimplemented"],
  unavailable: [503, "Unavailable"],
  "not-leader": [503, "Unavailable"],
  aborted: [500, "Aborted"],
  "data-loss": [500, "DataLoss"],
  internal: [500, "Internal"],
  "resource-exhausted": [500, "ResourceExhausted"],
  unknown: [500, "Unknown"],
};

/** Converts any thrown value to the error that the client receives. */
export function toProblem(error: unknown): ApiProblem {
  if (error instanceof ApiProblem) return error;
  if (!(error instanceof RefusalError)) {
    const text = messageOf(error);
    return new ApiProblem(500, text, { cause: error });
  }
  // Docker Engine adds this prefix to errors from the manager.
  const [status, name] = statuses[error.code];
  return new ApiProblem(status, `rpc error: code = ${name} desc = ${error.message}`, {
    cause: error,
  });
}

/** Unwraps a local outcome. On failure, throws its message without the gRPC prefix. */
export function take<T>(outcome: Outcome<T>): T {
  if (outcome.ok) return outcome.value;
  throw new ApiProblem(statuses[outcome.code][0], outcome.message);
}
