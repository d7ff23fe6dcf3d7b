// The page's queries and actions, in a simulated swarm's time.
import { withCommands } from "../../../packages/swarmctl/src/commands/with-session.ts";
import type { CommandContext } from "../../../packages/swarmctl/src/operations/command/context.ts";
import { applyAction, planAction } from "../../../packages/swarmctl/src/ui/session/actions.ts";
import { createQueries } from "../../../packages/swarmctl/src/ui/session/queries.ts";
import type { Action } from "../../../packages/swarmctl/src/view-model/actions.ts";
import { describeChange } from "../../../packages/swarmctl/src/view-model/steps.ts";
import type { DeployWorld } from "./deploy-world.ts";

const queries = createQueries({ isReadOnly: false, drafts: new Map() });

export function openPage(world: DeployWorld) {
  const context = withCommands({
    client: world.connect(),
    signal: new AbortController().signal,
    now: () => world.swarm.now,
    nowMs: world.swarm.now,
    pause: (delayMs: number) => world.wait(Math.min(delayMs, 1000)),
    findPlace: () => ({}),
    contexts: {},
    hosts: {},
  } as unknown as CommandContext);
  const plan = async (action: Action) => {
    const { basis, steps } = await planAction(context, action);
    const lines = steps.map((it) =>
      it.kind === "change" ? describeChange(it) : "text" in it && it.text,
    );
    return {
      lines,
      apply: async (onStep?: () => void) =>
        (await applyAction(context, action, basis, onStep)).verdict,
    };
  };
  const card = async () => (await queries.stacks(context, { names: ["shop"] }, undefined)).rows[0];
  return { context, plan, card, queries };
}
