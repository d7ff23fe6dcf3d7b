import type { Service } from "@swarmkit/proto/types";
import { adviseWayBack } from "@swarmkit/spec/problems";
import { hasOpenFailure } from "@swarmkit/spec/release-history";
import { awaitsHook, findHoldReason, hasCanaries } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { type WaitFlags, waitFlags } from "../../cli/flags/wait-flags.ts";
import { readSwarm } from "../../client/load-state.ts";
import { submit } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { tellSwarm } from "../../operations/name-swarm.ts";
import { loadWayBack } from "../../operations/service/load-way-back.ts";
import { StackWait } from "../../stack/apply/stack-wait.ts";
import { isMixed, judgeHistory } from "../../stack/history/judge-revisions.ts";
import { recordPromotion } from "../../stack/history/record-revision.ts";
import { loadStackHistory } from "../../stack/history/stack-history.ts";
import { loadPresent, nameOf } from "../../stack/present.ts";
import { chooseStack } from "../../stack/project/find-project.ts";
import { findStackServices } from "./find-stack.ts";

interface Flags extends WaitFlags {
  readonly force: boolean;
}

export const stackPromote: AnyCommand = defineCommand<Flags>({
  summary: "Promote the canaries of all services of a stack, and update their remaining tasks",
  moreArguments: [{ name: "stack" }],
  flags: {
    force: {
      kind: "switch",
      summary: "continue although a part of the release has failed or is not running",
    },
    ...waitFlags,
  },
  async run(context, { more: [name], flags }) {
    const stack = await chooseStack(context, name);
    if (name === undefined && flags.quiet !== true) tellSwarm(context, `Stack ${stack}`);
    const { client } = context;
    const held = await findPromotable(context, stack);
    const [serviceId = "", ...otherServiceIds] = held.map(({ id }) => id);
    const force = flags.force === true;
    // The manager names a canary that has failed and is still there.
    if (!force && !held.some((one) => findHoldReason(one) === "canary-failed"))
      await checkDeployment(context, stack);
    await submit(
      context,
      "PromoteUpdate",
      { serviceId, otherServiceIds, force },
      force ? ["partial-release"] : [],
    );
    const wait = new StackWait(context, flags.quiet === true, context.timeoutMs, { stack });
    for (const service of await findStackServices(context, stack)) {
      if (!held.some(({ id }) => id === service.id)) continue;
      // An older manager promotes one service for each request.
      if (hasCanaries(service))
        await client.call("PromoteUpdate", { serviceId: service.id, force });
      if (flags.quiet !== true)
        context.report([], { write: `Promoting service ${nameOf(service)}\n` });
      wait.addWritten(service);
    }
    if (flags.detach === true) return;
    await wait.until(new Set(held.map(nameOf)), () => false);
    await recordPromotion(context, stack);
  },
});

/** After a service has failed or was rolled back, the remaining canaries are only a part of the release. */
async function checkDeployment(context: CommandContext, stack: string): Promise<void> {
  const [history, present] = await Promise.all([
    loadStackHistory(context.client, stack),
    loadPresent(context, stack),
  ]);
  const judged = judgeHistory(history, present, stack);
  if (judged.at(-1)?.outcome !== "failed" && !isMixed(judged, present, stack)) return;
  throw new CliError("failed", {
    what: `cannot promote stack ${stack}`,
    why: "a part of its last deployment has failed, was rolled back or is unfinished",
    remedy: `${await adviseOnUnfinished(context, stack)}; --force promotes the rest`,
  });
}

async function adviseOnUnfinished(context: CommandContext, stack: string): Promise<string> {
  const back = adviseWayBack(await loadWayBack(context, { stack }));
  return back ? `deploy it again, or ${back.remedy}` : "deploy it again";
}

async function findPromotable(context: CommandContext, stack: string): Promise<readonly Service[]> {
  const services = await findStackServices(context, stack);
  const what = `cannot promote stack ${stack}`;
  if (services.length === 0) {
    const remedy = "run 'swarmctl stack ls' to list the stacks";
    throw new CliError("not-found", { what, why: "it has no services", remedy });
  }
  const waiting = services.find((one) => awaitsHook(one) || findHoldReason(one) === "staged");
  if (waiting !== undefined) {
    throw new CliError("failed", {
      what,
      why: `its deployment has not finished (${nameOf(waiting)}: ${waiting.updateStatus?.message})`,
      remedy: await adviseOnUnfinished(context, stack),
    });
  }
  const held = services.filter(hasCanaries);
  if (held.length > 0) return held;
  const failed = await readSwarm(context.client, (state) =>
    services.find((one) => hasOpenFailure(state, one)),
  );
  if (failed !== undefined) {
    const end = failed.updateStatus?.state.startsWith("ROLLBACK") ? " and was rolled back" : "";
    throw new CliError("failed", {
      what,
      why: `the update of ${nameOf(failed)} has failed${end}, and no canaries are left`,
      remedy: "run 'swarmctl status' to see the cause, then deploy a fix",
    });
  }
  const remedy = `run 'swarmctl stack history ${stack}' to see its deployments`;
  throw new CliError("failed", { what, why: "none of its services has canaries", remedy });
}
