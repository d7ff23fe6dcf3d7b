// The exchange in which the leader asks a node to pull an image before a task needs it. The pull is canceled with the
// exchange, and the response's status tells its outcome.

export const pullAheadPath = "/swarmd/pull-ahead";

/** The JSON body of the POST request. */
export interface PullRequest {
  readonly image: string;
  /** Empty unless the credentials are for the image's registry. Sensitive. */
  readonly registryAuth: string;
  /** The container's label with the image's signatures, which the node verifies. */
  readonly signatures?: string | undefined;
}

/** Only `failed` says something about the image or its registry. */
export const pullStatuses = { pulled: 200, skipped: 409, failed: 502 } as const;

export type PullOutcome = keyof typeof pullStatuses;
