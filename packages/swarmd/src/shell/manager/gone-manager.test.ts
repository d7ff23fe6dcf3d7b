// What the transport knows of another manager reaches the agents.
import { services } from "@swarmkit/proto";
import { expect, onTestFinished, test } from "vitest";
import { goneManagerWeight, managerGoneMs, managerWeight } from "../../core/dispatcher/limits.ts";
import { type Clock, systemClock } from "../base/clock.ts";
import { RpcClient } from "../grpc/client/client.ts";
import { RealManagers } from "./testing/real-managers.ts";

const { Control, Dispatcher } = services;

/** The machine's time, and what a test skips. */
class SkippingClock implements Clock {
  #skippedMs = 0;
  readonly #rearms = new Set<() => void>();

  now(): number {
    return systemClock.now() + this.#skippedMs;
  }

  setTimer(atMs: number, fire: () => void): () => void {
    let cancel = (): void => undefined;
    const rearm = (): void => {
      cancel();
      cancel = systemClock.setTimer(atMs - this.#skippedMs, () => {
        this.#rearms.delete(rearm);
        fire();
      });
    };
    this.#rearms.add(rearm);
    rearm();
    return () => {
      this.#rearms.delete(rearm);
      cancel();
    };
  }

  skip(durationMs: number): void {
    this.#skippedMs += durationMs;
    for (const rearm of this.#rearms) rearm();
  }
}

test("agents are notified when a manager has been unreachable for a long time", async () => {
  const clock = new SkippingClock();
  const swarm = await RealManagers.bootstrap({ clock });
  onTestFinished(() => swarm.stop());
  const { manager, nodeId } = await swarm.join();
  const third = await swarm.join();
  const control = new RpcClient(swarm.first.socket, { kind: "local" });
  onTestFinished(() => control.close());
  const untilItIs = async (reachability: string): Promise<void> => {
    for (;;) {
      const { node } = await control.call(Control.GetNode, { nodeId }, { timeoutMs: 10_000 });
      if (node?.managerStatus?.reachability === reachability) return;
    }
  };
  await untilItIs("REACHABLE");
  const left = new AbortController();
  onTestFinished(() => left.abort());
  const messages = control.stream(Dispatcher.Session, { sessionId: "" }, left.signal);
  let isStopped = false;
  let weights: Record<string, number> = {};
  for await (const { managers } of messages) {
    weights = Object.fromEntries(managers.map(({ peer, weight }) => [peer?.nodeId, weight]));
    if (weights[nodeId] !== managerWeight) break;
    if (isStopped) continue;
    isStopped = true;
    await manager.stop();
    await untilItIs("UNREACHABLE");
    clock.skip(managerGoneMs);
  }
  expect(weights).toEqual({
    [swarm.first.nodeId]: managerWeight,
    [third.nodeId]: managerWeight,
    [nodeId]: goneManagerWeight,
  });
});
