import type { JoinTokens, KeyRotation } from "@swarmkit/proto/types";
import { withNewSecret } from "../records/join-tokens.ts";
import type { RandomBytes } from "./context.ts";

/** Returns the join tokens, with new secrets for those being rotated. The root CA digest is unchanged. */
export function nextJoinTokens(
  tokens: JoinTokens,
  rotation: KeyRotation,
  randomBytes: RandomBytes,
): JoinTokens {
  const renew = (token: string): string => withNewSecret(token, randomBytes);
  return {
    ...tokens,
    worker: rotation.workerJoinToken ? renew(tokens.worker) : tokens.worker,
    manager: rotation.managerJoinToken ? renew(tokens.manager) : tokens.manager,
  };
}
