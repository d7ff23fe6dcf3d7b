// What `top` and `web` share.

import { describeTarget } from "../client/ssh/target.ts";
import type { CommandContext } from "../operations/command/context.ts";
import type { SwitchFlag } from "../operations/command/define-command.ts";
import type { UiOptions } from "../operations/command/world.ts";
import type { SessionContext } from "../ui/session/changes.ts";

export const readOnlyFlag: SwitchFlag = { kind: "switch", summary: "disable actions and shells" };

export function withCommands(context: CommandContext): SessionContext {
  return {
    ...context,
    prepareCommand: async (own, action) =>
      await (await import("./web/page-commands.ts")).prepareCommand(own, action),
  };
}

export async function withSession<Result>(
  context: CommandContext,
  isReadOnly: boolean,
  show: (options: UiOptions) => Promise<Result>,
): Promise<Result> {
  const { address, ssh, socketPath } = context.findPlace();
  // Help and completion load every top-level command, and do not need the session.
  const { openSession } = await import("../ui/session/live-session.ts");
  const { identify } = await import("../ui/session/identify.ts");
  // Only the users' listener has users.
  const user = address === undefined ? undefined : await identify(context.client);
  const session = await openSession(withCommands(context), user, { isReadOnly, drafts: new Map() });
  try {
    return await show({
      session,
      isReadOnly,
      user,
      target: ssh ? describeTarget(ssh) : socketPath,
    });
  } finally {
    await session.close();
  }
}
