import type { Trouble } from "./explain-answer.ts";

/** A step failed on a host. */
export class HostError extends Error {
  override readonly name = "HostError";
  readonly trouble: Trouble;
  /** True if the script itself reported the failure, as opposed to a lost connection. */
  readonly isReported: boolean;

  constructor(trouble: Trouble, isReported = false) {
    super(`${trouble.what}: ${trouble.why}; ${trouble.remedy}`);
    this.trouble = trouble;
    this.isReported = isReported;
  }
}

export interface Failure extends Trouble {
  readonly host: string;
}
