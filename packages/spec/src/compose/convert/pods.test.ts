import { getCodec } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { checkServiceSpec } from "../../checks/service-spec.ts";
import { dependenciesOf } from "../../dependencies.ts";
import { listMembers } from "../../pods/members.ts";
import { convertText } from "../testing/convert-text.ts";

/** `side` is a sidecar of `web`. */
function convert(web = {}, side = {}, others = {}) {
  const all = { web, side: { network_mode: "service:web", ...side }, ...others };
  const entries = Object.entries(all).map(([key, keys]) => [key, { image: key, ...keys }]);
  const file = { services: Object.fromEntries(entries), volumes: { data: {} } };
  const { stack, messages } = convertText(JSON.stringify(file));
  const specs = Object.fromEntries(
    stack.services.map(({ key, spec }) => [key, getCodec("ServiceSpec").create(spec)]),
  );
  return { specs, messages, members: specs.web && listMembers(specs.web.task) };
}

const after = (name, condition) => ({
  depends_on: { [name]: { condition: `service_${condition}` } },
});

test("folds a chain of sidecars into one service that needs what each of them needs", () => {
  const deploy = (memory, labels = {}) => ({ labels, resources: { reservations: { memory } } });
  const { specs, messages, members } = convert(
    { deploy: deploy("10m") },
    { deploy: deploy("20m", { a: "b" }), privileged: true, ...after("db", "healthy") },
    { db: {}, a: { network_mode: "service:side" }, user: after("a", "completed_successfully") },
  );
  expect([messages, checkServiceSpec(specs.web)]).toEqual([[], undefined]);
  expect(Object.keys(specs).sort()).toEqual(["db", "user", "web"]);
  expect(members.map(({ name }) => name)).toEqual(["web", "side", "a"]);
  expect(members[2].completion).toBe("AWAITED");
  expect(members[0].spec.container.labels).not.toHaveProperty(["swarmkit.ts.privileged"]);
  const { networks, placement, resources } = specs.web.task;
  expect(networks[0].aliases.toSorted()).toEqual(["a", "side", "web"]);
  expect(placement.constraints.join()).toMatch(/feature.pods==true.*feature.privileged==true/);
  expect(resources.reservations.memoryBytes).toBe(30 * 2 ** 20);
  expect(specs.web.annotations.labels).toMatchObject({ a: "b" });
  expect([...dependenciesOf(specs.web)]).toEqual([["app_db", "healthy"]]);
  expect([...dependenciesOf(specs.user)]).toEqual([["app_web", "healthy"]]);
});

test.each([
  ["ports", { ports: ["80:80"] }],
  ["hostname", { hostname: "a" }],
  ["deploy.replicas", { scale: 2 }],
  ["deploy.mode", { deploy: { mode: "replicated-job" } }],
  ["deploy.placement", { deploy: { placement: { constraints: ["node.role==worker"] } } }],
  ["deploy.labels", { deploy: { labels: { a: "other" } } }],
  ["deploy.labels", { deploy: { labels: { "swarmkit.ts.backup-command": "dump" } } }],
  ["x-pre_deploy", { "x-pre_deploy": { command: "migrate" } }],
  ["depends_on", after("web", "completed_successfully")],
  ["depends_on", after("user", "started")],
  ["post_start[0].image", { post_start: [{ command: "a", image: "b" }] }],
  ["pre_start[0]", { pre_start: [{ user: "a" }] }],
])("refuses a sidecar's conflicting %s", (key, side) => {
  const { messages } = convert({ deploy: { labels: { a: "b" } } }, side, {
    user: after("web", "started"),
  });
  expect(messages).toEqual([expect.stringContaining(`services.side.${key} cannot be used`)]);
});

test.each([
  [{}, {}, "UNEXPECTED"],
  [{}, { restart: "no" }, "ALLOWED"],
  [{}, { restart: "on-failure" }, "UNEXPECTED"],
  [{ restart: "unless-stopped" }, {}, "UNEXPECTED", 1],
  [{ restart: "always" }, { restart: "always" }, "UNEXPECTED"],
])("with %j and %j, a sidecar's completion is %s", (web, side, completion, warnings = 0) => {
  expect(convert(web, side).messages).toHaveLength(warnings);
  expect(convert(web, side).members[1].completion).toBe(completion);
});

test.each([
  [{ scale: 3 }, true, 0],
  [{ volumes: ["data:/data:ro"] }, true, 0],
  [{ volumes: ["data:/data"] }, false, 0],
  [{ volumes: ["data:/data"], scale: 3 }, false, 1],
  [{ deploy: { mode: "replicated-job" } }, false, 0],
])("with %j, pre_start runs once: %s", (web, runsOnce, warnings) => {
  const pre_start = [{ command: "a" }, { command: "b", per_replica: true }];
  const { members, messages } = convert({ ...web, pre_start });
  expect(members.map((member) => member.runsOnce)).toEqual([false, runsOnce, false, false]);
  expect(messages).toHaveLength(warnings);
});
