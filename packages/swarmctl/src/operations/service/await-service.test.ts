import type { DeepPartial, Service, ServiceSpec, Task, WatchMessage } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { connectionLost, interrupted, notSwarmd } from "../../client/call-errors.ts";
import { aNode, aService, aTask, secondsAgo } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { type RunOptions, runSwarmctl } from "../../testing/run-swarmctl.ts";

const golden = (name: string): string => `../../../testdata/service-wait-${name}.txt`;

type Message = DeepPartial<WatchMessage>;
type State = Partial<Task["status"]>;

const specVersion = { index: 5 };

/** Counts the versions of what the manager tells. */
let index = 100;

function told(object: {
  readonly task?: DeepPartial<Task>;
  readonly service?: DeepPartial<Service>;
  readonly createdAgo?: number;
}): Message {
  index += 1;
  const { task, service, createdAgo = 300 - index } = object;
  const meta = { version: { index }, createdAt: secondsAgo(createdAgo) };
  return {
    events: [
      {
        action: "WATCH_ACTION_UPDATE",
        object: {
          ...(task === undefined ? {} : { task: { ...task, meta } }),
          ...(service === undefined ? {} : { service: { ...service, meta } }),
        },
      },
    ],
  };
}

/** A task of `web` in a state. */
function task(slot: number, status: DeepPartial<State>, parts: DeepPartial<Task> = {}): Message {
  return told({ task: aTask("web", slot, { status, specVersion, ...parts }) });
}

function service(updateStatus: Service["updateStatus"]): Message {
  return told({ service: web({ updateStatus }) });
}

function web(parts: DeepPartial<Service> = {}): DeepPartial<Service> {
  return aService("web", { meta: { version: { index: 50 } }, specVersion, ...parts });
}

/** A manager that tells these things one after the other, with a while between them if asked to. */
function manager(
  messages: readonly (Message | Error | "a while")[],
  objects: {
    readonly service?: DeepPartial<Service>;
    readonly tasks?: readonly DeepPartial<Task>[];
  },
): Handlers {
  const { service: known = web(), tasks = [] } = objects;
  async function* watch() {
    yield {};
    for (const message of messages) {
      if (message instanceof Error) throw message;
      if (message !== "a while") yield message;
      else for (let turn = 0; turn < 3; turn += 1) await new Promise(setImmediate);
    }
    await new Promise(() => undefined);
  }
  const cluster = fakeCluster({ services: [known], tasks, nodes: [aNode("a")] });
  return {
    ...cluster,
    CreateService: () => ({ service: known }),
    // None is as the new spec asks.
    ListTasks: ({ filters }) => ({ tasks: filters?.upToDate === true ? [] : tasks }),
    watch,
  };
}

const running = [aTask("web", 1), aTask("web", 2)];
const create = "service create --name web --image busybox:1.36 --replicas 2";

async function run(line: string, options: RunOptions): Promise<string> {
  const { stdout, stderr, exitCode } = await runSwarmctl(line, options);
  const shown = `${stdout}${stderr.replace(/^(?=.)/gm, "stderr: ")}`.replaceAll("\u001b", "<ESC>");
  return `$ swarmctl ${line}\n${shown}exit code ${exitCode}\n\n`;
}

const preparing = [task(1, { state: "PREPARING" }), task(2, { state: "ASSIGNED" })];
const unplaced = {
  state: "PENDING",
  err: "no suitable node (insufficient resources on 3 nodes)",
} as const;
const refused = { state: "REJECTED", err: "No such image: busybox:1.36" } as const;
const failed = { state: "FAILED", err: "task: non-zero exit (1)" } as const;

