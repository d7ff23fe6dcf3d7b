// The view model of one login, on a connection of its own.
import { isDeepStrictEqual } from "node:util";
import type { ControlClient } from "../../../client/control-client.ts";
import { toCliError } from "../../../client/report-error.ts";
import { hasStatus } from "../../../client/rpc-error.ts";
import type { CommandContext } from "../../../operations/command/context.ts";
import type { OpenedView } from "../../../view-model/logins.ts";
import type { UserSummary } from "../../../view-model/rights.ts";
import type { SessionContext } from "../changes.ts";
import { identify } from "../identify.ts";
import { openSession } from "../live-session.ts";

/** A change of the user's role or stacks produces no event that the user may see. */
const rightsCheckMs = 5000;

export async function openUserView(
  command: SessionContext,
  connect: () => ControlClient,
  drafts: Map<string, string>,
): Promise<OpenedView> {
  const client = connect();
  const over = new AbortController();
  const context = { ...command, client, connectAgain: connect, signal: over.signal };
  let user: UserSummary | undefined;
  try {
    user = await identify(client);
    const session = await openSession(context, user, { isReadOnly: false, drafts });
    const failed = new Promise<void>((resolve) =>
      session.subscribe(({ connection }) => {
        if (connection.state === "failed") resolve();
      }),
    );
    const close = async (): Promise<void> => {
      await session.close();
      over.abort();
      client.close();
    };
    const outdated = Promise.race([failed, awaitOtherRights(context, user)]);
    return { ok: true, value: { session, user, outdated, settle: session.settle, close } };
  } catch (error) {
    over.abort();
    client.close();
    const failure = toCliError(error, "loading the swarm").parts;
    const isKeyRefused = user === undefined && hasStatus(error, "PERMISSION_DENIED");
    return { ok: false, failure, isKeyRefused };
  }
}

/** Also resolves once the view is closed. Errors are left to the view's own connection state. */
async function awaitOtherRights(
  { client, pause, signal }: CommandContext,
  user: UserSummary,
): Promise<void> {
  do await pause(rightsCheckMs, signal);
  while (!signal.aborted && isDeepStrictEqual(await identify(client).catch(() => user), user));
}
