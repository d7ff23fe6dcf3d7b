import { expect, test } from "vitest";
import { describeRun } from "../../scripts/test/job-progress.ts";

const [lint, unit, shop] = [
  { name: "lint", stage: "quick" },
  { name: "unit", stage: "quick" },
  { name: "shop", stage: "swarm" },
];
const durations = { lint: { seconds: 30 }, unit: { seconds: 120 }, shop: { seconds: 300 } };

test.each([
  [[], [], "0 of 3 jobs done, about 7 min left; preparing"],
  [[[unit, 60]], [[lint, 30]], "1 of 3 jobs done, about 6 min left; running unit"],
  // The machine is half as fast.
  [[[unit, 60]], [[lint, 60]], "1 of 3 jobs done, about 13 min left; running unit"],
  // An overdue job takes no time from the others.
  [[[unit, 900]], [[lint, 30]], "1 of 3 jobs done, about 5 min left; running unit"],
])("the time left follows the jobs and the machine's speed: %#", (running, finished, line) => {
  const state = {
    jobs: [lint, unit, shop],
    running: new Map(running),
    finished: new Map(finished),
  };
  expect(describeRun(state, durations)).toBe(`... ${line}`);
});
