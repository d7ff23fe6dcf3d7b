// Two machines with the same state directory, and one machine that only looks like two.
import { beforeEach, describe, expect, test } from "vitest";
import { aCluster, aNode, aTask } from "../../testing/builders.ts";
import { DispatcherWorld } from "../../testing/dispatcher-world.ts";
import { isSpareSessionId } from "../model/spare-session.ts";
import { registrationWindowMs } from "./limits.ts";

let world: DispatcherWorld;
/** All that was to be done, in order. */
let kinds: string[];

beforeEach(() => {
  world = startWorld();
});

function startWorld(): DispatcherWorld {
  const started = new DispatcherWorld();
  started.harness.create("cluster", aCluster());
  started.harness.create("node", aNode({ id: "node-1", status: { state: "UNKNOWN" } }));
  started.harness.create(
    "task",
    aTask({ id: "task-1", nodeId: "node-1", status: { state: "ASSIGNED" } }),
  );
  started.harness.start();
  kinds = [];
  return started;
}

/** A machine as the manager sees it: it comes with the last session that it was given. */
class FakeMachine {
  sessionId = "";
  readonly #hostname: string;

  constructor(hostname: string) {
    this.#hostname = hostname;
  }

  /** Registers; with `isHeard` it gets the answer, and beats. */
  register(isHeard = true): this {
    const { hostname, ...description } = aNode({ description: { hostname: this.#hostname } })
      .description ?? { hostname: "", fips: false, csiInfo: [] };
    const streamId = world.proposeSession("node-1", {
      sessionId: this.sessionId,
      address: `at ${this.#hostname}`,
      description: { ...description, hostname },
    });
    world.harness.settle();
    for (const effect of world.take()) {
      kinds.push(effect.kind);
      if (effect.streamId !== streamId || effect.kind !== "session-message" || !isHeard) continue;
      this.sessionId = effect.message.sessionId;
      this.beat();
    }
    return this;
  }

  beat(): boolean {
    const call = { nodeId: "node-1", sessionId: this.sessionId };
    return world.dispatcher.heartbeat(call, world.harness.now).ok;
  }

  /** The tasks of a new assignments stream; undefined when there is none to be had. */
  tasks(): readonly (string | undefined)[] | undefined {
    const streamId = world.openAssignments("node-1", this.sessionId);
    const message = world
      .take()
      .flatMap((effect) =>
        effect.streamId === streamId && effect.kind === "assignments-message" ? effect.message : [],
      )[0];
    return message?.changes.flatMap(({ assignment }) => assignment?.task?.id ?? []);
  }
}

function clone(): readonly [FakeMachine, FakeMachine] {
  const original = new FakeMachine("one").register();
  const copy = new FakeMachine("two").register();
  original.register();
  copy.register();
  return [original, copy];
}

describe("two machines with the same node identity", () => {
  test("only one gets the tasks while both are connected", () => {
    const [original, copy] = clone();
    expect(isSpareSessionId(copy.sessionId)).toBe(true);
    expect([original.tasks(), copy.tasks()]).toEqual([["task-1"], []]);
    for (let round = 0; round < 10; round += 1) {
      world.harness.advance(5000);
      expect([original.beat(), copy.beat()]).toEqual([true, true]);
    }
    // A connection that breaks changes nothing.
    copy.register();
    original.register();
    expect([original.tasks(), copy.tasks()]).toEqual([["task-1"], []]);
    expect(kinds.filter((kind) => kind === "clone-found")).toHaveLength(1);
  });

  test("the node reports the clone's address until the clone is gone", () => {
    const [original] = clone();
    const { description, status } = world.node("node-1");
    expect([description?.hostname, status.addr, status.state]).toEqual(["one", "at one", "READY"]);
    expect(status.message).toMatch(
      /^two \(at two\) is a clone of this node and will receive no tasks/,
    );
    for (let round = 0; round < 5; round += 1) {
      world.harness.advance(5000);
      original.beat();
    }
    expect(world.node("node-1").status.message).toBe("");
  });

  test("the original keeps the tasks, whichever connects faster", () => {
    const original = new FakeMachine("one").register();
    world.harness.advance(registrationWindowMs + 1);
    const copy = new FakeMachine("two").register(false);
    // It comes back before the copy has used its session.
    original.register();
    copy.register();
    original.register();
    copy.register();
    original.register();
    copy.register();
    expect([original.tasks(), copy.tasks()]).toEqual([["task-1"], []]);
  });

  test("the clone cannot report task status", () => {
    const [, copy] = clone();
    const call = { nodeId: "node-1", sessionId: copy.sessionId };
    expect(world.report(call, "task-1", { state: "FAILED" }).ok).toBe(true);
    expect(world.harness.get("task", "task-1").status.state).toBe("ASSIGNED");
  });

  test("the clone takes over when the original is lost", () => {
    const [, copy] = clone();
    for (let round = 0; round < 5; round += 1) {
      world.harness.advance(5000);
      copy.beat();
    }
    expect(world.node("node-1").status.state).toBe("DOWN");
    expect(copy.register().tasks()).toEqual(["task-1"]);
  });

  test("a new leader recognizes the clone even if it registers first", () => {
    const [original, copy] = clone();
    world = startWorld();
    copy.register();
    original.register();
    expect([original.tasks(), copy.tasks()]).toEqual([["task-1"], []]);
  });
});

describe("a single machine is not mistaken for a clone", () => {
  const expectOne = (machine: FakeMachine): void => {
    expect(kinds).not.toContain("clone-found");
    expect(machine.tasks()).toEqual(["task-1"]);
  };

  test("when it restarts repeatedly", () => {
    let machine = new FakeMachine("one").register();
    for (let round = 0; round < 10; round += 1) {
      world.harness.advance(registrationWindowMs + 1);
      machine = new FakeMachine("one").register();
    }
    expectOne(machine);
  });

  test("when responses are lost, and it reconnects with an older session each time", () => {
    const machine = new FakeMachine("one").register();
    const { sessionId } = machine;
    for (let round = 0; round < 10; round += 1) {
      world.harness.advance(registrationWindowMs + 1);
      new FakeMachine("one").register(false);
      machine.register(false);
    }
    expect(machine.sessionId).toBe(sessionId);
    world.harness.advance(registrationWindowMs + 1);
    expectOne(machine.register());
  });

  test("when an old request arrives late", () => {
    const late = new FakeMachine("one").register();
    const machine = new FakeMachine("one").register();
    late.register(false);
    world.harness.advance(registrationWindowMs + 1);
    expectOne(machine.register());
  });
});
