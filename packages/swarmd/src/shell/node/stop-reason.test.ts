import { expect, test } from "vitest";
import { judgeStop } from "./stop-reason.ts";

const job = (type: string): string => `412 swarmd.service ${type} running`;

test.each([
  { system: "stopping", jobs: job("stop"), isInstalled: true, reason: "shutdown" },
  { system: "stopping", jobs: "", isInstalled: true, reason: "shutdown" },
  { system: "running", jobs: job("stop"), isInstalled: true, reason: "shutdown" },
  { system: "degraded", jobs: job("restart"), isInstalled: true, reason: "restart" },
  // An upgrade can move the program to another directory.
  { system: "running", jobs: job("restart"), isInstalled: false, reason: "restart" },
  { system: "", jobs: "", isInstalled: true, reason: "restart" },
  { system: "", jobs: "", isInstalled: false, reason: "shutdown" },
])("%j", ({ reason, ...evidence }) => {
  expect(judgeStop(evidence)).toBe(reason);
});
