import { expect, test } from "vitest";
import { silentLogger } from "../../base/log.ts";
import type { EndpointSource } from "../executor/port.ts";
import { DrainReports } from "./drain-reports.ts";

test("a drained task is reported again after a failure, and to each new manager", async () => {
  const reports = new DrainReports(silentLogger);
  const sent: string[] = [];
  const connect = (name: string, failureCount: number) => {
    const source: Partial<EndpointSource> = {
      reportDrained: async ({ taskIds }) => {
        if (sent.push(`${name} ${taskIds}`) <= failureCount) throw new Error("no leader");
      },
    };
    reports.follow(source as EndpointSource);
  };
  connect("first", 1);
  for (const _ of [1, 2, 3]) {
    reports.tell(["t1"]);
    await Promise.resolve();
  }
  connect("second", 0);
  reports.tell(["t1"]);
  expect(sent).toEqual(["first t1", "first t1", "second t1"]);
  reports.stop();
  await expect(reports.wait("t1")).rejects.toThrow("not connected");
});
