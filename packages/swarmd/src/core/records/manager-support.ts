import { withFindings } from "@swarmkit/spec/admission";
import { judgeFirstUse } from "@swarmkit/spec/features";
import type { LeaderFeature } from "@swarmkit/spec/policies";
import { type Outcome, type Refusal, refuseWith, succeed } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";

/** Refuses a feature that a manager lacks, even with `--allow-mixed-managers`. */
export function checkFirstUse(view: ReadView, feature: LeaderFeature): Refusal | undefined {
  const [finding] = judgeFirstUse(view.find("node", { by: "all" }), feature);
  return finding?.severity === "error" ? refuseWith("failed-precondition", finding) : undefined;
}

/** For a feature whose first use is allowed although a manager lacks it. */
export function warnOfFirstUse<T extends object>(
  view: ReadView,
  feature: LeaderFeature,
  response: T,
): Outcome<T> {
  return succeed(withFindings(response, judgeFirstUse(view.find("node", { by: "all" }), feature)));
}
