import { expect, test } from "vitest";
import { aService } from "../../testing/builders.ts";
import { aStartedWorld, countingIds } from "../../testing/orchestration-world.ts";
import { planReplicated } from "./replicated/plan-replicated.ts";
import { RestartSupervisor } from "./restart/restart-supervisor.ts";
import { carryOut } from "./service-plan.ts";
import { addTaskAsItIs, setDesiredState } from "./writes.ts";

test("applying a stale plan is harmless", () => {
  const { harness, tasks } = aStartedWorldOfThree();
  const restarts = new RestartSupervisor({ newTaskId: countingIds("x") });
  const service = aService({ spec: { replicated: { replicas: 0 } } });
  harness.batch((store) => {
    const plan = planReplicated(store, service, (slot) => slot, 0);
    expect(plan.ended.map(({ desired }) => desired)).toEqual(["REMOVE", "REMOVE", "REMOVE"]);
    store.update((transaction) => {
      transaction.remove("task", tasks[0] ?? "");
      setDesiredState(transaction, tasks[1] ?? "", "ORPHANED");
    });
    const means = { restarts, newTaskId: countingIds("y"), addTask: addTaskAsItIs };
    carryOut(store, service, plan, { ...means, now: harness.now });
    expect(store.get("task", tasks[0] ?? "")).toBeUndefined();
    expect(store.get("task", tasks[1] ?? "")?.desiredState).toBe("ORPHANED");
    expect(store.get("task", tasks[2] ?? "")?.desiredState).toBe("REMOVE");
  });
});

function aStartedWorldOfThree() {
  const world = aStartedWorld(3);
  return { harness: world.harness, tasks: world.tasks().map(({ id }) => id) };
}
