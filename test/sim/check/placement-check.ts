// Checks the hard rules of the placement workload's services. It counts slots itself and does not read their policies.
import type { Task } from "../../../packages/proto/gen/types.ts";
import { isTerminal, isWanted } from "../../../packages/spec/src/index.ts";
import type { Commit, ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { Violation } from "../engine/world.ts";
import { zoneOf } from "../machine/node-resources.ts";

export const zoneSlotsMax = 2;

export function checkPlacement({ events }: Commit, view: ReadView): void {
  const names = new Set(
    events.flatMap(({ object, table }) =>
      table === "task" ? [object.serviceAnnotations.name] : [],
    ),
  );
  if (names.has("apart") || names.has("shy")) {
    expectAtMost(1, "anti-affinity", listPlaced(view, ["apart", "shy"]), ({ nodeId }) => nodeId);
  }
  if (names.has("capped"))
    expectAtMost(zoneSlotsMax, "zone limit", listPlaced(view, ["capped"]), ({ nodeId }) =>
      zoneOf(nodeId),
    );
}

function listPlaced(view: ReadView, names: readonly string[]): readonly Task[] {
  return names
    .flatMap((name) => view.find("service", { by: "name", name }))
    .flatMap(({ id }) => view.find("task", { by: "service", serviceId: id }))
    .filter((task) => task.nodeId !== "" && isWanted(task) && !isTerminal(task.status.state));
}

function expectAtMost(
  limit: number,
  rule: string,
  tasks: readonly Task[],
  placeOf: (task: Task) => string,
): void {
  for (const [place, own] of Map.groupBy(tasks, placeOf)) {
    const slots = new Set(
      own.map(({ serviceAnnotations, slot }) => `${serviceAnnotations.name}.${slot}`),
    );
    if (slots.size > limit) throw new Violation(rule, `${place} has ${[...slots].join(" and ")}`);
  }
}
