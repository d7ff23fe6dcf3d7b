import { getCodec } from "@swarmkit/proto";
import { describe, expect, test } from "vitest";
import { dependenciesOf } from "../dependencies.ts";
import {
  checkManagersSupport,
  checkServicePolicies,
  policyTables,
  readPolicy,
  replaceAfterPolicy,
  stickyVolumesPolicy,
  withPolicy,
} from "./index.ts";

const aSpec = (labels: Record<string, string>, more = {}) =>
  getCodec("ServiceSpec").create({ annotations: { labels }, replicated: {}, ...more });
const problemOf = (labels: Record<string, string>, before?: Record<string, string>) =>
  checkServicePolicies(aSpec(labels), before && aSpec(before))?.message;

describe("a new service label", () => {
  test.each([
    ["swarmkit.ts.stiky", "true", "did you mean swarmkit.ts.sticky?"],
    ["swarmkit.ts.sticky_volumes", "true", "did you mean swarmkit.ts.sticky-volumes?"],
    ["swarmkit.sticky-volumes", "true", "did you mean swarmkit.ts.sticky-volumes?"],
    ["Swarmkit.TS.Sticky-Volumes", "true", "did you mean swarmkit.ts.sticky-volumes?"],
    ["swarmkit.ts.zzz", "1", "are autoscale, depends-on, max-unavailable"],
    ["swarmkit.ts.backup-interval", "1h", "applies to a cluster, not to a service"],
    ["swarmkit.ts.sticky", "yes", "use true or false"],
    ["swarmkit.ts.depends-on", "db=helthy", "did you mean db=healthy?"],
    ["swarmkit.ts.depends-on", "db", "is not SERVICE=CONDITION"],
    ["swarmkit.ts.max-unavailable", "0", "use at least 1"],
    ["swarmkit.ts.max-unavailable", "101%", "1% to 100%"],
    ["swarmkit.ts.replace-after", "5", "it has no unit"],
  ])("%s=%s is rejected", (key, value, advice) => {
    expect(problemOf({ [key]: value })).toContain(advice);
  });

  test.each([
    ["swarmkit.ts.sticky", "True"],
    ["swarmkit.ts.replace-after", "never"],
    ["swarmkit.ts.max-unavailable", "25%"],
    ["swarmkit.ts.run", "name"],
    ["swarmkit.team", "storage"],
  ])("%s=%s is accepted", (key, value) => {
    expect(problemOf({ [key]: value })).toBeUndefined();
  });

  test("is rejected in a mode that does not support it", () => {
    const labels = { [stickyVolumesPolicy.label]: "true" };
    const global = aSpec(labels, { replicated: undefined, global: {} });
    expect(checkServicePolicies(global, undefined)?.message).toContain("only to replicated");
  });

  test("is rejected on the container", () => {
    const task = { container: { labels: { [stickyVolumesPolicy.label]: "true" } } };
    expect(checkServicePolicies(aSpec({}, { task }), undefined)?.message).toContain(
      "deploy.labels",
    );
  });
});

test("a stored invalid label blocks only a change to that label", () => {
  const stored = { "swarmkit.ts.from-a-later-release": "1", "swarmkit.ts.sticky": "maybe" };
  expect(problemOf({ ...stored, team: "a" }, stored)).toBeUndefined();
  expect(problemOf({ ...stored, "swarmkit.ts.sticky": "no" }, stored)).toContain("invalid value");
});

test("dependencies can be separated by commas", () => {
  const spec = aSpec({ "swarmkit.ts.depends-on": "db=healthy,cache=started" });
  expect(Object.fromEntries(dependenciesOf(spec))).toEqual({ db: "healthy", cache: "started" });
});

test("setting the default removes the label", () => {
  const never = withPolicy(aSpec({ team: "a" }), replaceAfterPolicy, Infinity);
  expect(never.annotations.labels).toEqual({ team: "a", "swarmkit.ts.replace-after": "never" });
  expect(readPolicy(replaceAfterPolicy, never)).toBe(Infinity);
  expect(withPolicy(never, replaceAfterPolicy, 0).annotations.labels).toEqual({ team: "a" });
});

test.each(Object.values(policyTables).flat())("$name parses what it formats", (policy) => {
  const { format, parse } = policy.type;
  expect(parse(format(policy.default))).toEqual({ ok: true, value: policy.default });
  const pieces = [
    "",
    "1",
    "0",
    "%",
    "=",
    ",",
    " ",
    "m",
    "never",
    "true",
    "db",
    "healthy",
    "/",
    "\n",
  ];
  for (const text of pieces.flatMap((a) => pieces.flatMap((b) => pieces.map((c) => a + b + c)))) {
    const parsed = parse(text);
    if (parsed.ok) expect(parse(format(parsed.value))).toEqual(parsed);
  }
});

test("a policy that protects data needs every manager's support, or explicit consent", () => {
  const aManager = (hostname: string, labels = {}) =>
    getCodec("Node").create({ role: "MANAGER", description: { hostname, engine: { labels } } });
  const nodes = [aManager("new", { "swarmkit.ts.features": "stateful" }), aManager("docker")];
  const labels = { "swarmkit.ts.allow-mixed-managers": "true" };
  const consenting = getCodec("ClusterSpec").create({ annotations: { labels } });
  const policies = [stickyVolumesPolicy];
  expect(checkManagersSupport(policies, nodes, undefined)?.message).toContain("leader: docker;");
  expect(checkManagersSupport(policies, nodes, consenting)).toBeUndefined();
  expect(checkManagersSupport(policies, nodes.slice(0, 1), undefined)).toBeUndefined();
});
