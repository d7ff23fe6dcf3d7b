import type { Trouble } from "./explain-answer.ts";

/** Something on a host has failed. */
export class HostError extends Error {
  override readonly name = "HostError";
  readonly trouble: Trouble;

  constructor(trouble: Trouble) {
    super(`${trouble.what}: ${trouble.why}; ${trouble.remedy}`);
    this.trouble = trouble;
  }
}

export interface Failure extends Trouble {
  readonly host: string;
}
