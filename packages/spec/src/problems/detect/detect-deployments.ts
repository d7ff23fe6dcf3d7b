// Deployments that only another command can finish.

import {
  type DeploymentRecord,
  deploymentRecords,
  findOwnRevision,
  isUnfinished,
  keptNamesMax,
} from "../../deployments/records.ts";
import { stackOf } from "../../stack/labels.ts";
import { listRecords, type SwarmState } from "../../swarm-state.ts";
import { advise } from "../../text/action.ts";
import { wireTexts } from "../../text/wire-texts.ts";
import type { Verdicts } from "../problem.ts";
import type { Reason } from "../reason.ts";
import type { SwarmFacts } from "../swarm-facts.ts";
import { adviseWayBack, chooseWayBack } from "../way-back.ts";

export function detectInterruptions({ state }: SwarmFacts): Verdicts<"deployment-interrupted"> {
  const code = "deployment-interrupted";
  return [...listRecords(state, deploymentRecords)].flatMap(
    ([name, record]): Verdicts<typeof code> => {
      // The problem ends when the next attempt has made its changes, and not when it starts.
      if (record.state === "running" && isUnfinished(record))
        return [{ undecided: `${code}/${name}` }];
      if (record.state !== "interrupted" || isRemoved(state, name)) return [];
      const { noun, ...reason } = explain(state, name, record);
      const title = `The ${noun} of stack ${name} was interrupted`;
      return [
        {
          code,
          kind: "stack",
          name,
          severity: "error",
          title,
          reasons: [reason],
          changedAt: record.startedAt,
        },
      ];
    },
  );
}

/** Docker's clients remove a stack without its records. */
function isRemoved(state: SwarmState, stack: string): boolean {
  return (["service", "network", "secret", "config"] as const).every((table) =>
    state.find(table, { by: "all" }).every((object) => stackOf(object) !== stack),
  );
}

function explain(
  state: SwarmState,
  stack: string,
  record: DeploymentRecord,
): Reason & { readonly noun: string } {
  const { cause, changed, pending } = record;
  if (cause === "remove")
    return {
      noun: "removal",
      why: `these may remain: ${pending.join(", ")}`,
      ...advise({ kind: "remove-stack", name: stack }, (it) => `run ${it} again`),
    };
  const exists = (name: string): boolean => state.find("service", { by: "name", name }).length > 0;
  const groups = {
    "on the new version": changed.filter(exists),
    "on the old version": pending.filter(exists),
    "not created yet": pending.filter((name) => !exists(name)),
    removed: changed.filter((name) => !exists(name)),
  };
  const lists = Object.entries(groups).filter(([, names]) => names.length > 0);
  const more =
    Math.max(changed.length, pending.length) >= keptNamesMax ? ["others are not listed"] : [];
  const why = [...lists.map(([label, names]) => `${label}: ${names.join(", ")}`), ...more].join(
    "; ",
  );
  const [verb, , target = ""] = cause.split(" ");
  if (verb === "rollback")
    return {
      noun: "rollback",
      why,
      ...advise(
        { kind: "rollback-stack", name: stack, revision: Number(target) },
        (it) => `run ${it} to finish it`,
      ),
    };
  // The state of a stack that existed before would be revision 1.
  const isFirst = findOwnRevision(state, stack, record)?.number === 1;
  const otherWay = isFirst
    ? `run 'swarmctl stack rm ${stack}' to go back`
    : "deploy the earlier files, but keep the present image of each service with data";
  const back = adviseWayBack(
    chooseWayBack(state, { stack, isInterrupted: true }),
    (run) => `run ${run} to go back`,
  );
  const remedy = wireTexts.repeatDeployment.format(stack, back?.remedy ?? otherWay);
  return { noun: "deployment", why, remedy };
}
