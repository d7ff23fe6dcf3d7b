// Types for calls to managers. A follower forwards a call to the leader, at most once.

import type { ApiCode } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import type { Endpoint } from "../engine/network.ts";
import type { SimManager } from "./manager.ts";

/** The error that the client receives for a failed call. */
export interface CallFailure {
  readonly ok: false;
  readonly code: ApiCode;
  readonly message: string;
}

export type Answer<T> = { readonly ok: true; readonly value: T } | CallFailure;

/** A call in flight. `perform` runs on the leader. */
export interface Call<T = unknown> {
  readonly caller: Endpoint;
  /** The call's sequence number within its client. */
  readonly number: number;
  readonly label: string;
  readonly perform: (manager: SimManager, respond: (answer: Answer<T>) => void) => void;
  /** The manager that forwarded the call. */
  readonly via: SimManager | undefined;
}

/** The response to a call. */
export interface Reply {
  readonly call: Call;
  readonly answer: Answer<unknown>;
}