test("waiting for a new service prints each task's state and why it is pending", async () => {
  const messages = [
    ...preparing,
    task(1, { state: "RUNNING" }),
    task(2, unplaced, { nodeId: "" }),
    task(2, unplaced, { nodeId: "" }),
    task(2, refused),
    // The next one fails in the same way, which is no news.
    task(2, refused, { id: "second", desiredState: "SHUTDOWN" }),
    task(2, { state: "RUNNING" }, { id: "next" }),
    task(2, refused, { desiredState: "SHUTDOWN" }),
  ];
  const handlers = manager(messages, {});
  const texts = [
    await run(create, { handlers }),
    await run(`${create} --quiet`, { handlers }),
    await run(`${create} --detach`, { handlers }),
  ];
  await expect(texts.join("")).toMatchFileSnapshot(golden("create"));
});

test("progress on a terminal fits its width and height", async () => {
  const messages = [
    ...preparing,
    "a while",
    task(2, unplaced, { nodeId: "" }),
    "a while",
    task(1, { state: "RUNNING" }),
    "a while",
    task(2, { state: "RUNNING" }),
  ] as const;
  const handlers = manager(messages, {});
  const texts = [
    await run(create, { handlers, terminal: { columns: 100, rows: 24 } }),
    await run(create, { handlers, terminal: { columns: 30, rows: 4 } }),
  ];
  await expect(texts.join("")).toMatchFileSnapshot(golden("terminal"));
});

const broken = "due to failure or early termination of task taskweb1";

test("an update that does not complete has distinct exit codes", async () => {
  const update = "service update web --image busybox:2";
  const [updating, paused, rollingBack, rolledBack, completed] = [
    service({ state: "UPDATING", message: "update in progress" }),
    told({
      service: web({
        previousSpec: { task: { container: { image: "busybox:1" } } },
        updateStatus: { state: "PAUSED", message: `update paused ${broken}` },
      }),
    }),
    service({ state: "ROLLBACK_STARTED", message: `update rolled back ${broken}` }),
    service({ state: "ROLLBACK_COMPLETED", message: "rollback completed" }),
    service({ state: "COMPLETED", message: "update completed" }),
  ];
  const tasks = running;
  const fails = task(1, failed);
  const run1 = task(1, { state: "RUNNING" });
  const run2 = task(2, { state: "RUNNING" });
  const texts = [
    await run(update, { handlers: manager([updating, fails, paused], { tasks }) }),
    await run(update, {
      handlers: manager([updating, fails, rollingBack, run1, run2, rolledBack], { tasks }),
    }),
    await run(update, { handlers: manager([updating, run1, run2, completed], { tasks }) }),
    await run("service rollback web", {
      handlers: manager([rollingBack, run1, run2, rolledBack], { tasks }),
    }),
  ];
  await expect(texts.join("")).toMatchFileSnapshot(golden("update"));
});

test("a paused update shows what a rollback would restore", async () => {
  const spec = (image: string) => ({ task: { container: { image } }, replicated: { replicas: 2 } });
  const paused = (state: "PAUSED" | "ROLLBACK_PAUSED", previousSpec?: DeepPartial<ServiceSpec>) =>
    told({
      service: web({
        spec: { annotations: { name: "web" }, ...spec("web:3") },
        ...(previousSpec === undefined ? {} : { previousSpec }),
        updateStatus: { state, message: `update paused ${broken}` },
      }),
    });
  const ways = [
    paused("PAUSED", spec("web:1")),
    paused("ROLLBACK_PAUSED", spec("web:3")),
    paused("ROLLBACK_PAUSED"),
  ];
  const texts: string[] = [];
  for (const message of ways) {
    texts.push(await run("service scale web=7", { handlers: manager([message], {}) }));
  }
  await expect(texts.join("")).toMatchFileSnapshot(golden("paused"));
});

test("tasks that will not restart are a failure, unless they have completed", async () => {
  const spec = { restart: { condition: "NONE" } } as const;
  const over = { spec, desiredState: "SHUTDOWN" } as const;
  const done = task(1, { state: "COMPLETE" }, over);
  const texts = [
    await run(create, { handlers: manager([done, task(2, failed, over)], {}) }),
    await run(create, { handlers: manager([done, task(2, { state: "COMPLETE" }, over)], {}) }),
  ];
  await expect(texts.join("")).toMatchFileSnapshot(golden("once"));
});

