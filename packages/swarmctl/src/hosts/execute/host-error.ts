import type { FailureDetails } from "./explain-failure.ts";

/** A step failed on a host. */
export class HostError extends Error {
  override readonly name = "HostError";
  readonly details: FailureDetails;
  /** True if the script itself reported the failure, as opposed to a lost connection. */
  readonly isReported: boolean;

  constructor(details: FailureDetails, isReported = false) {
    super(`${details.what}: ${details.why}; ${details.remedy}`);
    this.details = details;
    this.isReported = isReported;
  }
}

export interface Failure extends FailureDetails {
  readonly host: string;
}
