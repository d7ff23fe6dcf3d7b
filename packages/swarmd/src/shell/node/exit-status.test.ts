import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { SwarmdError } from "../base/errors.ts";
import { exitStatuses, exitStatusOf } from "./exit-status.ts";

test("systemd restarts swarmd only when a restart may help", () => {
  const unit = readFileSync(new URL("../../../systemd/swarmd.service", import.meta.url), "utf8");
  const final = /^RestartPreventExitStatus=(.*)$/m.exec(unit)?.[1]?.split(" ").map(Number);
  expect(final).toEqual([exitStatuses.misused, exitStatuses.needsOperator]);
  const statusOf = (error: Error): number => exitStatusOf(error, { isSystemd: true });
  expect(statusOf(new SwarmdError("node-removed", ""))).toBe(exitStatuses.needsOperator);
  expect(statusOf(new SwarmdError("join-failed", ""))).toBe(exitStatuses.failed);
  expect(statusOf(new Error("a defect"))).toBe(exitStatuses.failed);
});

test("other supervisors get one exit status for all failures", () => {
  const error = new SwarmdError("node-removed", "");
  expect(exitStatusOf(error, { isSystemd: false })).toBe(exitStatuses.failed);
});