test("a job is waited for until it has completed", async () => {
  const job = web({
    spec: {
      annotations: { name: "web" },
      task: { container: { image: "busybox:1.36" } },
      replicatedJob: { maxConcurrent: 1, totalCompletions: 2 },
    },
    jobStatus: { jobIteration: { index: 3 } },
  });
  const ofJob = { desiredState: "COMPLETE", jobIteration: { index: 3 } } as const;
  const messages = [
    task(0, { state: "RUNNING" }, ofJob),
    task(0, { state: "COMPLETE" }, ofJob),
    task(1, { state: "COMPLETE" }, ofJob),
  ];
  const text = await run(create, { handlers: manager(messages, { service: job }) });
  await expect(text).toMatchFileSnapshot(golden("job"));
});

test("an interrupted wait reports what continues in the background", async () => {
  const texts = [
    await run(create, { handlers: manager([...preparing, interrupted()], {}) }),
    await run(`${create} --timeout 90s`, { handlers: manager(preparing, {}) }),
    await run(create, {
      handlers: manager(
        [
          {
            events: [{ action: "WATCH_ACTION_REMOVE", object: { service: web() } }],
          },
        ],
        {},
      ),
    }),
    await run(create, { handlers: fakeCluster({ services: [web({ id: "newserviceid" })] }) }),
  ];
  await expect(texts.join("")).toMatchFileSnapshot(golden("stopped"));
});

test("an unreachable manager is retried for a limited time", async () => {
  const ready = [task(1, { state: "RUNNING" }), task(2, { state: "RUNNING" })];
  const handlers = manager([...preparing, connectionLost(undefined)], {});
  /** The manager is back at the last of these attempts. */
  const returning = (attempts: number): Handlers => {
    let watches = 0;
    return {
      ...handlers,
      async *watch(request) {
        watches += 1;
        if (watches === 1) yield* handlers.watch?.(request) ?? [];
        if (watches < attempts) throw notSwarmd("/run/s", "the connection ended at once");
        yield* manager(ready, {}).watch?.(request) ?? [];
      },
    };
  };
  const terminal = { columns: 60, rows: 24 };
  const texts = [
    await run(create, { handlers: returning(2) }),
    await run(create, { handlers: returning(4) }),
    await run(create, { handlers: returning(4), terminal }),
    await run(`${create} --quiet`, { handlers: returning(4) }),
    await run(create, { handlers: returning(1000) }),
    await run(`${create} --timeout 5s`, { handlers: returning(1000) }),
  ];
  await expect(texts.join("")).toMatchFileSnapshot(golden("away"));
});

test("waiting for the replaced task is reported only if that task is pending too", async () => {
  const ports = [{ publishMode: "HOST", targetPort: 80, publishedPort: 8080 }] as const;
  const endpoint = { ports };
  const err = "no suitable node (host-mode port already in use on 3 nodes)";
  const old = aTask("web", 1, { id: "old", endpoint, meta: { version: { index: 13 } } });
  const waits = { id: "new", nodeId: "", endpoint } as const;
  const update = "service update web --image busybox:2";
  const single = web({ spec: { ...web().spec, replicated: { replicas: 1 } } });
  const stopFirst = manager(
    [
      told({ task: { ...old, desiredState: "SHUTDOWN" }, createdAgo: 300 }),
      task(1, { state: "PENDING", err }, waits),
      // The scheduler has not looked again yet.
      told({
        task: { ...old, desiredState: "SHUTDOWN", status: { state: "SHUTDOWN" } },
        createdAgo: 300,
      }),
      task(1, { state: "RUNNING" }, { id: "new", endpoint }),
    ],
    { tasks: [old], service: { ...single, updateStatus: { state: "COMPLETED", message: "" } } },
  );
  const startFirst = manager([task(1, { state: "PENDING", err }, waits)], {
    tasks: [old],
    service: single,
  });
  const texts = [
    await run(update, { handlers: stopFirst }),
    await run(`${update} --timeout 5s`, { handlers: startFirst }),
  ];
  await expect(texts.join("")).toMatchFileSnapshot(golden("predecessor"));
});
