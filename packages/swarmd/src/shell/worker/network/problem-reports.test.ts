import { networkProblemsMax, networkProblemsOf, withNetworkProblems } from "@swarmkit/spec/overlay";
import { expect, test } from "vitest";
import { ProblemReports } from "./problem-reports.ts";

function readBack({ all }: ProblemReports): readonly string[] {
  const engine = withNetworkProblems({ engineVersion: "", labels: {}, plugins: [] }, all);
  return networkProblemsOf(engine).map(({ why }) => why);
}

test("the node is described again only when a problem appears, changes or ends", () => {
  let changes = 0;
  const reports = new ProblemReports(() => {
    changes += 1;
  });
  reports.set("dns", { why: "a", remedy: "b" });
  reports.set("dns", { why: "a", remedy: "b" });
  reports.set("dns", { why: "two\nlines", remedy: "b" });
  expect([changes, readBack(reports)]).toEqual([2, ["two lines"]]);
  reports.clear("dns");
  reports.clear("dns");
  expect([changes, readBack(reports)]).toEqual([3, []]);
});

test("a kernel failure is reported from its second round until it ends", () => {
  const reports = new ProblemReports(() => undefined);
  const failures = new Map([["back", "bind EADDRINUSE"]]);
  reports.noteKernelFailures(failures);
  expect(readBack(reports)).toEqual([]);
  reports.noteKernelFailures(failures);
  expect(readBack(reports)).toEqual(["cannot configure network back: bind EADDRINUSE"]);
  reports.noteKernelFailures(new Map());
  expect(readBack(reports)).toEqual([]);
});

test("problems are bounded, and failed networks leave room for others", () => {
  const reports = new ProblemReports(() => undefined);
  const failures = new Map(Array.from({ length: 100 }, (_, at) => [`net-${at}`, "failed"]));
  for (const _ of [1, 2]) reports.noteKernelFailures(failures);
  for (const key of failures.keys()) reports.set(key, { why: key, remedy: "" });
  expect(reports.all.size).toBe(networkProblemsMax);
  expect(readBack(reports)).toContain("net-0");
});
