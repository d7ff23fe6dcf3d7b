// What a controller does about answers that are late, lost or refused, with an engine that can be
// told to misbehave; what it does with a real one is in test/integration.
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { taskName } from "@swarmkit/spec";
import { serviceMarkers, taskMarkers } from "@swarmkit/spec/labels";
import { joinMembers, mainRole } from "@swarmkit/spec/pods";
import { afterEach, beforeEach, expect, test } from "vitest";
import { aTask } from "../../../testing/builders.ts";
import { type Clock, systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { removeFiles } from "../executor/memory-files.ts";
import type { Controller } from "../executor/port.ts";
import { taskLabels } from "./container-config.ts";
import { DockerExecutor } from "./docker-executor.ts";

const task = aTask({
  id: "t1",
  nodeId: `node-${process.pid}`,
  spec: { container: { image: "web:1" } },
});
const { signal } = new AbortController();
/** Every pause is over at once. */
const hastyClock: Clock = {
  now: systemClock.now,
  setTimer: (_atMs, fire) => {
    const timer = setImmediate(fire);
    return () => clearImmediate(timer);
  },
};

let directory: string;
let server: Server;
let executor: DockerExecutor;
let controller: Controller;
/** State of the one container, as the engine names it. */
let state: "none" | "created" | "running" | "exited";
let starts: number;
let exitCode: number;
/** The container's, by name. */
let networks: Record<string, object>;
let behaviour: Readonly<Record<string, ((response: ServerResponse) => void) | undefined>>;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "engine-"));
  const socketPath = join(directory, "docker.sock");
  [state, starts, behaviour, networks] = ["none", 0, {}, {}];
  exitCode = 0;
  server = createServer(answer).listen(socketPath);
  await once(server, "listening");
  executor = new DockerExecutor({ socketPath, clock: hastyClock, log: silentLogger });
  controller = executor.controller(task);
});

afterEach(async () => {
  server.closeAllConnections();
  server.close();
  await executor.close();
  removeFiles(task);
  rmSync(directory, { recursive: true, force: true });
});

test.each([
  [503, true],
  [400, false],
])("after a start with status %i and a restart, the task may have run: %s", async (code, may) => {
  behaviour = { start: (response) => response.writeHead(code).end("{}") };
  await controller.prepare(signal);
  expect(controller.mayHaveRun).toBe(false);
  await expect(controller.start(signal)).rejects.toThrow();
  expect([controller.mayHaveRun, executor.controller(task).mayHaveRun]).toEqual([may, may]);
});

test("a container whose creation was aborted is removed once it exists", async () => {
  const asked = Promise.withResolvers<ServerResponse>();
  behaviour = { create: asked.resolve };
  const abort = new AbortController();
  const prepared = controller.prepare(abort.signal);
  const response = await asked.promise;
  abort.abort();
  await expect(prepared).rejects.toThrow("aborted");
  const removed = controller.remove(signal);
  // The engine goes on, whoever has hung up, and is asked in between.
  expect(await executor.controller(task).containerStatus()).toBeUndefined();
  state = "created";
  response.writeHead(201).end('{"Id":"c1"}');
  await removed;
  expect(state).toBe("none");
});

test("an exited task is not rerun when the response to its start was lost", async () => {
  await controller.prepare(signal);
  behaviour = {
    start: (response) => {
      starts += 1;
      state = "exited";
      response.destroy();
    },
  };
  await expect(controller.start(signal)).rejects.toMatchObject({ retryable: true });
  behaviour = {};
  await controller.start(signal);
  expect(starts).toBe(1);
  expect(await controller.wait(signal)).toEqual({ exitCode: 0 });
});

test.each([
  { code: 0, engineStart: "2020-01-03", isInterrupted: true },
  { code: 143, engineStart: "2020-01-03", isInterrupted: true },
  { code: 1, engineStart: "2020-01-03" },
  { code: 255, engineStart: "2020-01-03", isHostFailure: true },
  { code: 255, engineStart: "2020-01-03", hasLiveRestore: true, isHostFailure: true },
  { code: 255, engineStart: "2020-01-01" },
  { code: 0, engineStart: "2020-01-01" },
  { code: 0, engineStart: "2999-01-01" },
  { code: 0, engineStart: "2020-01-03", hasLiveRestore: true },
])("whether a task has ended with its engine or host: %j", async (given) => {
  [state, exitCode] = ["exited", given.code];
  behaviour = {
    bridge: (response) => response.end(JSON.stringify({ Created: given.engineStart })),
    info: (response) => response.end(JSON.stringify({ LiveRestoreEnabled: given.hasLiveRestore })),
  };
  const { isHostFailure, isInterrupted } = given;
  expect(await controller.wait(signal)).toEqual({ exitCode, isHostFailure, isInterrupted });
});

