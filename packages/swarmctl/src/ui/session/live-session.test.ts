import { describeHold, newHold } from "@swarmkit/spec/releases";
import { expect, onTestFinished, test } from "vitest";
import { CliError } from "../../base/errors.ts";
import { RpcError } from "../../client/rpc-error.ts";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { fakeClient, type Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import {
  listWarnings,
  mustSucceed,
  type ObservedSession,
  observeSession,
} from "../../testing/observed-session.ts";
import { inputBytesMax } from "./console.ts";

const options = { token: "hunter2" };
const spec = {
  logDriver: { name: "splunk", options },
  container: {
    env: ["PASSWORD=hunter2\nhunter2"],
    pullOptions: { registryAuth: "hunter2" },
    mounts: [{ volumeOptions: { driverConfig: { options } } }],
  },
};
const serviceId = "servicewebid";
const denied = new RpcError("PERMISSION_DENIED", "not a manager");

/** The fake has none of swarmd's extensions, like a Go manager. */
async function open(
  handlers: Handlers = {},
  failure = new Promise(() => undefined),
): Promise<ObservedSession> {
  const cluster = fakeCluster({
    nodes: [aNode("a")],
    services: [aService("web", { spec: { ...aService("web").spec, task: spec } })],
    tasks: [aTask("web", 1, { spec })],
  });
  async function* watch() {
    yield {};
    throw await failure;
  }
  const session = await observeSession(fakeClient({ ...cluster, watch, ...handlers }));
  onTestFinished(session.close);
  return session;
}

test("a failure of the first load is thrown", async () => {
  await expect(
    open({
      ListTasks: () => {
        throw denied;
      },
    }),
  ).rejects.toBe(denied);
});

test("a permanent failure keeps the last rows and says why", async () => {
  const { mirror, until } = await open({}, Promise.resolve(denied));
  await until(({ connection }) => connection.state === "failed");
  expect([mirror.connection.message, mirror.tasks.rows.size]).toEqual(["not a manager", 1]);
});

test("a refusal over SSH is final only when it repeats", async () => {
  const refusal = new CliError("auth", { what: "cannot connect", why: "refused", remedy: "" });
  let watches = 0;
  async function* watch() {
    watches += 1;
    if (watches === 1) yield {};
    throw refusal;
  }
  const findPlace = () => ({ socketPath: "", ssh: { host: "a" } }) as never;
  const client = fakeClient({ ...fakeCluster({ nodes: [aNode("a")] }), watch });
  const { close, until } = await observeSession(client, { findPlace });
  onTestFinished(close);
  await until(({ connection }) => connection.state === "failed");
  expect(watches).toBe(2);
});

test("an interrupted watch is opened again, and the swarm is listed again", async () => {
  let watches = 0;
  const { mirror, until } = await open({
    async *watch() {
      watches += 1;
      yield {};
      if (watches > 1) await new Promise(() => undefined);
    },
    ListTasks: () => ({ tasks: [aTask("web", watches)] }),
  });
  await until(({ connection }) => connection.state === "reconnecting");
  await until(({ tasks }) => tasks.rows.get("taskweb2"));
  expect([mirror.connection.state, mirror.tasks.rows.size]).toEqual(["live", 1]);
});

test("an unreachable manager is noticed without an event", async () => {
  let reachability: "REACHABLE" | "UNREACHABLE" = "REACHABLE";
  const { until } = await open({
    ListNodes: () => ({
      nodes: [aNode("a", { managerStatus: { reachability } })],
    }),
  });
  reachability = "UNREACHABLE";
  await until(({ nodes }) => nodes.rows.get("nodeaid")?.managerStatus === "unreachable");
  expect((await until(({ problems }) => problems.rows.get("nodeaid"))).title).toBe(
    "Node a is unreachable",
  );
});

test("rows and descriptions hold no environment values or credentials", async () => {
  const session = await open();
  const shown: unknown[] = [
    await mustSucceed(session.query("describe", { kind: "service", id: serviceId })),
    await mustSucceed(session.query("describe", { kind: "task", id: "taskweb1" })),
    await mustSucceed(session.query("history", { serviceId })),
  ];
  session.subscribe((update) => shown.push(update));
  expect(JSON.stringify(shown)).toContain("PASSWORD=<hidden>");
  expect(JSON.stringify(shown)).not.toContain("hunter2");
});

test.each(["usage", "events", "routes"] as const)("an older manager has no %s", async (name) => {
  expect(await (await open()).query(name, {})).toMatchObject({
    failure: { remedy: "upgrade the managers" },
  });
});

test("an older manager cannot plan an action, but applies it", async () => {
  const session = await open();
  const action = { kind: "scale", serviceId, replicas: 3 } as const;
  const { basis, steps } = await mustSucceed(session.plan(action));
  expect(listWarnings(steps)).toEqual([expect.stringContaining("the leader cannot compute plans")]);
  expect(await mustSucceed(session.apply(action, basis))).toMatchObject({
    text: "Scaling web to 3 replicas",
  });
  expect(await session.plan({ ...action, replicas: -1 })).toMatchObject({
    failure: { why: "-1 is not a replica count" },
  });
});

test("routes and volumes are listed with what is missing", async () => {
  const session = await open({
    GetGateway: () => ({ routes: [{ host: "shop.test", serviceId }] }),
    ListVolumes: () => ({ volumes: [{ spec: { annotations: { name: "data" } } }] }),
    ListNodes: () => ({
      nodes: [aNode("a", { description: { engine: { engineVersion: "28" } } })],
    }),
  });
  expect(await mustSucceed(session.query("routes", {}))).toMatchObject({
    rows: [{ name: "shop.test", certificate: "none" }],
    notes: ["the gateway is disabled: run 'swarmctl gateway enable' to serve routes"],
  });
  expect(await mustSucceed(session.query("volumes", {}))).toMatchObject({
    rows: [{ name: "data", scope: "cluster" }],
    notes: ["the list omits local volumes: the manager does not support them"],
  });
});

test("a console closes instead of buffering input without limit", async () => {
  const { promise, resolve: onEnd } = Promise.withResolvers();
  const shell = (await open()).openConsole(
    { taskId: "taskweb1", columns: 80, rows: 24 },
    { onData: () => undefined, onEnd },
  );
  shell.write(new Uint8Array(inputBytesMax));
  shell.write(new Uint8Array(1));
  expect(await promise).toMatchObject({
    failure: { why: "the shell did not keep up with its input" },
  });
});

test.each([
  ["RUNNING", []],
  ["PENDING", ["the gateway is not running on any node, so no route is served"]],
] as const)("the notes on routes when the gateway's task is %s", async (state, notes) => {
  const session = await open({
    GetGateway: () => ({ serviceId }),
    ListTasks: () => ({ tasks: [aTask("web", 1, { status: { state } })] }),
  });
  expect((await mustSucceed(session.query("routes", {}))).notes).toEqual(notes);
});

test("an image is pinned to the digest that was planned, or not changed at all", async () => {
  let image = `web:2@sha256:${"a".repeat(64)}`;
  const written: unknown[] = [];
  const session = await open({
    ResolveImage: () => ({ image }),
    UpdateService: ({ spec }) => {
      written.push(spec?.task.container?.image);
      return {};
    },
  });
  const action = { kind: "image", serviceId, image: "web:2" } as const;
  const { basis } = await mustSucceed(session.plan(action));
  image = `web:2@sha256:${"b".repeat(64)}`;
  expect(await session.apply(action, basis)).toMatchObject({
    failure: { what: "nothing was changed" },
  });
  await mustSucceed(session.apply(action, (await mustSucceed(session.plan(action))).basis));
  expect(written).toEqual([image]);
});

const named = { type: "VOLUME", source: "db", target: "/db" } as const;

test.each([
  ["MOVE", [named], "", /^web.1 will start on b without the data in volume db, which stays on a/],
  ["WAIT", [named], "", /^web.1 will find no node, and the data in volume db stays on a/],
  ["MOVE", [{ type: "BIND", source: "/srv" }], "", /without the data in bind mount .srv/],
  ["STOP", [{ ...named, source: "" }], "", /anonymous volume at .db/],
  ["REPLACE", [], "a".repeat(64), /anonymous volume at .data/],
  ["REPLACE", [named], "db", undefined],
  ["MOVE", [], "", undefined],
] as const)(
  "the data warning of a step %s with mounts %j",
  async (action, mounts, Name, warning) => {
    const task = { container: { mounts } };
    const status = { state: "RUNNING", container: { containerId: "c" } } as const;
    const session = await open({
      ...fakeCluster({
        nodes: [aNode("a"), aNode("b")],
        services: [aService("web", { spec: { ...aService("web").spec, task } })],
        tasks: [aTask("web", 1, { spec: task, status })],
      }),
      PlanChanges: () => ({
        tasks: [{ action, serviceName: "web", slot: 1, fromNode: "a", toNode: "b" }],
      }),
      callEngine: () => ({ body: [{ Id: "c", Mounts: [{ Name, Destination: "/data" }] }] }),
    });
    for (const change of [
      { kind: "restart", serviceId },
      { kind: "label", nodeId: "nodeaid", set: ["k=n"], remove: [] },
    ] as const) {
      const { isDestructive, steps } = await mustSucceed(session.plan(change));
      expect([isDestructive, listWarnings(steps)[0]]).toEqual([
        warning !== undefined,
        warning && expect.stringMatching(warning),
      ]);
    }
  },
);

test("actions respect a deployment that waits for a hook", async () => {
  const labels = { "com.docker.stack.namespace": "s" };
  const inStack = (name: string, hasHookPassed: boolean) =>
    aService(name, {
      spec: { ...aService(name).spec, annotations: { name: `s_${name}`, labels } },
      updateStatus: describeHold({ ...newHold, stage: "hook", hasHookPassed }),
    });
  const session = await open(
    fakeCluster({ services: [inStack("web", true), inStack("db", false)] }),
  );
  const { steps } = await mustSucceed(session.plan({ kind: "scale", serviceId, replicas: 3 }));
  expect(listWarnings(steps)[0]).toContain("stack s appears to be running: s_db");
  expect(await session.plan({ kind: "restart", serviceId })).toMatchObject({
    failure: { remedy: expect.stringContaining("swarmctl stack deploy") },
  });
});
