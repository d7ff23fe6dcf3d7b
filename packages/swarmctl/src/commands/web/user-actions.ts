// The page's actions that give a person access, or change it.
import type { User, UserGrant } from "@swarmkit/proto/types";
import { findNameFault } from "@swarmkit/spec/access";
import { judgeFirstUse } from "@swarmkit/spec/features";
import { CliError } from "../../base/errors.ts";
import { changeGrant, readGrantFlags, throwFault } from "../../cli/flags/grant-flags.ts";
import { toCliError } from "../../client/report-error.ts";
import { identifyUser } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { AdminAction } from "../../view-model/areas/admin.ts";
import { describeRole } from "../../view-model/rights.ts";
import type { Step } from "../../view-model/steps.ts";
import { userAdd } from "../user/add.ts";
import { findUsersPort } from "../user/new-key.ts";
import { withOwnRemedy } from "../user/own-remedy.ts";
import { userUpdate } from "../user/update.ts";
import { findTeamOrigin, warnIfUnreachable, webDisabled, webLink } from "./link.ts";
import { runConfined, toSteps } from "./run-command.ts";

type ActionOf<Kind> = Extract<AdminAction, { readonly kind: Kind }>;

const credentialDays = 90;

export async function invite(context: CommandContext, action: ActionOf<"invite">): Promise<Change> {
  const { exec, isByLink, role, stacks: stack } = action;
  const name = action.name.toLowerCase();
  throwFault("cannot invite this person", findNameFault(action.name));
  const grant = readGrantFlags({ role, stack, exec });
  // The leader refuses an existing name too, so that no link is created for it in a race.
  if (await findUser(context, name))
    throw new CliError("conflict", {
      what: `cannot invite ${name}`,
      why: "a user with this name exists",
      remedy: "choose another name, or create a login link in that user's row",
    });
  await findUsersPort(context, "the invitation");
  const link = isByLink ? await planLink(context, name) : undefined;
  const fields = [{ field: "role", to: describeGrant(grant) }];
  context.report({ kind: "change", effect: "create", type: "user", name, fields });
  const flags = { role, stack, exec, expires: link ? "" : `${credentialDays}d` };
  const call = { command: userAdd, name: "user add", subject: name, flags };
  const summary = `You get a credential to send to ${name}, which is valid for ${credentialDays} days`;
  const head = { title: `Invite ${name}`, message: `Invited ${name}` };
  if (link === undefined) {
    const confirm = (step: Step): Step =>
      step.kind === "verdict" ? { ...step, text: `Added ${name}. ${step.text}` } : step;
    const report: CommandContext["report"] = (steps) => context.report([steps].flat().map(confirm));
    return { ...head, ...toSteps({ ...context, report }, call, summary) };
  }
  const report: CommandContext["report"] = (steps) =>
    context.report([steps].flat().filter(({ kind }) => kind !== "verdict" && kind !== "info"));
  const add = toSteps({ ...context, report }, call, "");
  return {
    ...head,
    ...link,
    words: add.words,
    async apply() {
      await add.apply();
      await discardKey(context, name)
        .then(link.apply)
        .catch((error: unknown) => {
          const { kind, parts } = toCliError(error, "web link");
          const what = `${name} was added, but cannot log in yet`;
          const remedy = "create a login link in the user's row, or remove the user";
          throw new CliError(kind, { what, why: parts.why, remedy });
        });
    },
  };
}

/** A user is always added with a key, and nobody has been shown this one. */
async function discardKey(context: CommandContext, name: string): Promise<void> {
  const [key] = (await findUser(context, name))?.keys ?? [];
  if (key) await context.client.call("RevokeUser", { name, keyId: key.id });
}

export async function createLink(context: CommandContext, name: string): Promise<Change> {
  const { grant, version } = await getUser(context, name);
  const link = await planLink(context, name);
  const text = `anyone who opens the link acts as ${name} (${describeGrant(grant)})`;
  context.report({ kind: "info", text });
  return { title: `Create a login link for ${name}`, message: "", resolved: `${version}`, ...link };
}

