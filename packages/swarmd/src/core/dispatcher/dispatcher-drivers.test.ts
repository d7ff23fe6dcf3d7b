import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, Task } from "@swarmkit/proto/types";
import { expect, it } from "vitest";
import { aNode, aTask } from "../../testing/builders.ts";
import { DispatcherWorld } from "../../testing/dispatcher-world.ts";
import type { DriverValue, SecretRequest } from "./driver-secrets.ts";

/** A worker with tasks that need `key`, which a driver has. */
class Worker {
  readonly world = new DispatcherWorld();
  readonly #streamId: number;
  #asked: SecretRequest[] = [];

  constructor(...tasks: readonly Task[]) {
    const spec = { annotations: { name: "key" }, driver: { name: "vault" } };
    this.world.harness.create("secret", getCodec("Secret").create({ id: "key", spec }));
    this.world.harness.create("node", aNode());
    this.world.harness.create("task", ...tasks);
    this.world.harness.start();
    const sessionId = this.world.register("node-1");
    this.#streamId = this.world.openAssignments("node-1", sessionId);
  }

  /** What the node is told since the last call: `TYPE: ACTION kind id=data, ...`. */
  take(): readonly string[] {
    return this.world.take().flatMap((effect) => {
      if (effect.kind === "request-secret") this.#asked.push(effect.request);
      if (effect.kind !== "assignments-message") return [];
      const { type, changes } = effect.message;
      const parts = changes.map(({ action, assignment }) => {
        const { secret, task } = assignment ?? {};
        const data = Buffer.from(secret?.spec.data ?? "").toString();
        return secret ? `${action} secret ${secret.id}=${data}` : `${action} task ${task?.id}`;
      });
      return [`${type}: ${parts.join(", ")}`];
    });
  }

  /** The tasks for which the driver was asked since the last call. */
  takeAsked(): readonly string[] {
    const asked = this.#asked.map(({ task }) => task.id);
    this.#asked = [];
    return asked;
  }

  /** The driver's answer; none without a text. */
  answer(taskId: string, text?: string, doNotReuse = false): void {
    const value: DriverValue | undefined =
      text === undefined ? undefined : { data: Buffer.from(text), doNotReuse };
    const answer = { streamId: this.#streamId, taskId, secretId: "key", value };
    const { view, now } = this.world.harness;
    this.world.record(this.world.dispatcher.answerSecret(answer, view, now));
    this.world.harness.advance(1000);
  }

  add(...tasks: readonly Task[]): void {
    this.world.harness.create("task", ...tasks);
    this.world.harness.advance(1000);
  }

  end(taskId: string): void {
    const { status } = this.world.harness.get("task", taskId);
    this.world.harness.patch("task", taskId, { status: { ...status, state: "COMPLETE" } });
    this.world.harness.advance(1000);
  }
}

function needingKey(id: string, init: DeepPartial<Task> = {}): Task {
  const spec = { container: { secrets: [{ secretId: "key", secretName: "key" }] } };
  return aTask({ id, nodeId: "node-1", status: { state: "ASSIGNED" }, spec, ...init });
}

it("a task waits for its secret's driver, and others do not", () => {
  const worker = new Worker();
  worker.take();
  worker.add(needingKey("a"), aTask({ id: "b", nodeId: "node-1", status: { state: "ASSIGNED" } }));
  expect(worker.take()).toEqual(["INCREMENTAL: UPDATE task b"]);
  expect(worker.takeAsked()).toEqual(["a"]);
  worker.answer("a", "hunter2");
  expect(worker.take()).toEqual(["INCREMENTAL: UPDATE secret key=hunter2, UPDATE task a"]);
});

it("the first message waits for all drivers, because an agent stops omitted tasks", () => {
  const worker = new Worker(needingKey("a"), needingKey("b"));
  expect(worker.take()).toEqual([]);
  expect(worker.takeAsked()).toEqual(["a", "b"]);
  worker.answer("a", "1");
  expect(worker.take()).toEqual([]);
  worker.answer("b", "2");
  expect(worker.take()).toEqual([
    "COMPLETE: UPDATE secret key=1, UPDATE secret key=2, UPDATE task a, UPDATE task b",
  ]);
  expect(worker.takeAsked()).toEqual([]);
});

it("a task-specific value has its own ID, and is removed with the task", () => {
  const worker = new Worker(needingKey("a"), needingKey("b"));
  worker.take();
  worker.answer("a", "1", true);
  worker.answer("b", "2", true);
  expect(worker.take()).toEqual([
    "COMPLETE: UPDATE secret key.a=1, UPDATE secret key.b=2, UPDATE task a, UPDATE task b",
  ]);
  worker.end("a");
  expect(worker.take()).toEqual(["INCREMENTAL: REMOVE secret key.a="]);
});

it("a shared value is removed with the last task that uses it", () => {
  const worker = new Worker(needingKey("a"), needingKey("b"));
  worker.take();
  worker.answer("a", "1");
  worker.answer("b", "1");
  worker.take();
  worker.end("a");
  expect(worker.take()).toEqual([]);
  worker.end("b");
  expect(worker.take()).toEqual(["INCREMENTAL: REMOVE secret key="]);
});

it("a task whose driver returns no value is sent without it, so that it fails with a reason", () => {
  const worker = new Worker(needingKey("a"));
  worker.take();
  worker.answer("a");
  expect(worker.take()).toEqual(["COMPLETE: UPDATE task a"]);
});

it("no driver is called for a task that is already running", () => {
  const worker = new Worker(needingKey("a", { status: { state: "RUNNING" } }));
  expect(worker.take()).toEqual(["COMPLETE: UPDATE task a"]);
  expect(worker.takeAsked()).toEqual([]);
});

it("a driver response is ignored after its task or stream is gone", () => {
  const worker = new Worker();
  worker.take();
  worker.add(needingKey("a"));
  worker.take();
  worker.world.harness.remove("task", "a");
  worker.answer("a", "1");
  expect(worker.take()).toEqual([]);
  worker.world.harness.remove("node", "node-1");
  worker.take();
  worker.answer("a", "1");
  expect(worker.take()).toEqual([]);
});
