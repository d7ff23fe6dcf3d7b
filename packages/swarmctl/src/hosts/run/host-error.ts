import type { Trouble } from "./explain-answer.ts";

/** Something on a host has failed. */
export class HostError extends Error {
  override readonly name = "HostError";
  readonly trouble: Trouble;
  /** The script ran to its end and reported the failure itself, as opposed to a lost connection. */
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
