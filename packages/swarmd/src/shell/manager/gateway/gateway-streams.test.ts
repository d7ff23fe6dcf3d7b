import { gatewayLabels, gatewayName } from "@swarmkit/spec/gateway";
import { expect, test } from "vitest";
import { addCertificate } from "../../../core/gateway/requests.ts";
import { aService, aTask } from "../../../testing/builders.ts";
import { aCertificate, aRoutedSpec } from "../../../testing/gateway-world.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { SoloLeader } from "../../../testing/solo-leader.ts";
import { GatewayStreams } from "./gateway-streams.ts";

async function prepare(isSoleLeader = false) {
  const clock = new ManualClock();
  const leader = new SoloLeader(clock);
  const streams = new GatewayStreams({
    clock,
    view: () => leader.store.view(),
    newestIndex: () => leader.committed,
    isSoleLeader: () => isSoleLeader,
    wallNow: () => clock.now(),
  });
  leader.subscribe(streams);
  await leader.change((tx) => {
    const serviceAnnotations = { name: gatewayName, labels: gatewayLabels };
    tx.create("task", aTask({ serviceAnnotations, nodeId: "edge" }));
    tx.create("service", aService({ spec: aRoutedSpec("shop", "a.test:80") }));
    addCertificate(tx, "shop", aCertificate("a.test"));
  });
  const follow = (index = 0) => streams.follow("edge", { index }, new AbortController().signal);
  return { clock, follow, leader, streams };
}

test.each([
  ["the node's gateway task is removed", "not-found"],
  ["the manager stops", "unavailable"],
])("a stream fails and leaves no timer when %s", async (_, code) => {
  const { clock, follow, leader, streams } = await prepare();
  const messages = follow();
  expect((await messages.next()).value?.certificates).toHaveLength(1);
  if (code === "unavailable") streams.stop();
  else await leader.change((tx) => tx.remove("task", "task-1"));
  const next = messages.next();
  await Promise.resolve();
  clock.advance(1000);
  await expect(next).rejects.toMatchObject({ code });
  expect(clock.nextTimer()).toBeUndefined();
});

test("a manager that is behind the node sends nothing until it has caught up", async () => {
  const { clock, follow, leader } = await prepare();
  const [near, far] = [1, 2].map((lead) => follow(leader.committed + lead).next());
  await leader.change((tx) => tx.create("task", aTask({ id: "unrelated" })));
  expect((await near)?.value?.index).toBe(leader.committed);
  clock.advance(60_000);
  await expect(far).rejects.toMatchObject({ code: "unavailable" });
});

test("the only manager serves a node that has seen entries which a recovery has lost", async () => {
  const { follow, leader } = await prepare(true);
  expect((await follow(leader.committed + 50).next()).value?.index).toBe(leader.committed);
});

test("a node that reconnects gets the changes that it missed", async () => {
  const { follow, leader } = await prepare();
  for await (const _ of follow()) break;
  await leader.change((tx) => tx.remove("service", "service-1"));
  expect((await follow().next()).value?.routes).toEqual([]);
});
