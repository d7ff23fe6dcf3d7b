import { createSocket } from "node:dgram";
import { expect, test } from "vitest";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { PathQueries } from "./path-queries.ts";

test("a probe is unanswered if the node has left the network and closed the socket", async () => {
  const queries = new PathQueries(new ManualClock({ isEager: true }));
  expect(await queries.ask(createSocket("udp4").close(), "127.0.0.1")).toBe(false);
});

test("a response counts whatever its source port is", async () => {
  const queries = new PathQueries(new ManualClock());
  const send = (message) => queries.hear(message, { address: "10.0.0.3", port: 417 });
  expect(await queries.ask({ send }, "10.0.0.3")).toBe(true);
});
