import type { DeepPartial, SubscriptionMessage, Task, TaskStatus } from "@swarmkit/proto/types";
import { beforeEach, expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import {
  type LogEffect,
  type LogInput,
  LogSubscriptions,
  outputsMax,
} from "./log-subscriptions.ts";

let subscriptions: LogSubscriptions;
beforeEach(() => {
  subscriptions = new LogSubscriptions();
});

function step(input: LogInput): readonly string[] {
  return subscriptions.step(input).map(describeEffect);
}

function describeEffect(effect: LogEffect): string {
  if ("task" in effect) return `${effect.type} ${effect.task.id}`;
  return `${effect.type} ${"message" in effect ? effect.message.id : effect.subscriptionId}`;
}

function wanting(options: { readonly follow?: boolean; readonly close?: boolean } = {}) {
  const { follow = false, close = false } = options;
  const selector = { serviceIds: ["service-1"], nodeIds: [], taskIds: [] };
  const message: SubscriptionMessage = {
    id: "s",
    selector,
    options: { streams: [], follow, tail: 0 },
    close,
  };
  return (tasks: readonly Task[]): LogInput => ({ type: "subscription", message, tasks });
}

function aTaskThat(id: string, status: DeepPartial<TaskStatus>, serviceId = "service-1"): Task {
  return aTask({ id, serviceId, status });
}

const running = (id: string): Task => aTaskThat(id, { state: "RUNNING" });

test("logs of the selected tasks are sent, and then the subscription completes", () => {
  const tasks = [
    running("a"),
    aTaskThat("b", { state: "COMPLETE", container: { containerId: "c" } }),
    aTaskThat("rejected", { state: "REJECTED" }),
    aTaskThat("young", { state: "PREPARING" }),
    aTaskThat("other", { state: "RUNNING" }, "service-2"),
  ];
  expect(step(wanting()(tasks))).toEqual(["open s", "send-output a", "send-output b"]);
  expect(step({ type: "output-ended", subscriptionId: "s", taskId: "a" })).toEqual([]);
  expect(step({ type: "output-ended", subscriptionId: "s", taskId: "b" })).toEqual(["finish s"]);
});

test("a subscription without logs completes immediately", () => {
  expect(step(wanting()([]))).toEqual(["open s", "finish s"]);
});

test("a follow subscription sends the logs of each later task once", () => {
  expect(step(wanting({ follow: true })([]))).toEqual(["open s"]);
  const young = aTaskThat("a", { state: "PREPARING" });
  expect(step({ type: "task", task: young })).toEqual([]);
  expect(step({ type: "task", task: aTaskThat("a", { state: "STARTING" }) })).toEqual([
    "send-output a",
  ]);
  expect(step({ type: "task", task: running("a") })).toEqual([]);
  expect(step({ type: "output-ended", subscriptionId: "s", taskId: "a" })).toEqual([]);
});

test("a repeated subscription is not restarted", () => {
  step(wanting({ follow: true })([running("a")]));
  expect(step(wanting({ follow: true })([running("a")]))).toEqual([]);
});

test.each([
  wanting({ close: true })([]),
  { type: "session-lost" },
  { type: "publication-ended", subscriptionId: "s" },
] satisfies LogInput[])("nothing more is sent after $type", (input) => {
  step(wanting({ follow: true })([running("a")]));
  expect(step(input)).toEqual(["cancel s"]);
  expect(step({ type: "task", task: running("b") })).toEqual([]);
});

test("log streams beyond the node's limit are rejected with the reason", () => {
  const tasks = Array.from({ length: outputsMax + 1 }, (_, index) => running(`t${index}`));
  expect(step(wanting()(tasks)).at(-1)).toBe(`refuse-output t${outputsMax}`);
});
