import { describe, expect, test } from "vitest";
import { convertService, convertText } from "../testing/convert-text.ts";

const labels = { "com.docker.stack.namespace": "app", "com.docker.stack.image": "web:1" };

describe("a service", () => {
  test.each([
    ["", { annotations: { name: "app_web", labels } }],
    ["deploy: {labels: [a=b]}", { annotations: { labels: { ...labels, a: "b" } } }],
    ["logging: {driver: syslog}", { task: { logDriver: { name: "syslog", options: {} } } }],
    [
      "logging: {options: {max-size: 10m, max-file: 3}}",
      { task: { logDriver: { name: "", options: { "max-size": "10m", "max-file": "3" } } } },
    ],
    ["deploy: {endpoint_mode: dnsrr}", { endpoint: { mode: "DNSRR" } }],
    [
      "deploy: {placement: {constraints: [node.role==worker], preferences: [{spread: node.labels.zone}], max_replicas_per_node: 2}}",
      {
        task: {
          placement: {
            constraints: ["node.role==worker"],
            preferences: [{ spread: { spreadDescriptor: "node.labels.zone" } }],
            maxReplicas: 2,
          },
        },
      },
    ],
    [
      "platform: linux/arm64",
      { task: { placement: { platforms: [{ os: "linux", architecture: "arm64" }] } } },
    ],
  ])("%s", (lines, expected) => {
    const { spec, messages } = convertService(lines);
    expect(messages).toEqual([]);
    expect(spec).toMatchObject(expected);
  });

  test("with dots in its key gets a name without dots", () => {
    const { stack } = convertText("services: {api.v2: {image: api}}");
    expect(stack.services[0]).toMatchObject({
      name: "app_api-v2",
      spec: { task: { networks: [{ aliases: ["api.v2"] }] } },
    });
  });
});

describe("depends_on", () => {
  const others = "  db: {image: db}\n  init: {image: db}\n  cache: {image: db}\n";
  test.each([
    ["[db, cache]", "app_cache=started app_db=started"],
    ["{db: {condition: service_healthy}}", "app_db=healthy"],
    ["{init: {condition: service_completed_successfully}}", "app_init=completed"],
    ["{db: {condition: service_started, required: false}}", undefined],
  ])("%s", (dependencies, label) => {
    const { spec, messages } = convertService(`depends_on: ${dependencies}`, others);
    expect(messages).toEqual([]);
    expect(spec.annotations?.labels?.["swarmkit.ts.depends-on"]).toBe(label);
  });

  test("records conditions and restart dependencies, including those of links", () => {
    const lines =
      "depends_on: {db: {condition: service_healthy, required: false, restart: true}}\nlinks: [cache]";
    const { service } = convertService(lines, others);
    expect(service?.dependencies).toEqual(
      new Map([
        ["app_db", { condition: "healthy", isRequired: false, restarts: true }],
        ["app_cache", { condition: "started", isRequired: true, restarts: true }],
      ]),
    );
  });
});

describe("warnings", () => {
  test.each([
    ["build: .", "warning: compose.yaml:4:5: services.web.build is ignored: "],
    [
      "platform: linux/arm/v7",
      "warning: compose.yaml:4:5: services.web.platform is only partly applied: " +
        "nodes do not report their CPU variant, so v7 is ignored",
    ],
    [
      "labels: {a: b, caddy: a.test}",
      "warning: compose.yaml:4:20: services.web.labels has caddy: " +
        "these labels are set on containers, but reverse proxies in a swarm read service labels",
    ],
  ])("%s", (lines, message) => {
    const { messages } = convertService(lines);
    expect(messages).toEqual([expect.stringContaining(message)]);
  });

  test("none for container labels that are also service labels", () => {
    const lines = "labels: [caddy=a.test]\ndeploy: {labels: [caddy=a.test]}";
    expect(convertService(lines).messages).toEqual([]);
  });

  test("a name that is too long for DNS", () => {
    const { messages } = convertText(`services:\n  ${"a".repeat(60)}: {image: web}\n`);
    expect(messages).toEqual([
      expect.stringMatching(/^error: compose.yaml:2:3: .* is longer than 63 characters; /),
    ]);
  });
});

test.each([
  ["always", true],
  ["missing", false],
  ["if_not_present", false],
])("pull_policy: %s", (policy, isAlwaysPulled) => {
  const { service, messages } = convertService(`pull_policy: ${policy}`);
  expect(messages).toEqual([]);
  expect(service).toMatchObject({ isAlwaysPulled });
});

test.each([
  ["always", { isAlwaysPulled: true }],
  ["missing", { isAlwaysPulled: false, refreshAfterMs: Infinity }],
  ["if_not_present", { isAlwaysPulled: false, refreshAfterMs: Infinity }],
  ["daily", { refreshAfterMs: 86_400_000 }],
  ["every_1h30m", { refreshAfterMs: 5_400_000 }],
  ["never", { spec: { annotations: { labels: { "swarmkit.ts.pull": "never" } } } }],
])("pull_policy: %s", (policy, service) => {
  expect(convertService(`pull_policy: ${policy}`)).toMatchObject({ service, messages: [] });
});

test.each([
  ["stop-after=30s", /^error: .* no effect on a container/],
  ["privileged=true", /^warning: .* no effect on a container/],
])("the policy %s is reported if it is only a container label", (policy, message) => {
  const line = `labels: [swarmkit.ts.${policy}]`;
  expect(convertService(line).messages).toEqual([expect.stringMatching(message)]);
  expect(convertService(`${line}\ndeploy: {${line}}`).messages).toEqual([]);
});