test.each([
  { code: 255, engineStart: "2020-01-03", isHostFailure: true },
  { code: 255, engineStart: "2020-01-01" },
  { code: 1, engineStart: "2020-01-03" },
])("whether a pod was lost with its host: %j", async ({ code, engineStart, isHostFailure }) => {
  state = "exited";
  exitCode = code;
  behaviour = {
    bridge: (response) => response.end(JSON.stringify({ Created: engineStart })),
    look: (response) => {
      const Name = `/${response.req.url?.split("/").at(-2)}`;
      response.end(JSON.stringify({ ...container(), Name }));
    },
  };
  const main = { ...mainRole, name: "web", spec: task.spec };
  const spec = joinMembers([main, { ...main, kind: "SIDECAR", name: "side" }]);
  const waiting = executor.controller({ ...task, spec }).wait(signal);
  if (isHostFailure) expect(await waiting).toEqual({ exitCode, isHostFailure });
  else await expect(waiting).rejects.toThrow(/^task: non-zero exit/);
});

test("an exit is not reported while the engine shuts down", async () => {
  state = "exited";
  behaviour = { bridge: (response) => response.destroy() };
  await expect(controller.wait(signal)).rejects.toMatchObject({ retryable: true });
});

test("a task does not start without its second network because connecting it failed at first", async () => {
  const spec = { driverConfig: { name: "bridge" } };
  const names = ["back", "front"];
  const attachments = names.map((name) => ({
    network: { spec: { ...spec, annotations: { name } } },
  }));
  const connected = executor.controller({
    ...task,
    networks: aTask({ networks: attachments }).networks,
  });
  await connected.prepare(signal);
  behaviour = { connect: (response) => response.writeHead(503).end('{"message":"not yet"}') };
  await expect(connected.start(signal)).rejects.toMatchObject({ retryable: true });
  expect(starts).toBe(0);
  behaviour = {};
  await connected.start(signal);
  expect(Object.keys(networks).sort()).toEqual(names);
  expect(starts).toBe(1);
});

async function prepareOneOff(): Promise<Controller> {
  const network = { spec: { driverConfig: { name: "bridge" }, annotations: { name: "front" } } };
  const serviceAnnotations = { labels: { [serviceMarkers.oneOff]: "run" } };
  const oneOff = aTask({ ...task, serviceAnnotations, networks: [{ network }] });
  const own = executor.controller(oneOff);
  await own.prepare(signal);
  executor.attached(taskName(oneOff));
  return own;
}

test("a one-off task does not run without its client, whose streams a failed start has closed", async () => {
  const oneOff = await prepareOneOff();
  behaviour = { start: (response) => response.writeHead(503).end('{"message":"not yet"}') };
  await expect(oneOff.start(signal)).rejects.toMatchObject({ retryable: true });
  behaviour = {};
  await expect(oneOff.start(signal)).rejects.toThrow("the command has not run");
  expect(starts).toBe(0);
});

test("a one-off task gets a network back before its only start", async () => {
  const oneOff = await prepareOneOff();
  networks = {};
  await oneOff.start(signal);
  expect([Object.keys(networks), starts]).toEqual([["front"], 1]);
});

test("a start and its wait share one inspection until the engine sends an event", async () => {
  const events = Promise.withResolvers<ServerResponse>();
  let looks = 0;
  behaviour = {
    events: (response) => {
      response.flushHeaders();
      events.resolve(response);
    },
    look: (response) => {
      looks += 1;
      usual["look"]?.(response);
    },
  };
  executor.watch(() => undefined);
  const stream = await events.promise;
  await controller.prepare(signal);
  await controller.start(signal);
  const exit = controller.wait(signal);
  // Somebody else's look, which comes after any that the wait has begun with.
  await executor.controller(task).containerStatus();
  expect(looks).toBe(2);
  state = "exited";
  const Actor = { Attributes: { [taskLabels.taskId]: task.id } };
  stream.write(`${JSON.stringify({ Action: "die", Actor })}\n`);
  expect(await exit).toEqual({ exitCode: 0 });
});

test("a container that was restarted between two inspections is stopped before its task fails", async () => {
  const events = Promise.withResolvers<ServerResponse>();
  behaviour = {
    events: (response) => {
      response.flushHeaders();
      events.resolve(response);
    },
  };
  await controller.prepare(signal);
  await controller.start(signal);
  const exit = controller.wait(signal);
  starts += 1;
  const Actor = { Attributes: { [taskLabels.taskId]: task.id } };
  (await events.promise).write(`${JSON.stringify({ Action: "start", Actor })}\n`);
  await expect(exit).rejects.toThrow("restarted outside the swarm");
  expect(state).toBe("exited");
});

test("a failed inspection is retried without waiting for an event", async () => {
  await controller.prepare(signal);
  await controller.start(signal);
  let refusals = 0;
  behaviour = {
    look: (response) => {
      refusals += 1;
      if (refusals === 3) {
        state = "exited";
        behaviour = {};
      }
      response.writeHead(503).end('{"message":"not yet"}');
    },
  };
  expect(await controller.wait(signal)).toEqual({ exitCode: 0 });
});

