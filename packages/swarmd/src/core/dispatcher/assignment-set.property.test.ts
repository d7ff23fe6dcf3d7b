import { getCodec } from "@swarmkit/proto";
import type { Assignment, AssignmentsMessage, Task, TaskState } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { AssignmentSet } from "./assignment-set.ts";

const secretIds = ["s1", "s2", "s3"];
const configIds = ["c1", "c2"];
const states: readonly TaskState[] = ["ASSIGNED", "ACCEPTED", "RUNNING", "COMPLETE"];

type Step =
  | {
      readonly kind: "create";
      readonly secrets: readonly string[];
      readonly configs: readonly string[];
    }
  /** Of the tasks that there are, the one at this place. */
  | { readonly kind: "advance" | "remove"; readonly at: number }
  | { readonly kind: "send" };

const steps: fc.Arbitrary<Step> = fc.oneof(
  fc.record({
    kind: fc.constant("create" as const),
    secrets: fc.subarray(secretIds),
    configs: fc.subarray(configIds),
  }),
  fc.record({ kind: fc.constantFrom("advance" as const, "remove" as const), at: fc.nat(4) }),
  fc.constant({ kind: "send" } as const),
);

/** One node with what it was told to have. */
class World {
  readonly #harness = new ComponentHarness([]);
  readonly #set = new AssignmentSet("n1");
  readonly held = new Set<string>();
  #tasksCount = 0;

  constructor() {
    const spec = (name: string) => ({ annotations: { name } });
    const secrets = secretIds.map((id) => getCodec("Secret").create({ id, spec: spec(id) }));
    const configs = configIds.map((id) => getCodec("Config").create({ id, spec: spec(id) }));
    this.#harness.create("secret", ...secrets);
    this.#harness.create("config", ...configs);
  }

  do(step: Step): void {
    if (step.kind === "send") this.#send();
    else if (step.kind === "create") this.#create(step);
    else this.#change(step.kind, this.#tasks[step.at]);
  }

  /** What the tasks of the node that have not ended name. */
  get needed(): ReadonlySet<string> {
    const live = this.#tasks.filter(({ status }) => !isTerminal(status.state));
    return new Set(live.flatMap(referencesOf));
  }

  get #tasks(): readonly Task[] {
    return this.#harness.view.find("task", { by: "node", nodeId: "n1" });
  }

  #create({ secrets, configs }: Step & { readonly kind: "create" }): void {
    this.#tasksCount += 1;
    const id = `t${this.#tasksCount}`;
    const container = {
      secrets: secrets.map((secretId) => ({ secretId })),
      configs: configs.map((configId) => ({ configId })),
    };
    const task = aTask({ id, nodeId: "n1", status: { state: "ASSIGNED" }, spec: { container } });
    this.#harness.create("task", task);
    this.#set.note(this.#harness.get("task", id));
  }

  #change(kind: "advance" | "remove", task: Task | undefined): void {
    if (task === undefined) return;
    if (kind === "remove") {
      this.#harness.remove("task", task.id);
      this.#set.noteRemoved(task.id);
    } else {
      const state = states[states.indexOf(task.status.state) + 1] ?? task.status.state;
      this.#harness.patch("task", task.id, { status: { ...task.status, state } });
      this.#set.note(this.#harness.get("task", task.id));
    }
  }

  #send(): void {
    const message = this.#set.toMessage(this.#harness.view);
    if (message !== undefined) this.#apply(message);
  }

  /** As an agent does that takes one change after the other. */
  #apply({ changes }: AssignmentsMessage): void {
    for (const { action, assignment } of changes) {
      const id = dependencyOf(assignment);
      if (id !== undefined && action === "UPDATE") this.held.add(id);
      if (id !== undefined && action === "REMOVE") this.held.delete(id);
      const task = action === "UPDATE" ? assignment?.task : undefined;
      if (task === undefined || isTerminal(task.status.state)) continue;
      const missing = referencesOf(task).filter((reference) => !this.held.has(reference));
      expect(missing, `task ${task.id} came before what it needs`).toEqual([]);
    }
  }
}

test("a node gets exactly the secrets and configs of its tasks, before the tasks", async () => {
  await fc.assert(
    fc.property(fc.array(steps, { maxLength: 40 }), (history) => {
      const world = new World();
      for (const step of history) {
        world.do(step);
        if (step.kind === "send") expect(world.held).toEqual(world.needed);
      }
    }),
    { numRuns: 300 },
  );
});

function dependencyOf(assignment: Assignment | undefined): string | undefined {
  return assignment?.secret?.id ?? assignment?.config?.id;
}

function referencesOf({ spec }: Task): readonly string[] {
  const { secrets = [], configs = [] } = spec.container ?? {};
  return [...secrets.map(({ secretId }) => secretId), ...configs.map(({ configId }) => configId)];
}
