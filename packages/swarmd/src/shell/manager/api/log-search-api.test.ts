import { once } from "node:events";
import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { AccessWorld, aUser } from "../../../testing/access-world.ts";
import { aNode, aTask } from "../../../testing/builders.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { encodeFrame } from "../../log-search/frames.ts";
import { LogSearchApi } from "./log-search-api.ts";

const toFrame = (source) =>
  encodeFrame(getCodec("SearchLogsResponse").create({ source: { serviceName: "web", ...source } }));

function start(answer) {
  const [world, clock] = [new AccessWorld(), new ManualClock()];
  const engine = { labels: { "swarmkit.ts.features": "log-search" } };
  world.add("node", aNode({ id: "n1", description: { hostname: "one", engine } }));
  world.add("task", aTask({ id: "foreign", nodeId: "n2" }));
  const callNode = async (_id, _call, signal) => ({ body: answer(signal) });
  const api = new LogSearchApi({ store: world.store, clock, callNode });
  const request = getCodec("SearchLogsRequest").create({ serviceNames: ["web"] });
  const search = (name = "ann") =>
    api.search(request, {
      caller: { principal: aUser({ name }) },
      signal: new AbortController().signal,
    });
  return { clock, search };
}

test("a node cannot answer for another node, or for a service that was not selected", async () => {
  const sources = [{ taskId: "foreign" }, { serviceName: "db" }, { taskId: "own", nodeId: "n2" }];
  const { search } = start(() => sources.map(toFrame));
  expect(await Array.fromAsync(search())).toMatchObject([
    { source: { taskId: "own", nodeId: "n1" } },
  ]);
});

test("a silent node is named, but a slow reader does not count as silence", async () => {
  const { clock, search } = start(async function* (signal) {
    const aborted = once(signal, "abort");
    yield toFrame({});
    if (!signal.aborted) yield toFrame({ taskId: "second" });
    await aborted;
  });
  const responses = search();
  await responses.next();
  clock.advance(60_000);
  expect((await responses.next()).value).toMatchObject({ source: { taskId: "second" } });
  const last = responses.next();
  await clock.untilTimer();
  clock.advance(30_000);
  expect((await last).value.gap.reason).toMatch(/^node one did not answer: no response for 30 s/);
});

test("one user's stalled searches do not block another user", async () => {
  const { search } = start(() => [toFrame({})]);
  const stalled = Array.from({ length: 4 }, () => search());
  for (const responses of stalled) await responses.next();
  await expect(search().next()).rejects.toThrow("user ann has 4 log searches");
  expect(await Array.fromAsync(search("bob"))).toHaveLength(1);
  await stalled[0].return();
  expect(await Array.fromAsync(search())).toHaveLength(1);
});