test("errors from an engine that is shutting down fail no task", async () => {
  const events = Promise.withResolvers<ServerResponse>();
  behaviour = {
    events: (response) => {
      response.flushHeaders();
      events.resolve(response);
    },
    create: async (response) => {
      response.writeHead(500).end('{"message":"database not open"}');
      (await events.promise).end();
    },
  };
  executor.watch(() => undefined);
  await events.promise;
  await expect(controller.prepare(signal)).rejects.toMatchObject({ retryable: true });
});

test("an engine that cannot see a task's files is rejected with advice", async () => {
  const file = { path: "/run/secrets/key", data: Buffer.from("x"), mode: 0o444, uid: 0, gid: 0 };
  const source = `/dev/shm/swarmkit-${task.nodeId}/t1/run/secrets/key`;
  const message = `invalid mount config for type "bind": bind source path does not exist: ${source}`;
  behaviour = { create: (response) => response.writeHead(400).end(JSON.stringify({ message })) };
  await expect(controller.prepare(signal, [file])).rejects.toMatchObject({
    code: "rejected",
    message: expect.stringContaining("--volume /dev/shm:/dev/shm"),
  });
  await controller.remove(signal);
});

test("a protected task's new directory is mounted, and so created, before its start", async () => {
  const bindOptions = { createmountpoint: true };
  const mounts = [
    { type: "BIND", source: join(directory, "d"), target: "/d", bindOptions },
  ] as const;
  const annotations = { labels: { [taskMarkers.keepsVolumes]: "" } };
  const own = aTask({ ...task, annotations, spec: { container: { image: "web:1", mounts } } });
  const states: string[] = [];
  behaviour = { archive: (response) => response.end(() => states.push(state)) };
  await executor.controller(own).prepare(signal);
  expect(states).toEqual(["created"]);
});

function answer(request: IncomingMessage, response: ServerResponse): void {
  const route = routeOf(request);
  const special = behaviour[route];
  if (route === "networks") listNetworks(request, response);
  else if (special !== undefined) special(response);
  else usual[route]?.(response);
}

/** What an engine in good health does. */
const usual: Readonly<Record<string, (response: ServerResponse) => void>> = {
  version: (response) => response.end('{"ApiVersion":"1.41"}'),
  info: (response) => response.end('{"DockerRootDir":"/var/lib/docker"}'),
  image: (response) => response.end('{"Config":{"Volumes":null}}'),
  bridge: (response) => response.end('{"Created":"2020-01-01T00:00:00Z"}'),
  volumes: (response) => response.end('{"Volumes":null}'),
  create: (response) => {
    state = "created";
    networks = { back: { NetworkID: "back-id" } };
    response.writeHead(201).end('{"Id":"c1"}');
  },
  start: (response) => {
    starts += 1;
    state = "running";
    response.writeHead(204).end();
  },
  stop: (response) => {
    state = "exited";
    response.writeHead(204).end();
  },
  look: (response) => {
    if (state === "none") response.writeHead(404).end('{"message":"No such container"}');
    else response.end(JSON.stringify(container()));
  },
  list: (response) => response.end(state === "none" ? "[]" : '[{"Id":"c1"}]'),
  remove: (response) => {
    state = "none";
    response.writeHead(204).end();
  },
  connect: (response) => {
    Object.assign(networks, { front: { NetworkID: "front-id" } });
    response.end();
  },
  // Headers only: an engine where nothing happens.
  events: (response) => response.flushHeaders(),
};

function routeOf({ method, url = "" }: IncomingMessage): string {
  if (url.includes("/version")) return "version";
  if (url.endsWith("/info")) return "info";
  if (url.includes("/events")) return "events";
  if (url.includes("/images/")) return "image";
  if (url.includes("/volumes?")) return "volumes";
  if (url.includes("/networks?")) return "networks";
  if (url.endsWith("/networks/bridge")) return "bridge";
  if (url.endsWith("/connect")) return "connect";
  if (url.includes("/containers/create")) return "create";
  if (url.includes("/containers/json")) return "list";
  if (url.includes("/archive")) return "archive";
  if (url.endsWith("/start")) return "start";
  if (url.includes("/stop")) return "stop";
  return method === "DELETE" ? "remove" : "look";
}

/** There is one of whatever name is asked for. */
function listNetworks({ url = "" }: IncomingMessage, response: ServerResponse): void {
  const filters = new URL(url, "http://engine").searchParams.get("filters") ?? "{}";
  const [name] = JSON.parse(filters).name;
  response.end(JSON.stringify([{ Name: name, Id: `${name}-id`, Driver: "bridge", Created: "" }]));
}

function container(): object {
  return {
    Id: "c1",
    Name: `/${taskName(task)}`,
    Config: { Labels: { [taskLabels.taskId]: task.id } },
    State: {
      Status: state,
      Running: state === "running",
      ExitCode: exitCode,
      StartedAt: `2020-01-01T00:00:0${starts}Z`,
      FinishedAt: "2020-01-02T00:00:00Z",
      Error: "",
      Pid: 1,
    },
    NetworkSettings: { Ports: {}, Networks: networks },
  };
}
