import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { EndpointMap } from "../../../core/network/endpoint-map.ts";
import { aCarriedNetwork } from "../../../testing/endpoint-world.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import type { EndpointSource } from "../executor/port.ts";
import { EndpointFeed } from "./endpoint-feed.ts";

test("the first part of a split message is discarded if the stream fails before the rest", async () => {
  const [clock, map] = [new ManualClock(), new EndpointMap()];
  const message = (index: number, id: string, hasMore = false) =>
    getCodec("EndpointsMessage").create({ index, hasMore, networks: [aCarriedNetwork({ id })] });
  const streams = [[message(1, "first"), message(2, "partial", true)], [message(3, "next")]];
  const indexes: number[] = [];
  const source: Partial<EndpointSource> = {
    async *followEndpoints({ index }) {
      indexes.push(index);
      yield* streams.shift() ?? [];
      throw new Error("connection reset");
    },
  };
  const ignore = () => undefined;
  const feed = new EndpointFeed({
    map,
    clock,
    log: silentLogger,
    changed: ignore,
    unserved: ignore,
  });
  feed.follow(source as EndpointSource);
  clock.advance(await clock.untilTimer());
  await clock.untilTimer();
  feed.stop();
  expect([indexes, [...map.networks.keys()]]).toEqual([
    [0, 1],
    ["first", "next"],
  ]);
  expect(clock.nextTimer()).toBeUndefined();
});
