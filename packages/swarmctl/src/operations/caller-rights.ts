// Managers leave out what a role may not see. Before a command reports an empty result, it asks whether that is why.

import type { User, UserGrant } from "@swarmkit/proto/types";
import { expiryNoticeMs } from "@swarmkit/spec/access";
import { CliError } from "../base/errors.ts";
import type { ControlClient } from "../client/control-client.ts";
import { ignoring } from "../client/rpc-error.ts";
import { formatRelative, toMs } from "../format/time.ts";
import type { CommandContext } from "./command/context.ts";

/** Returns undefined unless the caller is a deployer, to which the objects of other stacks seem not to exist. */
export async function findDeployerStacks(
  client: ControlClient,
): Promise<readonly string[] | undefined> {
  const grant = await findGrant(client);
  return grant?.role === "deployer" ? grant.stacks : undefined;
}

/** Throws CliError if the stack is hidden from the caller. `verb` completes "cannot ... stack". */
export async function checkStackVisible(
  client: ControlClient,
  stack: string,
  verb: string,
): Promise<void> {
  const granted = await findDeployerStacks(client);
  if (granted === undefined || granted.includes(stack)) return;
  throw outsideStacks(`cannot ${verb} stack ${stack}`, granted);
}

export function outsideStacks(what: string, granted: readonly string[]): CliError {
  return new CliError("auth", {
    what,
    why: `you are a deployer only of ${granted.join(", ")}`,
    remedy: "check the name, or ask an administrator",
  });
}

/** Throws CliError if the caller has one of the roles, from which `what` is hidden. */
export async function checkNotHidden(
  client: ControlClient,
  what: string,
  roles: readonly string[],
): Promise<void> {
  const role = (await findGrant(client))?.role ?? "";
  if (roles.includes(role))
    throw new CliError("auth", {
      what: `cannot show ${what}`,
      why: `the ${role} role may not read it`,
      remedy: "ask an administrator",
    });
}

/** Makes no request unless the client uses a users' port. */
export async function identifyUser({
  client,
  findPlace,
}: CommandContext): Promise<User | undefined> {
  return findPlace().address === undefined ? undefined : await askWhoAmI(client);
}

export async function hasUserRole(context: CommandContext, role: string): Promise<boolean> {
  return (await identifyUser(context))?.grant?.role === role;
}

export function warnOfExpiry({ now, report }: CommandContext, user: User | undefined): void {
  const key = user?.keys[0];
  if (user === undefined || key?.expiresAt === undefined) return;
  const expiresAt = toMs(key.expiresAt);
  const isAdded = key.origin === "added";
  // A login takes no time to replace, so it gets the shortest notice.
  if (expiresAt - now() > expiryNoticeMs(isAdded ? expiresAt - toMs(key.createdAt) : 0)) return;
  const remedy = isAdded
    ? `ask an administrator to run 'swarmctl user add-key ${user.name}'`
    : "run 'swarmctl login'";
  report({
    kind: "warning",
    text: `your key expires ${formatRelative(expiresAt, now())}, which interrupts any deployment in progress; ${remedy}`,
  });
}

export async function noteHiddenEnvironment(context: CommandContext): Promise<void> {
  if (await hasUserRole(context, "viewer"))
    context.report({
      kind: "note",
      text: "commands and environment variables are hidden from the viewer role",
    });
}

export async function findGrant(client: ControlClient): Promise<UserGrant | undefined> {
  return (await askWhoAmI(client))?.grant;
}

async function askWhoAmI(client: ControlClient): Promise<User | undefined> {
  return (await client.call("WhoAmI", {}).catch(ignoring("UNIMPLEMENTED")))?.user;
}
