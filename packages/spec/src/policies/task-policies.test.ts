import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { checkServicePolicies, privilegedPolicy, withPolicy, withTaskPolicies } from "./index.ts";

const task = { container: { image: "web" }, placement: { constraints: ["node.role==worker"] } };
const plain = getCodec("ServiceSpec").create({ task });

test("a container policy reaches the task, and removing it restores the spec", () => {
  const spec = withTaskPolicies(withPolicy(plain, privilegedPolicy, true));
  expect(spec.task).toMatchObject({
    container: { labels: { "swarmkit.ts.privileged": "true" } },
    placement: {
      constraints: ["node.role==worker", "engine.labels.swarmkit.ts.feature.privileged==true"],
    },
  });
  expect(withTaskPolicies(spec)).toBe(spec);
  expect(withTaskPolicies(withPolicy(spec, privilegedPolicy, false))).toEqual(plain);
});

test("a spec without such policies is left alone, so an upgrade replaces no task", () => {
  expect(withTaskPolicies(plain)).toBe(plain);
});

test("a loopback port must not be on the routing mesh", () => {
  const annotations = { labels: { "swarmkit.ts.loopback-ports": "8080:80" } };
  const endpoint = { ports: [{ publishedPort: 8080, targetPort: 80 }] };
  const spec = getCodec("ServiceSpec").create({ annotations, endpoint, task });
  expect(checkServicePolicies(spec, undefined)?.message).toContain("mode=host");
});

test("a restart limit requires the health action unroute, which jobs cannot have", () => {
  const limit = { "swarmkit.ts.health-restart-after": "1m" };
  const both = { ...limit, "swarmkit.ts.health-action": "unroute" };
  const toSpec = (labels: Record<string, string>, mode: object = { replicated: {} }) =>
    getCodec("ServiceSpec").create({ annotations: { labels }, task, ...mode });
  expect(checkServicePolicies(toSpec(both), undefined)).toBeUndefined();
  for (const before of [undefined, toSpec(both)])
    expect(checkServicePolicies(toSpec(limit), before)?.message).toContain(
      "requires --health-action",
    );
  expect(checkServicePolicies(toSpec(both, { globalJob: {} }), undefined)?.message).toContain(
    "applies only",
  );
});
