import { expect, test } from "vitest";
import { aCluster, aNode, aTask, testEpoch } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";
import type { DispatcherEffects } from "./effects.ts";
import { LeaderDispatcher } from "./leader-dispatcher.ts";

const nodeId = "node-1";
const stopped = { code: "aborted", message: "dispatcher is stopped" };

/** A manager whose quorum answers when it is told to. */
class World {
  readonly harness = new ComponentHarness([]);
  /** What came of Assignments, oldest first. */
  readonly effects: DispatcherEffects[] = [];
  #reads: ((fresh: Outcome<ReadView>) => void)[] = [];
  readonly dispatcher = new LeaderDispatcher({
    ids: () => "session-1",
    prng: () => 0.5,
    leaderId: "manager-1",
    now: () => testEpoch,
    store: {
      view: () => this.harness.view,
      batch: (run) => {
        this.harness.batch(run);
        this.harness.settle();
        return true;
      },
      readFresh: (done) => this.#reads.push(done),
    },
  });

  constructor() {
    this.harness.create("cluster", aCluster());
    this.harness.create("node", aNode({ id: nodeId }));
    this.harness.create("task", aTask({ nodeId, status: { state: "ASSIGNED" } }));
  }

  /** The node registers, and asks what it is to run; answers the number of that stream. */
  askForAssignments(): number {
    const { dispatcher } = this;
    const node = { nodeId, address: "10.0.0.1", description: undefined, sessionId: "" };
    dispatcher.openSession({ ...node, streamId: dispatcher.nextStreamId() });
    const streamId = dispatcher.nextStreamId();
    const input = { nodeId, sessionId: "session-1", streamId };
    dispatcher.openAssignments(input, (effects) => this.effects.push(effects));
    return streamId;
  }

  answerReads(answer: Outcome<ReadView> = succeed(this.harness.view)): void {
    for (const done of this.#reads.splice(0)) done(answer);
  }
}

test("assignments are sent only after a quorum confirms leadership", () => {
  const world = new World();
  world.dispatcher.start();
  const streamId = world.askForAssignments();
  expect(world.effects).toEqual([]);
  world.answerReads();
  expect(world.effects).toMatchObject([[{ kind: "assignments-message", streamId }]]);
});

test("nothing is sent to a node that has disconnected meanwhile", () => {
  const world = new World();
  world.dispatcher.start();
  world.dispatcher.closeStream(world.askForAssignments());
  world.answerReads();
  expect(world.effects).toEqual([]);
});

test("a node is disconnected if no quorum confirms leadership, or leadership is lost", () => {
  const world = new World();
  world.dispatcher.start();
  const streamId = world.askForAssignments();
  world.answerReads(refuse("unavailable", "no quorum"));
  world.askForAssignments();
  world.dispatcher.stop();
  world.answerReads();
  expect(world.effects).toMatchObject([
    [{ kind: "close", streamId, code: "unavailable", message: "no quorum" }],
    [{ kind: "close", ...stopped }],
  ]);
});

test("a follower rejects all agent requests", () => {
  const { dispatcher } = new World();
  const call = { nodeId, sessionId: "session-1" };
  const session = { ...call, streamId: 1, address: "10.0.0.1", description: undefined };
  expect(dispatcher.openSession(session)).toEqual([{ kind: "close", streamId: 1, ...stopped }]);
  for (const refused of [
    dispatcher.heartbeat(call),
    dispatcher.updateTaskStatus({ ...call, updates: [] }),
    dispatcher.updateVolumeStatus({ ...call, updates: [] }),
  ]) {
    expect(refused).toMatchObject({ ok: false, ...stopped });
  }
  expect([dispatcher.tick(), dispatcher.nextDeadline()]).toEqual([[], undefined]);
});
