import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { silentLogger } from "../../../base/log.ts";
import type { EndpointSource } from "../../executor/port.ts";
import { GatewaySubscription } from "./gateway-subscription.ts";

test("the proxy gets no configuration that lacks certificates if the stream fails between its parts", async () => {
  const message = (index: number, fingerprints: string[], fingerprint: string) =>
    getCodec("GatewayMessage").create({ index, fingerprints, certificates: [{ fingerprint }] });
  const wanted = ["a", "b", "c"];
  const streams = [
    [message(1, ["a"], "a"), message(2, wanted, "b")],
    wanted.map((fingerprint) => message(2, wanted, fingerprint)),
  ];
  const source: Partial<EndpointSource> = {
    async *followGateway() {
      yield* streams.shift() ?? [];
      throw new Error("connection reset");
    },
  };
  const clock = new ManualClock();
  const applied: unknown[] = [];
  const subscription = new GatewaySubscription({
    clock,
    log: silentLogger,
    changed: () => {
      applied.push(subscription.current?.certificates.map(({ fingerprint }) => fingerprint));
    },
  });
  subscription.follow(source as EndpointSource);
  clock.advance(await clock.untilTimer());
  await clock.untilTimer();
  subscription.follow(undefined);
  expect(applied).toEqual([["a"], wanted]);
  expect([subscription.current?.index, clock.nextTimer()]).toEqual([2, undefined]);
});
