// Whoever deploys what a deployer has stored does so with that deployer's rights. The leader enforces the limit that
// each request carries, so nothing here knows the rules.

import type { Message, RightsLimit } from "@swarmkit/proto/types";
import { withRightsLimit } from "@swarmkit/spec/admission";
import { toWarning } from "@swarmkit/spec/local-data-operations";
import type { ControlClient } from "../../client/control-client.ts";
import { RpcError } from "../../client/rpc-error.ts";
import { hasUserRole } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";

export interface Authority {
  readonly limit: RightsLimit;
  /** Says why the limit applies, and how to deploy without it. */
  readonly remedy: string;
}

export function limitRights(
  context: CommandContext,
  authority: Authority | undefined,
): CommandContext {
  if (authority === undefined) return context;
  const { client } = context;
  const { limit, remedy } = authority;
  const call: ControlClient["call"] = (name, request) =>
    client
      .call(name, withRightsLimit(request as Message, limit) as typeof request)
      .catch(async (error: unknown) => {
        if (!(error instanceof RpcError) || error.status !== "PERMISSION_DENIED") throw error;
        // If the caller's own rights are refused too, the limit is not the cause.
        if (name === "CheckChanges" && (await hasUserRole(context, "deployer")))
          await client.call(name, request);
        const finding = toWarning("limited-rights", limit.stack, error.message, remedy);
        throw new RpcError(error.status, error.message, false, { ...finding, severity: "error" });
      });
  return { ...context, client: { ...client, call } };
}
