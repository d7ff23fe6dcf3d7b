import { expect, test } from "vitest";
import { ControlCaller } from "../../testing/control-caller.ts";
import { EndpointFollowers } from "./endpoint-followers.ts";

test("a manager sends no endpoints while it has no state or is behind the node", () => {
  const followers = new EndpointFollowers();
  const view = new ControlCaller().store.view();
  const fresh = followers.add("node-1", 0, view);
  const informed = followers.add("node-1", 7, view);
  for (const index of [0, 6]) expect(followers.nextMessage(informed, index)).toBeUndefined();
  expect(followers.nextMessage(fresh, 0)).toBeUndefined();
  expect(followers.nextMessage(fresh, 1)).toMatchObject({ isComplete: true, index: 1 });
  expect(followers.nextMessage(informed, 7)).toMatchObject({ isComplete: true, index: 7 });
});
