import type { Task, TaskState } from "@swarmkit/proto/types";
import { expect, it } from "vitest";
import { aNode, aTask } from "../../testing/builders.ts";
import { DispatcherWorld } from "../../testing/dispatcher-world.ts";

/** An agent that knows no Assignments. */
class OldAgent {
  readonly world = new DispatcherWorld();
  readonly sessionId: string;

  constructor() {
    this.world.harness.create("node", aNode(), aNode({ id: "node-2" }));
    this.world.harness.start();
    this.sessionId = this.world.register("node-1");
  }

  open(): number {
    return this.world.openAssignments("node-1", this.sessionId, "tasks");
  }

  add(id: string, state: TaskState, nodeId = "node-1"): void {
    this.world.harness.create("task", aTask({ id, nodeId, status: { state } }));
  }

  setState(id: string, state: TaskState): void {
    const { status } = this.world.harness.get("task", id);
    this.world.harness.patch("task", id, { status: { ...status, state } });
  }

  /** Each list since the last call, by the tasks' ids. */
  take(): readonly (readonly string[])[] {
    return this.world.take().flatMap((effect) => {
      return effect.kind === "tasks-message"
        ? [effect.message.tasks.map(({ id }: Task) => id)]
        : [];
    });
  }
}

it("a legacy agent gets the node's tasks from ASSIGNED on, in full at each change", () => {
  const agent = new OldAgent();
  agent.add("a", "RUNNING");
  agent.add("b", "PENDING");
  agent.add("other", "RUNNING", "node-2");
  agent.open();
  expect(agent.take()).toEqual([["a"]]);
  agent.setState("b", "ASSIGNED");
  agent.world.harness.advance(1000);
  expect(agent.take()).toEqual([["a", "b"]]);
  agent.world.harness.remove("task", "a");
  agent.world.harness.advance(1000);
  expect(agent.take()).toEqual([["b"]]);
});

it("a legacy agent gets an empty list when it has no tasks", () => {
  const agent = new OldAgent();
  agent.open();
  expect(agent.take()).toEqual([[]]);
});

it("a legacy agent's own reports are not echoed", () => {
  const agent = new OldAgent();
  agent.add("a", "ASSIGNED");
  agent.open();
  agent.take();
  agent.setState("a", "RUNNING");
  agent.world.harness.advance(1000);
  expect(agent.take()).toEqual([]);
  agent.world.harness.patch("task", "a", { desiredState: "SHUTDOWN" });
  agent.world.harness.advance(1000);
  expect(agent.take()).toEqual([["a"]]);
});

it("simultaneous changes are sent as one list", () => {
  const agent = new OldAgent();
  agent.open();
  agent.add("a", "ASSIGNED");
  agent.take();
  agent.add("b", "ASSIGNED");
  agent.add("c", "ASSIGNED");
  agent.world.harness.remove("task", "b");
  agent.world.harness.advance(1000);
  expect(agent.take()).toEqual([["a", "c"]]);
});

it("the task list requires the session ID", () => {
  const agent = new OldAgent();
  agent.world.openAssignments("node-1", "another", "tasks");
  expect(agent.world.take()).toMatchObject([{ kind: "close", message: "session invalid" }]);
});
