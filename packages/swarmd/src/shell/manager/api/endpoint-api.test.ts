import { expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { SoloLeader } from "../../../testing/solo-leader.ts";
import { EndpointApi } from "./endpoint-api.ts";

async function followFromAhead(isSoleLeader: boolean) {
  const clock = new ManualClock();
  const leader = new SoloLeader(clock);
  await leader.change((tx) => tx.create("task", aTask()));
  const api = new EndpointApi({
    clock,
    view: () => leader.store.view(),
    newestIndex: () => leader.committed,
    isSoleLeader: () => isSoleLeader,
  });
  const request = { index: leader.committed + 50 };
  const next = api.follow("node-1", request, new AbortController().signal).next();
  clock.advance(60_000);
  return (await next).value;
}

test("a manager sends a node that is ahead of it to another one", async () => {
  await expect(followFromAhead(false)).rejects.toMatchObject({ code: "unavailable" });
});

test("the only manager serves a node that has seen entries which a recovery has lost", async () => {
  expect(await followFromAhead(true)).toMatchObject({ isComplete: true });
});
