// `docker run` as a single-task service: `create` stores it with zero replicas, and `start` scales it to one. Other
// requests are proxied to the engine that has the container.
import type { Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { parseJson, readServiceSpec } from "@swarmkit/spec/docker";
import { newestVersion } from "../../../core/docker-api/versions.ts";
import { type Answer, answerEmpty, answerPlainJson } from "../http/answer.ts";
import { ApiProblem, take } from "../http/api-problem.ts";
import { isAsked, readJsonText } from "../http/read-request.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { convertSpec } from "../swarm/read-spec.ts";
import { chooseServiceName } from "../swarm/service-name.ts";
import { completeService } from "../swarm/service-references.ts";
import { awaitStart } from "./await-start.ts";
import { choosePlace } from "./choose-place.ts";
import type { Engines } from "./engines.ts";
import { containerIdOf, findContainer } from "./find-container.ts";
import { removeRun } from "./remove-run.ts";
import { readRunBody } from "./run-body.ts";
import { claimName, rename } from "./run-names.ts";
import { awaitEnded, findRun, hasEnded, newestTask } from "./run-services.ts";
import { toRunService } from "./run-spec.ts";

export function runRoutes(open: (call: ApiCall) => Engines): readonly Route[] {
  return [
    { method: "POST", path: "/containers/create", answer: (call) => create(open(call)) },
    { method: "POST", path: "/containers/{id...}/start", answer: (call) => start(open(call)) },
    { method: "POST", path: "/containers/{id...}/stop", answer: (call) => end(open(call), "stop") },
    { method: "POST", path: "/containers/{id...}/kill", answer: (call) => kill(open(call)) },
    { method: "POST", path: "/containers/{id...}/restart", answer: (call) => restart(open(call)) },
    { method: "POST", path: "/containers/{id...}/rename", answer: (call) => rename(open(call)) },
    { method: "DELETE", path: "/containers/{id...}", answer: (call) => remove(open(call)) },
  ];
}

async function create(engines: Engines): Promise<Answer> {
  const { call, swarm } = engines;
  const body = take(readRunBody(await readJsonText(call)));
  const name = call.query.get("name")?.replace(/^\//, "") || chooseServiceName();
  await claimName(engines, name);
  const { place, warnings } = await choosePlace(engines, body);
  const json = take(toRunService(name, body, place));
  const parsed = parseJson(JSON.stringify(json));
  if (!parsed.ok) throw new ApiProblem(400, parsed.message);
  const request = { apiVersion: newestVersion };
  const read = convertSpec("ServiceSpec", readServiceSpec, parsed.value, request);
  const { spec } = await completeService(read, { call, swarm });
  const { service } = await swarm.call("CreateService", { spec });
  return answerPlainJson({ Id: service?.id ?? "", Warnings: warnings }, 201);
}

/** A container that has run before is pinned to its previous node, where its volumes are. */
async function start(engines: Engines): Promise<Answer> {
  const { call, swarm } = engines;
  const word = call.parameters["id"] ?? "";
  const run = await findRun(swarm, word);
  if (run === undefined) return await passOn(engines, "start");
  const last = await newestTask(swarm, run.id);
  if (last !== undefined && !hasEnded(last)) return answerEmpty(304);
  await update(swarm, run, (spec) => ({
    ...spec,
    replicated: { replicas: 1 },
    task: last === undefined ? spec.task : stayWith(last, spec.task),
  }));
  const { containerId, task } = await awaitStart(engines, run.id, last);
  const { err, message, state } = task.status;
  if (state === "REJECTED" || (hasEnded(task) && containerId === "")) {
    throw new ApiProblem(500, err || message);
  }
  return answerEmpty(204);
}

function stayWith({ nodeId }: Task, task: ServiceSpec["task"]): ServiceSpec["task"] {
  const { constraints = [], ...placement } = task.placement ?? {};
  const others = constraints.filter((constraint) => !constraint.startsWith("node.id=="));
  return {
    ...task,
    forceUpdate: task.forceUpdate + 1,
    placement: {
      maxReplicas: 0,
      platforms: [],
      preferences: [],
      ...placement,
      constraints: nodeId === "" ? constraints : [...others, `node.id==${nodeId}`],
    },
  };
}

/** Responds only after the task's status shows the exit, so that the client's next request sees it. */
async function end(engines: Engines, what: "stop" | "kill"): Promise<Answer> {
  const { call, swarm } = engines;
  const run = await findRun(swarm, call.parameters["id"] ?? "");
  if (run === undefined) return await passOn(engines, what);
  const last = await newestTask(swarm, run.id);
  if (last === undefined || hasEnded(last)) return answerEmpty(304);
  if (run.spec.task.restart?.condition === "NONE") {
    const answer = await passOn(engines, what);
    if (answer.status >= 400) return answer;
  } else {
    // The restart policy would replace the container immediately, so scale the service to zero.
    await update(swarm, run, (spec) => ({ ...spec, replicated: { replicas: 0 } }));
    await hurry(engines, last, `${what}?${call.query}`);
  }
  await awaitEnded(swarm, run.id);
  return answerEmpty(204);
}

/** Only SIGKILL stops the run. Other signals go to the process, which may keep running. */
async function kill(engines: Engines): Promise<Answer> {
  const signal = engines.call.query.get("signal") ?? "";
  const isEnd = /^((sig)?kill|9|)$/i.test(signal);
  return isEnd ? await end(engines, "kill") : await passOn(engines, "kill");
}

/**
 * Restarts through the service. An engine-level restart would leave the container running beside its replacement task.
 */
async function restart(engines: Engines): Promise<Answer> {
  const { call, swarm } = engines;
  const run = await findRun(swarm, call.parameters["id"] ?? "");
  if (run === undefined) return await passOn(engines, "restart");
  const last = await newestTask(swarm, run.id);
  if (last !== undefined && !hasEnded(last)) {
    const ended = await end(engines, "stop");
    if (ended.status >= 400) return ended;
  }
  await start(engines);
  return answerEmpty(204);
}

async function remove(engines: Engines): Promise<Answer> {
  const { call, swarm } = engines;
  const word = call.parameters["id"] ?? "";
  const run = await findRun(swarm, word);
  if (run === undefined) return await passOn(engines, "");
  const task = await newestTask(swarm, run.id);
  const isRunning = task !== undefined && !hasEnded(task);
  if (!isAsked(call, "force") && isRunning) {
    const remedy = "stop the container before removing or force remove";
    throw new ApiProblem(409, `cannot remove container "${word}": container is running: ${remedy}`);
  }
  await removeRun(engines, run.id, async () => {
    if (isRunning) await hurry(engines, task, "kill");
  });
  return answerEmpty(204);
}

/** Stops the container directly, because the client may not want to wait for the task's stop grace period. */
async function hurry(engines: Engines, task: Task, how: string): Promise<void> {
  try {
    const containerId = await containerIdOf(engines, task);
    if (containerId === "") return;
    const node = await engines.node(task.nodeId);
    await engines.command(node, "POST", `/containers/${containerId}/${how}`);
  } catch {
    // The container has already exited, or its node is unreachable. The task shuts down in either case.
  }
}

async function passOn(engines: Engines, what: string): Promise<Answer> {
  const { node, name } = await findContainer(engines, engines.call.parameters["id"] ?? "");
  const path = `/containers/${encodeURIComponent(name)}${what === "" ? "" : `/${what}`}`;
  return await engines.forward(node, `${path}?${engines.call.query}`);
}

async function update(
  swarm: Engines["swarm"],
  { id: serviceId, meta, spec }: Service,
  change: (spec: ServiceSpec) => ServiceSpec,
): Promise<void> {
  const serviceVersion = meta.version;
  await swarm.call("UpdateService", { serviceId, serviceVersion, spec: change(spec) });
}
