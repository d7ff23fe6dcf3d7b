import { findWebOrigin, webName } from "@swarmkit/spec/access";
import { CliError } from "../../base/errors.ts";
import { textFlag, toggle } from "../../cli/flags/flag-records.ts";
import { formatRelative, toMs } from "../../format/time.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { linkPrefix } from "../../view-model/logins.ts";

export const webLink: AnyCommand = defineCommand<{
  readonly user: string;
  readonly invite: boolean;
}>({
  summary: "Print a single-use link that logs in to the team's web UI",
  flags: {
    user: textFlag("name", "user to log in as (default: you)"),
    invite: toggle(
      "make the link valid for 24 hours, and independent of your own key (admins only)",
    ),
  },
  async run(context, { flags: { invite, user = "" } }) {
    const request = { name: user, ...(invite && { isInvitation: true }) };
    const link = await context.client.call("CreateLoginLink", request);
    const { expiresAt, isInvitation, name, token, webOrigin } = link;
    if (webOrigin === "") throw webDisabled("cannot create a login link");
    const value = `${webOrigin}/${linkPrefix}${token}`;
    // Spans are rounded down, which would show 24 hours as 23.
    const expiry = formatRelative(toMs(expiresAt) + (isInvitation ? 30_000 : 0), context.now());
    const text = `The link logs in once, as ${name}, and expires ${expiry}. Keep it private.`;
    context.report(
      { kind: "verdict", tone: "ok", text, copy: { label: "Login link", value } },
      { write: `${value}\n` },
    );
    context.report([], { tell: `${text}\n` });
    if (invite && !isInvitation)
      context.report({
        kind: "warning",
        text: "the leader's release has no invitations, so this is an ordinary link, which ends with the key that created it",
      });
    await warnIfUnreachable(context);
  },
});

/** Returns the address of the team's web UI, or undefined if it is disabled. */
export async function findTeamOrigin({ client }: CommandContext): Promise<string | undefined> {
  const { services } = await client.call("ListServices", { filters: { names: [webName] } });
  // The filter matches prefixes, and a deployer must not choose where people download swarmctl.
  const web = services.find(({ spec }) => spec.annotations.name === webName);
  return web && findWebOrigin(web.spec);
}

export function webDisabled(what: string): CliError {
  return new CliError("not-found", {
    what,
    why: "the web UI is disabled",
    remedy: "an administrator can run 'swarmctl web enable --route HOST'",
  });
}

export async function warnIfUnreachable(context: CommandContext): Promise<void> {
  const { routes, serviceId } = await context.client.call("GetGateway", {});
  const isDown = routes.some(
    (route) => route.serviceName === webName && route.healthyBackends === 0,
  );
  if (serviceId === "" || isDown)
    context.report({
      kind: "warning",
      text: `the link does not work while ${serviceId ? "the web UI has no healthy task" : "the gateway is disabled"}`,
    });
}
