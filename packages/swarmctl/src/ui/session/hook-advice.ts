// The leader's advice for a failed hook ends with its output. The page and top also offer the way back.
import { adviseWayBack, chooseWayBack, type Problem } from "@swarmkit/spec/problems";
import { stackOf } from "@swarmkit/spec/stack";
import { readSwarm } from "../../client/load-state.ts";
import { skipFailure } from "../../client/rpc-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { hasFailedHook } from "../../view-model/advice/incidents.ts";

/** Costs no request unless a hook has failed. */
export async function adviseOnHooks(
  { client }: Pick<CommandContext, "client">,
  problems: readonly Problem[],
): Promise<readonly Problem[]> {
  const advised = await readSwarm(client, (state) =>
    problems.map((problem) => {
      const service = hasFailedHook(problem) && state.get("service", problem.objectId);
      const back = service && chooseWayBack(state, { service, stack: stackOf(service) });
      const { remedy } = (back && adviseWayBack(back)) || {};
      if (remedy === undefined) return problem;
      const reasons = problem.reasons.map((it) => ({
        ...it,
        remedy: `${it.remedy}; to go back, ${remedy}`,
      }));
      return { ...problem, reasons };
    }),
  ).catch(skipFailure);
  return advised ?? problems;
}
