import { expect, test } from "vitest";
import { readFilters } from "../../../core/docker-api/filters.ts";
import { toTimestamp } from "../../../core/lib/time.ts";
import { readPruneRule } from "./prune-rule.ts";

const now = Date.parse("2026-03-04T05:00:00Z");
const old = { labels: { app: "shop", tier: "web" }, createdAt: toTimestamp(now - 7_200_000) };
const young = { labels: { app: "blog" }, createdAt: toTimestamp(now - 60_000) };

function choose(filters: object) {
  const read = readFilters(JSON.stringify(filters));
  if (!read.ok) throw new Error(read.message);
  const rule = readPruneRule(read.value, now);
  return rule.ok ? [rule.value(old), rule.value(young)] : rule.message;
}

test.each([
  [{}, [true, true]],
  [{ label: ["app"] }, [true, true]],
  [{ label: ["app=shop", "tier"] }, [true, false]],
  [{ "label!": ["app=shop"] }, [false, true]],
  [{ until: ["1h"] }, [true, false]],
  [{ until: ["2026-03-04T04:59:30Z"] }, [true, true]],
  [{ until: [String(now / 1000 - 7300)] }, [false, false]],
  [{ until: ["1h", "2h"] }, "more than one until filter specified"],
  [{ until: ["soon"] }, expect.stringContaining("invalid filter until=soon")],
])("with filters %j, whether the old and the new object are pruned: %j", (filters, expected) => {
  expect(choose(filters)).toEqual(expected);
});
