// Attach and wait for `docker run` without `-d`, where the client connects before the container exists.
import type { Service, Task } from "@swarmkit/proto/types";
import type { Answer } from "../http/answer.ts";
import { isAsked } from "../http/read-request.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { awaitStart } from "./await-start.ts";
import type { Engines } from "./engines.ts";
import { findContainer } from "./find-container.ts";
import { awaitChange, findRun, hasEnded, newestTask } from "./run-services.ts";

/** From this API version on, the content type tells the client whether the stream is multiplexed. */
const typedSince = 42;

export function attachRoutes(open: (call: ApiCall) => Engines): readonly Route[] {
  return [
    {
      method: "POST",
      path: "/containers/{id...}/attach",
      isUpgradable: true,
      answer: (call) => attach(open(call)),
    },
    { method: "POST", path: "/containers/{id...}/wait", answer: (call) => wait(open(call)) },
  ];
}

async function attach(engines: Engines): Promise<Answer> {
  const { call, swarm } = engines;
  const word = call.parameters["id"] ?? "";
  const run = await findRun(swarm, word);
  const task = run && (await newestTask(swarm, run.id));
  if (run === undefined || (task !== undefined && !hasEnded(task))) {
    const { node, name } = await findContainer(engines, word);
    return await engines.forward(
      node,
      `/containers/${encodeURIComponent(name)}/attach?${call.query}`,
    );
  }
  const isRaw = run.spec.task.container?.tty === true || call.version < typedSince;
  return {
    status: 101,
    contentType: `application/vnd.docker.${isRaw ? "raw" : "multiplexed"}-stream`,
    body: attachLater(engines, run, task),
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
async function wait(engines: Engines): Promise<Answer> {
  const { call, swarm } = engines;
  const word = call.parameters["id"] ?? "";
  const run = await findRun(swarm, word);
  if (run === undefined) {
    const { node, name } = await findContainer(engines, word);
    return await engines.forward(
      node,
      `/containers/${encodeURIComponent(name)}/wait?${call.query}`,
    );
  }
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
  const status = await awaitChange(swarm, serviceId, async () => {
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
