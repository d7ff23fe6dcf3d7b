import { defaultStickyVolumesPolicy } from "@swarmkit/spec/policies";
import { formatAdvice } from "@swarmkit/spec/text";
import type { CommandContext } from "../../operations/command/context.ts";
import type { NetworkPlan } from "./network-checks.ts";
import { orWarn } from "./release-checks.ts";
import { checkInterruption } from "./survey-hosts.ts";

const risk = "if a node fails, its tasks restart on another node with empty volumes";

/** Returns the swarm's new default for sticky volumes, or undefined to leave it as it is. `given` is the flag. */
export async function chooseStickyVolumes(
  context: CommandContext,
  { nodes, plan, swarm }: NetworkPlan,
  given: boolean | undefined,
): Promise<boolean | undefined> {
  // A restored swarm brings its own choice.
  if (plan.kit !== undefined) return given;
  const isNew = plan.swarmId === undefined;
  const addsSecond = nodes.length < 2 && plan.hosts.some(({ membership }) => membership === "join");
  if (!isNew && !addsSecond && given === undefined) return undefined;
  const cluster = isNew ? undefined : await orWarn(context, swarm.loadCluster());
  const chosen = cluster?.spec.annotations.labels[defaultStickyVolumesPolicy.label];
  if (given !== undefined) return chosen === String(given) ? undefined : given;
  if (chosen !== undefined) return undefined;
  if (context.confirm === undefined) {
    const remedy =
      "to make them wait for their data, run 'swarmctl cluster update --sticky-volumes'";
    if (addsSecond) context.tell(`Warning: ${formatAdvice({ cause: risk, remedy })}\n`);
    return undefined;
  }
  context.tell(
    `With sticky volumes, a task waits for the node that has its data. Otherwise, ${risk}.\n`,
  );
  const answer = await context.confirm("Use sticky volumes?", true);
  checkInterruption(context);
  return answer;
}
