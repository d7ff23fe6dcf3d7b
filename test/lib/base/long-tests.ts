import { skip } from "../../../scripts/lib/base/skip.ts";

/** Whether the long tests, which CI does not run, were requested. Reports `what` as skipped if not. */
export function hasTimeFor(what: string): boolean {
  const isRequested = process.env["SWARMKIT_TEST_LONG"] === "true";
  return isRequested || skip(what, "long test; set SWARMKIT_TEST_LONG=true to run it");
}
