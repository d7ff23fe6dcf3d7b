import { describe, expect, test } from "vitest";
import { convertService, convertText } from "../testing/convert-text.ts";

describe("a service's mode", () => {
  test.each([
    ["", { replicated: { replicas: 1 } }],
    ["scale: 3", { replicated: { replicas: 3 } }],
    ["deploy: {replicas: 0}", { replicated: { replicas: 0 } }],
    ["deploy: {mode: global}", { global: {} }],
    ["deploy: {mode: global-job}", { globalJob: {} }],
    [
      "deploy: {mode: replicated-job, replicas: 3}",
      { replicatedJob: { maxConcurrent: 3, totalCompletions: 3 } },
    ],
  ])("%s", (lines, mode) => {
    const { spec, messages } = convertService(lines);
    expect(messages).toEqual([]);
    const { replicated, replicatedJob, global, globalJob } = spec;
    expect({ replicated, replicatedJob, global, globalJob }).toEqual(mode);
  });

  test("defaults to a job if other services wait for its completion", () => {
    const { stack } = convertText(`
services:
  migrate: {image: web, deploy: {update_config: {delay: 1s}}}
  seed: {image: web, deploy: {mode: global}}
  web:
    image: web
    depends_on:
      migrate: {condition: service_completed_successfully}
      seed: {condition: service_completed_successfully}
`);
    expect(stack.services.map(({ key, isAwaited, spec }) => [key, isAwaited, spec])).toMatchObject([
      ["migrate", true, { replicatedJob: { totalCompletions: 1 } }],
      ["seed", true, { global: {} }],
      ["web", false, { replicated: { replicas: 1 } }],
    ]);
    // Managers refuse a job that has one.
    expect(stack.services[0]?.spec).not.toHaveProperty("update");
  });

  test("global has no replica count", () => {
    expect(convertService("deploy: {mode: global, replicas: 2}").messages).toEqual([
      "error: compose.yaml:4:5: services.web.deploy.replicas cannot be used: " +
        "a global service runs one task on each node; remove replicas",
    ]);
  });
});

describe("the restart policy", () => {
  test.each([
    // The swarm's own way: a new one, always.
    ["", undefined],
    ["restart: always", { condition: "ANY", maxAttempts: 0 }],
    ["restart: unless-stopped", { condition: "ANY", maxAttempts: 0 }],
    ["restart: on-failure:3", { condition: "ON_FAILURE", maxAttempts: 3 }],
    ["restart: 'no'", { condition: "NONE" }],
    ["restart: no", { condition: "NONE" }],
    ["deploy: {restart_policy: {condition: always}}", { condition: "ANY", maxAttempts: 0 }],
    ["deploy: {restart_policy: {condition: unless-stopped}}", { condition: "ANY", maxAttempts: 0 }],
    ["deploy: {restart_policy: {}}", { condition: "ANY", maxAttempts: 0 }],
    [
      "deploy: {restart_policy: {condition: on-failure, delay: 0s, max_attempts: 2, window: 1m}}",
      {
        condition: "ON_FAILURE",
        delay: { seconds: 0, nanos: 0 },
        maxAttempts: 2,
        window: { seconds: 60, nanos: 0 },
      },
    ],
  ])("%s", (lines, restart) => {
    const { spec, messages } = convertService(lines);
    expect(messages).toEqual([]);
    expect(spec.task?.restart).toEqual(restart);
  });

  test("deploy.restart_policy takes precedence over restart", () => {
    const lines = "restart: always\ndeploy: {restart_policy: {condition: none}}";
    const { spec, messages } = convertService(lines);
    expect(spec.task?.restart).toMatchObject({ condition: "NONE" });
    expect(messages).toEqual([
      expect.stringMatching(/^warning: compose\.yaml:4:5: services.web.restart is ignored: /),
    ]);
  });
});

test.each([
  [
    "{}",
    {
      parallelism: 1,
      delay: { seconds: 0, nanos: 0 },
      failureAction: "PAUSE",
      maxFailureRatio: 0,
      order: "STOP_FIRST",
    },
  ],
  [
    "{parallelism: 0, delay: 10s, failure_action: rollback, monitor: 1m, max_failure_ratio: 0.5, order: start-first}",
    {
      parallelism: 0,
      delay: { seconds: 10, nanos: 0 },
      failureAction: "ROLLBACK",
      monitor: { seconds: 60, nanos: 0 },
      maxFailureRatio: 0.5,
      order: "START_FIRST",
    },
  ],
])("the update config is converted from %s", (config, rollout) => {
  const { spec } = convertService(`deploy: {update_config: ${config}}`);
  expect(spec).toMatchObject({ update: rollout, rollback: undefined });
  const { rollback } = convertService(`deploy: {rollback_config: ${config}}`).spec;
  expect(rollback).toEqual(rollout);
});
