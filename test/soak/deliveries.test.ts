import { expect, test } from "vitest";
import {
  type Delivery,
  findHeartbeatErrors,
  findOpen,
  findOutOfOrder,
  findUnreported,
  findUnresolved,
  listNotices,
  type Notice,
} from "./deliveries.ts";

const open: Notice = { id: "1", kind: "node", name: "host-2", state: "open" };
const closed: Notice = { ...open, state: "closed", resolution: "recovered" };
const heartbeat: Delivery = { receiver: "", atMs: 0, id: "", problems: [] };

test("only an open problem of the node reports its fault", () => {
  expect(findUnreported([open], "host-2")).toEqual([]);
  for (const notices of [
    [],
    [open, closed],
    [{ ...open, name: "host-3" }],
    [{ ...open, kind: "cron" }],
  ])
    expect(findUnreported(notices, "host-2")).toHaveLength(1);
});

test("a fault is resolved when all its problems have closed, with the right resolution", () => {
  expect(findUnresolved([open, closed], "host-2", "recovered")).toEqual([]);
  expect(findUnresolved([open, closed], "host-2", "removed")).toHaveLength(1);
  for (const notices of [[], [open], [open, { ...open, id: "2" }, closed]])
    expect(findUnresolved(notices, "host-2", "recovered")).toHaveLength(1);
  expect(findOpen([open, { ...open, id: "2", kind: "cron" }, closed])).toEqual([
    expect.stringContaining("cron"),
  ]);
});

test("a problem opens once and then closes once", () => {
  expect(findOutOfOrder([open, closed])).toEqual([]);
  for (const notices of [[closed], [open, open], [open, closed, closed], [open, closed, open]])
    expect(findOutOfOrder(notices)).toHaveLength(1);
});

test("only an outage is sent again, with a new cause, and at most twice", () => {
  const send = (kind, ...titles) =>
    findOutOfOrder(titles.map((title) => ({ ...open, kind, title })));
  expect(send("service", "a", "b", "c")).toEqual([]);
  expect(send("service", "a", "a")).toHaveLength(1);
  expect(send("service", "a", "b", "c", "d")).toHaveLength(1);
  expect(send("node", "a", "b")).toHaveLength(1);
});

test("a message may be repeated only with its ID", () => {
  const deliver = (...ids: string[]) => ids.map((id) => ({ ...heartbeat, id, problems: [open] }));
  expect(listNotices(deliver("a", "a"))).toEqual([open]);
  expect(listNotices(deliver("a", "b"))).toEqual([open, open]);
});

test.each([
  [[5, 25], 0],
  [[5], 1],
  [[5, 15, 25], 1],
])("with an outage from 10 to 20, heartbeats at %j have %i errors", (times, count) => {
  const deliveries = times.map((atMs) => ({ ...heartbeat, atMs }));
  expect(findHeartbeatErrors(deliveries, 10, 20)).toHaveLength(count);
});
