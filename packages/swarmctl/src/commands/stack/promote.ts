import type { Service } from "@swarmkit/proto/types";
import { awaitsHook, findHoldReason, hasCanaries } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { type WaitFlags, waitFlags } from "../../flags/wait-flags.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { nameOf } from "../../stack/present.ts";
import { StackWait } from "../../stack/stack-wait.ts";
import { findStackServices } from "./find-stack.ts";

interface Flags extends WaitFlags {
  readonly force: boolean;
}

export const stackPromote: AnyCommand = defineCommand<Flags>({
  summary: "Promote the canaries of all services of a stack, and update their remaining tasks",
  argument: { name: "stack" },
  flags: {
    force: { kind: "switch", summary: "continue although a canary has failed or is not running" },
    ...waitFlags,
  },
  async run(context, { names: [stack], flags }) {
    const { client } = context;
    const held = findPromotable(stack, await findStackServices(context, stack));
    const [serviceId = "", ...otherServiceIds] = held.map(({ id }) => id);
    const force = flags.force === true;
    await client.call("PromoteUpdate", { serviceId, otherServiceIds, force });
    const wait = new StackWait(context, flags.quiet === true, context.timeoutMs, stack);
    for (const service of await findStackServices(context, stack)) {
      if (!held.some(({ id }) => id === service.id)) continue;
      // An older manager promotes one service for each request.
      if (hasCanaries(service))
        await client.call("PromoteUpdate", { serviceId: service.id, force });
      if (flags.quiet !== true) context.write(`Promoting service ${nameOf(service)}\n`);
      wait.addWritten(service);
    }
    if (flags.detach !== true) await wait.until(new Set(held.map(nameOf)), () => false);
  },
});

function findPromotable(stack: string, services: readonly Service[]): readonly Service[] {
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
      remedy: `deploy it again, or run 'swarmctl stack rollback ${stack}'`,
    });
  }
  const held = services.filter(hasCanaries);
  if (held.length > 0) return held;
  const remedy = `run 'swarmctl stack history ${stack}' to see its deployments`;
  throw new CliError("failed", { what, why: "none of its services has canaries", remedy });
}
