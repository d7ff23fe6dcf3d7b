import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { autoscalePolicy } from "./autoscale-policy.ts";
import { checkServicePolicies } from "./check-policies.ts";

const { label, type } = autoscalePolicy;

function specOf(value: string, parts: DeepPartial<ServiceSpec> = {}, labels = {}): ServiceSpec {
  return getCodec("ServiceSpec").create({
    annotations: { labels: { [label]: value, ...labels } },
    replicated: { replicas: 0 },
    task: { resources: { reservations: { nanoCpus: 1e9 }, limits: { nanoCpus: 1e9 } } },
    ...parts,
  });
}

test.each([
  ["", "not a list of key=value pairs"],
  ["cpu=70", "max is missing"],
  ["max=3", "it has no target"],
  ["min=0,max=3,cpu=70", "min: it is not a valid count"],
  ["max=20001,cpu=70", "1 to 20000"],
  ["min=4,max=3,cpu=70", "min is greater than max"],
  ["max=3,cpu=0.7", "cpu: it is not a valid percentage"],
  ["max=3,cpu=70,cpu=80", "cpu is given twice"],
  ["max=3,mem=70", 'option "mem" is unknown'],
  ["max=3,cpu=70,stabilization=5s", "use 60s to 1h"],
  ["max=3,memory=70", "add --reserve-memory"],
  ["max=3,cpu=95", "could never add replicas"],
])("%j is rejected with its cause", (value, cause) => {
  expect(checkServicePolicies(specOf(value), undefined)?.message).toContain(cause);
});

test("the policy is checked against the rest of the spec, unless the problem is already stored", () => {
  const value = "max=3,cpu=70";
  const check = (spec: ServiceSpec, before?: ServiceSpec) =>
    checkServicePolicies(spec, before)?.message;
  const unreserved = specOf(value, { task: {} });
  expect(check(specOf(value))).toBeUndefined();
  expect(check(unreserved, specOf(value))).toContain("needs a CPU reservation");
  expect(check(unreserved, unreserved)).toBeUndefined();
  expect(check(specOf(value, { replicated: undefined, global: {} }))).toContain(
    "only to replicated",
  );
  expect(check(specOf(value, {}, { "swarmkit.ts.cron": "@daily" }))).toContain("cron job");
});

test("arbitrary text is rejected, or round-trips through formatting", async () => {
  const key = fc.constantFrom("min", "MAX", " memory", "warmup", "stabilization", "__proto__");
  const value = fc.oneof(fc.constantFrom("2", "70%", "1m30.0005s", "1h", "-1"), fc.string());
  const pairs = fc.array(
    fc.tuple(key, value).map((pair) => pair.join("=")),
    { maxLength: 3 },
  );
  const texts = fc.oneof(
    fc.string(),
    pairs.map((more) => ["max=9,cpu=70", ...more].join()),
  );
  await fc.assert(
    fc.property(texts, (text) => {
      const parsed = type.parse(text);
      if (parsed.ok) expect(type.parse(type.format(parsed.value))).toEqual(parsed);
      else expect(parsed.remedy).not.toBe("");
    }),
    { seed: 1, numRuns: 2000 },
  );
});