/** The leader has no dry run for a link, and an invitation must not add a user who then gets none. */
async function planLink(
  context: CommandContext,
  user: string,
): Promise<Pick<Change, "apply" | "plan" | "words">> {
  const what = `cannot create a login link for ${user}`;
  if (!(await findTeamOrigin(context))) throw webDisabled(what);
  const { nodes } = await context.client.call("ListNodes", {});
  const [gap] = judgeFirstUse(nodes, "invitations");
  const caller = gap && (await identifyUser(context));
  if (gap && caller?.keys[0]?.origin === "link")
    throw new CliError("auth", {
      what,
      why: `you have logged in with a link, and ${gap.reason}`,
      remedy:
        "upgrade them, log in with your own key or single sign-on, or invite the person with a credential",
    });
  await warnIfUnreachable(context);
  if (gap) {
    const ends = caller ? ", and it ends with your own key or login" : "";
    context.report({ kind: "warning", text: `${gap.reason}, so the link is short-lived${ends}` });
  }
  return toSteps(
    context,
    { command: webLink, name: "web link", subject: [], flags: { user, invite: !gap } },
    `You get a link to send to ${user}. It works once, within ${gap ? "10 minutes" : "24 hours"}, and its login lasts for up to 12 hours`,
  );
}

export async function changeRole(
  context: CommandContext,
  { exec, name, role, stacks }: ActionOf<"change-role">,
): Promise<Change> {
  const { grant: old, version } = await getUser(context, name);
  // A role other than deployer loses these without a flag.
  const kept = old?.role === role ? old : undefined;
  const stackAdd = stacks.filter((it) => !kept?.stacks.includes(it));
  const stackRm = kept?.stacks.filter((it) => !stacks.includes(it)) ?? [];
  const changesExec = exec !== (kept?.exec ?? false);
  const flags = { role, stackAdd, stackRm, ...(changesExec && { exec }) };
  const [from, to] = [describeGrant(old), describeGrant(changeGrant(context, old, flags))];
  const fields = [{ field: "role", from, to }];
  if (from !== to) context.report({ kind: "change", effect: "update", type: "user", name, fields });
  if (old?.role === "admin" && role !== "admin") {
    const isOwn = (await identifyUser(context))?.name === name;
    const text = isOwn
      ? "you lose the admin role, and cannot give it back to yourself"
      : `${name} still knows what an administrator can read, and the access that ${name} has issued stays valid`;
    context.report({ kind: "warning", text });
  }
  const call = { command: userUpdate, name: "user update", subject: name };
  const { plan, words } = toSteps(
    context,
    { ...call, flags: { role, stackAdd, stackRm } },
    from === to ? "Nothing changes" : "It applies at once, also to current logins",
  );
  return {
    title: `Change the role of ${name}`,
    message: `${name} is now ${to}`,
    noun: "user",
    resolved: `${version}`,
    plan,
    words: changesExec ? words.toSpliced(-1, 0, `--exec=${exec}`) : words,
    apply: () =>
      runConfined(context, {}, (own) => userUpdate.run(own, { names: [name], more: [], flags })),
  };
}

function describeGrant(grant: UserGrant | undefined): string {
  return grant ? `${describeRole(grant)}${grant.exec ? ", with a console" : ""}` : "none";
}

async function findUser({ client }: CommandContext, name: string): Promise<User | undefined> {
  const { users } = await client.call("ListUsers", { name }).catch(withOwnRemedy("user ls"));
  return users.find(({ rule }) => rule === "");
}

async function getUser(context: CommandContext, name: string): Promise<User> {
  const user = await findUser(context, name);
  if (user) return user;
  throw new CliError("not-found", {
    what: `user ${name} not found`,
    why: "no added user has that name",
    remedy: "check the list of users",
  });
}
