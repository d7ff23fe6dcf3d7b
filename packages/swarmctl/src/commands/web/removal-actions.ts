// The page's actions that take access away.
import type { Offboarding } from "@swarmkit/proto/types";
import { CliError } from "../../base/errors.ts";
import { isUnknownCall } from "../../client/rpc-error.ts";
import { listChores, nameIssued } from "../../format/offboarding.ts";
import { shortenId } from "../../format/table.ts";
import { identifyUser } from "../../operations/caller-rights.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { isFinished, offboard, planOffboarding } from "../../operations/users/offboard.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { AdminAction } from "../../view-model/areas/admin.ts";
import type { Step } from "../../view-model/steps.ts";
import { withOwnRemedy } from "../user/own-remedy.ts";
import { userRevoke } from "../user/revoke.ts";
import { toSteps } from "./run-command.ts";

export async function removePerson(
  context: CommandContext,
  { keep, name }: Extract<AdminAction, { readonly kind: "offboard" }>,
): Promise<Change> {
  const choices = { keep, wasAdmin: false };
  const explain = withOwnRemedy("user offboard");
  const plan = await planOffboarding(context, { ...choices, name }).catch((error: unknown) =>
    error instanceof CliError && isUnknownCall(error.cause) ? undefined : explain(error),
  );
  if (plan === undefined) {
    const text = "the leader's release can revoke this access, but cannot list it first";
    context.report({ kind: "warning", text });
    return await revoke(context, { name, keyId: "", includesIssued: keep.length === 0 });
  }
  context.report(describeRemoval(plan));
  const rotates = plan.wasAdmin ? ", and rotates both join tokens" : "";
  return {
    title: `Remove ${plan.name}`,
    message: `Removed ${plan.name}`,
    isDestructive: true,
    noun: "person's access",
    // Whatever the person issues after the plan is not revoked unseen.
    resolved: JSON.stringify([plan.name, plan.wasAdmin, plan.itemCount, plan.items]),
    words: ["user", "offboard", ...keep.flatMap((it) => ["--keep", it]), plan.name],
    plan: async () => `Ends this access at once${rotates}. Running services stay as they are`,
    async apply() {
      const result = await offboard(context, plan, choices).catch(explain);
      const { length } = listChores(result);
      const rest = `The to-do list under Removed people has ${length} ${length === 1 ? "item" : "items"}.`;
      const text = isFinished(result)
        ? `Removed ${result.name}`
        : `Revoked the access of ${result.name}, but the removal is unfinished`;
      const tone = isFinished(result) ? "ok" : "warning";
      context.report({ kind: "verdict", tone, text: length > 0 ? `${text}. ${rest}` : text });
    },
  };
}

function describeRemoval(plan: Offboarding): readonly Step[] {
  const { itemCount, items, name, steps } = plan;
  const issued = items.flatMap(({ isKept, item }): Step | [] => {
    if (item === undefined) return [];
    const { createdBy, isInUse, kind: type } = item;
    const label = nameIssued(item);
    const remark = `created by ${createdBy}`;
    if (!isKept) return { kind: "change", effect: "remove", type, name: label, remark };
    const why = isInUse ? ", because your access depends on it" : "";
    return { kind: "info", text: `Keeps ${type} ${label}${why}` };
  });
  const chores = listChores(plan);
  const left = `the swarm cannot revoke what ${name} knows, so the notes below remain as your to-do list`;
  const notes = [
    itemCount > items.length && `${name} has issued ${itemCount - items.length} more`,
    steps.find(({ kind }) => kind === "access")?.detail,
  ];
  return [
    { kind: "change", effect: "remove", type: "user", name, remark: "with all keys and logins" },
    ...issued,
    ...notes.flatMap((text): Step | [] => (text ? { kind: "warning", text } : [])),
    ...(chores.length > 0 ? [{ kind: "warning", text: left } as const] : []),
    ...chores.map(({ text }): Step => ({ kind: "note", text })),
  ];
}

export async function revoke(
  context: CommandContext,
  action: Omit<Extract<AdminAction, { readonly kind: "revoke" }>, "kind">,
): Promise<Change> {
  const { includesIssued: issued, keyId: key, name: subject } = action;
  const what = key === "" ? `user ${subject}` : `key ${shortenId(key)} of ${subject}`;
  if ((await identifyUser(context))?.keys[0]?.id === key)
    context.report({ kind: "warning", text: "this page uses that key, and will lose its access" });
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
