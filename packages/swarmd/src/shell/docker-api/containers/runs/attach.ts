// Attach and wait for runs. With `docker run` in the foreground, the client connects before the container exists.

import type { Service, Task } from "@swarmkit/proto/types";
import type { Answer } from "../../http/answer.ts";
import { isAsked } from "../../http/read-request.ts";
import { awaitChange } from "../await-change.ts";
import type { Engines } from "../engines.ts";
import { placeOfRun } from "../find-container.ts";
import { forwardTo } from "../inspected-container.ts";
import { awaitStart } from "./await-start.ts";
import { hasEnded, newestTask } from "./run-services.ts";

/** From this API version on, the content type tells the client whether the stream is multiplexed. */
const typedSince = 42;

export async function attachToRun(engines: Engines, run: Service): Promise<Answer> {
  const { call, swarm } = engines;
  const task = await newestTask(swarm, run.id);
  if (task !== undefined && !(hasEnded(task) && isAsked(call, "stream"))) {
    return await forwardTo(engines, await placeOfRun(engines, run), "attach");
  }
  const isRaw = run.spec.task.container?.tty === true || call.version < typedSince;
  return {
    status: call.upgrade === undefined ? 200 : 101,
    contentType: `application/vnd.docker.${isRaw ? "raw" : "multiplexed"}-stream`,
    body: isAsked(call, "stream") ? attachLater(engines, run, task) : "",
  };
}

/** The client starts the container only after the attach request has been acknowledged. */
async function* attachLater(
  engines: Engines,
  { id, spec }: Service,
  before: Task | undefined,
): AsyncGenerator<string | Uint8Array, void, undefined> {
  const { call } = engines;
  const { containerId, task } = await awaitStart(engines, id, before);
  if (containerId === "") return;
  const node = await engines.node(task.nodeId);
  const path = `/containers/${containerId}`;
  const hasInput = isAsked(call, "stdin") || spec.task.container?.tty === true;
  if (hasInput) {
    const answer = await engines.forward(node, `${path}/attach?${withLogs(call.query)}`);
    // If the container had already exited, the engine would never close the attach stream.
    const { State } = await engines.ask<Inspected>(node, `${path}/json`);
    if (State.Running && typeof answer.body === "object") {
      yield* answer.body;
      return;
    }
  }
  // The log has the output so far, and following it ends when the container exits.
  const answer = await engines.open(node, `${path}/logs?follow=1&${call.query}`);
  if (typeof answer.body === "object") yield* answer.body;
}

interface Inspected {
  readonly State: { readonly Running: boolean };
}

function withLogs(query: URLSearchParams): URLSearchParams {
  const all = new URLSearchParams(query);
  all.set("logs", "1");
  return all;
}

/** Sends the status line immediately, because `docker run` waits for it before it starts the container. */
export async function waitForRun(engines: Engines, run: Service): Promise<Answer> {
  const { call, swarm } = engines;
  const condition = call.query.get("condition") ?? "";
  const last = await newestTask(swarm, run.id);
  const isNext = condition === "next-exit" || (condition === "removed" && last === undefined);
  const before = isNext && last !== undefined && hasEnded(last) ? last.id : undefined;
  return {
    status: 200,
    contentType: "application/json",
    body: awaitEnd(engines, run.id, before),
  };
}

async function* awaitEnd(
  { swarm }: Engines,
  serviceId: string,
  before: string | undefined,
): AsyncGenerator<string, void, undefined> {
  let last: Task | undefined;
  const status = await awaitChange(swarm, { serviceId }, async () => {
    const task = await newestTask(swarm, serviceId);
    // With --rm, the service is removed when its task exits.
    if (task === undefined) return last?.status;
    if (task.id === before) return undefined;
    last = task;
    return hasEnded(task) ? task.status : undefined;
  });
  const { container, err } = status;
  const failure = container === undefined && err !== "" ? { Message: err } : null;
  yield `${JSON.stringify({ StatusCode: container?.exitCode ?? 125, Error: failure })}\n`;
}
