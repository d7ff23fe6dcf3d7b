import { expect, test } from "vitest";
import { aNode } from "../../testing/builders.ts";
import { NotifierWorld } from "../../testing/notifier-world.ts";

test("a stored message keeps the action of its problem", () => {
  const world = new NotifierWorld(0, "json");
  world.harness.create(
    "node",
    aNode({ id: "new", status: { state: "READY", message: "its clock is wrong" } }),
  );
  world.run(60_000, () => undefined);
  world.changeLeader(0);
  world.run(60_000);
  expect(world.messages()[0]?.notices[0]?.reasons).toMatchObject([
    { action: { kind: "inspect-node", name: "new" } },
  ]);
});
