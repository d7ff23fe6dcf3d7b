// The page's actions on users and secrets.

import { shortenId } from "../../format/table.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { AdminAction } from "../../view-model/areas/admin.ts";
import { secretUpdate } from "../secret/update.ts";
import { userRevoke } from "../user/revoke.ts";
import { dryRun, toSteps } from "./run-command.ts";

export async function prepareAdminAction(
  context: CommandContext,
  action: AdminAction,
): Promise<Change> {
  switch (action.kind) {
    case "rotate-secret": {
      const { data, name: subject } = action;
      const call = { command: secretUpdate, name: "secret update", subject, files: { "-": data } };
      return {
        title: `Rotate secret ${subject}`,
        message: `Rotated secret ${subject}`,
        ...toSteps(context, call, "Each service that switches replaces its tasks"),
        ...(await dryRun(context, call)),
      };
    }
    case "revoke":
      return revoke(context, action);
  }
}

function revoke(
  context: CommandContext,
  action: AdminAction & { readonly kind: "revoke" },
): Change {
  const { includesIssued: issued, keyId: key, name: subject } = action;
  const what = key === "" ? `user ${subject}` : `key ${shortenId(key)} of ${subject}`;
  return {
    title: `Revoke ${what}`,
    message: `Revoked ${what}`,
    isDestructive: true,
    ...toSteps(
      context,
      { command: userRevoke, name: "user revoke", subject, flags: { key, issued } },
      `Closes the connections of ${key === "" ? "all of the user's keys" : "this key"} at once. Running services stay as they are`,
    ),
  };
}
