import { Socket } from "node:net";
import { expect, test } from "vitest";
import { ConnectionShares } from "./connection-shares.ts";

test("the owner with the most connections is evicted for others, but not for itself", async () => {
  const shares = new ConnectionShares();
  const add = (owner: string): Socket => {
    const socket = new Socket();
    shares.add(owner, socket);
    return socket;
  };
  const crowd = ["a", "a", "a"].map(add);
  const other = add("b");
  expect(shares.makeRoomFor("a")).toBe(false);
  expect(shares.makeRoomFor("c")).toBe(true);
  expect([...crowd, other].map(({ destroyed }) => destroyed)).toEqual([true, false, false, false]);
  await new Promise(setImmediate);
  expect(shares.count).toBe(3);
  // With two and one, nobody takes more than its share.
  expect(shares.makeRoomFor("b")).toBe(false);
});
