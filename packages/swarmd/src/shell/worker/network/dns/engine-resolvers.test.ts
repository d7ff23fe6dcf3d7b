import type { Socket } from "node:dgram";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { EngineResolvers } from "./engine-resolvers.ts";
import type { RedirectedContainer } from "./redirected-container.ts";

test("queries are forwarded while the rules are rewritten after a slow response", async () => {
  const clock = new ManualClock();
  clock.advance(60_000);
  const container = {
    ready: Promise.resolve(),
    settled: Promise.resolve(),
    // nft can take seconds on a busy host.
    refresh() {
      this.settled = new Promise<void>(() => {});
      return this.settled;
    },
  };
  const sent: string[] = [];
  const socket = { send: (query: Buffer) => sent.push(query.subarray(2).toString()) };
  const route = {
    container: container as unknown as RedirectedContainer,
    socket: socket as unknown as Socket,
    address: "10.0.1.5",
    namespace: "network",
  };
  const resolvers = new EngineResolvers(clock);
  void resolvers.ask(Buffer.from("..slow"), "udp", route);
  await setImmediate();
  clock.advance(500);
  void resolvers.ask(Buffer.from("..next"), "udp", route);
  await setImmediate();
  expect(sent).toEqual(["slow", "next"]);
});
