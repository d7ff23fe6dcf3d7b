import { expect, test } from "vitest";
import { type NodeCondition, ServiceReport } from "./service-report.ts";

const starting: NodeCondition = { isReady: false, text: "starts", raftProgress: undefined };
const worker: NodeCondition = { isReady: true, text: "worker", raftProgress: undefined };

function manager(raftProgress: number): NodeCondition {
  return { isReady: true, text: "manager", raftProgress };
}

test("each systemd notification is sent once, when it changes", () => {
  const report = new ServiceReport(undefined);
  const tell = (now: number, condition: NodeCondition): readonly string[] =>
    report.step(now, condition).assignments;
  expect(tell(0, starting)).toEqual(["STATUS=starts"]);
  expect(tell(1000, starting)).toEqual([]);
  expect(tell(2000, worker)).toEqual(["READY=1", "STATUS=worker"]);
  expect(tell(1e9, worker)).toEqual([]);
  expect(tell(1e9, starting)).toEqual(["STATUS=starts"]);
});

test("watchdog pings are sent at four times the required rate once the node is ready", () => {
  const report = new ServiceReport(40_000);
  report.step(0, starting);
  expect(report.step(30_000, starting).assignments).toEqual([]);
  report.step(31_000, worker);
  expect(report.step(40_999, worker).assignments).toEqual([]);
  expect(report.step(41_000, worker).assignments).toEqual(["WATCHDOG=1"]);
  expect(report.step(50_999, worker).assignments).toEqual([]);
  expect(report.step(51_000, worker).assignments).toEqual(["WATCHDOG=1"]);
});

test("a manager sends no watchdog pings while its Raft log is stalled", () => {
  const report = new ServiceReport(40_000);
  report.step(0, manager(1));
  expect(report.step(10_000, manager(2))).toEqual({ assignments: ["WATCHDOG=1"], isStuck: false });
  expect(report.step(20_000, manager(2))).toEqual({ assignments: [], isStuck: true });
  expect(report.step(21_000, manager(3))).toEqual({ assignments: ["WATCHDOG=1"], isStuck: false });
  // Another manager of the same node counts anew.
  expect(report.step(31_000, manager(0)).isStuck).toBe(false);
  expect(report.step(41_000, worker).assignments).toEqual(["STATUS=worker", "WATCHDOG=1"]);
});
