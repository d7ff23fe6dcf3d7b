import * as fc from "fast-check";
import { expect, test } from "vitest";
import { aNode, aTask } from "../../testing/builders.ts";
import { LogWorld } from "../../testing/log-world.ts";
import { attemptsMax, connectMsMax, silenceMsMax } from "./limits.ts";

const nodeIds = ["n1", "n2", "n3"] as const;

/** Longer than any node can make a subscription wait that is left alone. */
const patienceMs = (attemptsMax + 1) * (connectMsMax + silenceMsMax);

type Act = (world: LogWorld, streams: Streams) => void;

/** Open streams by the node that they are of. */
interface Streams {
  readonly listeners: Map<string, number>;
  readonly outputs: Map<string, number>;
}

const anAct: fc.Arbitrary<Act> = fc
  .tuple(
    fc.constantFrom(...nodeIds),
    fc.constantFrom("listen", "hang-up", "send", "break", "finish", "down", "up", "subscribe"),
    fc.integer({ min: 0, max: 20_000 }),
  )
  .map(([nodeId, kind, waitMs]) => (world, { listeners, outputs }) => {
    const [listener, output] = [listeners.get(nodeId), outputs.get(nodeId)];
    const setState = (state: "DOWN" | "READY"): void =>
      world.harness.patch("node", nodeId, { status: { ...aNode().status, state } });
    if (kind === "listen") listeners.set(nodeId, world.listen(nodeId));
    if (kind === "hang-up" && listener !== undefined) world.hangUp(listener);
    if (kind === "send") {
      const options = output === undefined ? {} : { streamId: output };
      const { streamId, outcome } = world.publish(nodeId, `task-${nodeId}`, ["line\n"], options);
      if (outcome.ok) world.delivered(streamId);
      outputs.set(nodeId, streamId);
    }
    if ((kind === "break" || kind === "finish") && output !== undefined) {
      world.endOutput(output, { isWhole: kind === "finish" });
      outputs.delete(nodeId);
    }
    if (kind === "down") setState("DOWN");
    if (kind === "up") setState("READY");
    if (kind === "subscribe") world.subscribe({ serviceIds: ["service-1"] });
    world.harness.advance(waitMs);
  });

test("without follow, log streams always end and no subscription leaks, whatever nodes do", async () => {
  await fc.assert(
    fc.property(fc.array(anAct, { maxLength: 30 }), (acts) => {
      const world = new LogWorld();
      const ids = nodeIds.map((id) => aNode({ id }));
      world.harness.create("node", ...ids);
      for (const nodeId of nodeIds) {
        const task = aTask({ id: `task-${nodeId}`, nodeId, status: { state: "RUNNING" } });
        world.harness.create("task", task);
      }
      const streams: Streams = { listeners: new Map(), outputs: new Map() };
      const subscriber = world.subscribe({ serviceIds: ["service-1"] });
      for (const act of acts) act(world, streams);
      world.harness.advance(patienceMs);
      expect(world.ended.has(subscriber)).toBe(true);
      expect(world.broker.nextDeadline()).toBeUndefined();
      for (const nodeId of nodeIds) {
        // What it was told before it hung up for good, it forgets with its session.
        const listener = world.listen(nodeId);
        expect(world.toldOn(listener)).toEqual([]);
      }
    }),
  );
});
