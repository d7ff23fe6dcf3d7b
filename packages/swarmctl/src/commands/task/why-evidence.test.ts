// The log lines and the health check that reports quote, and the replica and advice that `task why` chooses.
import { setImmediate } from "node:timers/promises";
import type { DeepPartial, Task } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { formatCredential } from "../../client/tls/credential.ts";
import { createUserKey } from "../../client/tls/user-key.ts";
import { aNode, aService, aTask, secondsAgo, testNowMs } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { type RunOptions, runSwarmctl } from "../../testing/run-swarmctl.ts";

type Parts = DeepPartial<Task>;

const never = new Promise<never>(() => undefined);
const nodes = [aNode("a"), aNode("b", { status: { state: "DOWN" } })];

/** Each of the tasks has lived for five seconds, and the last one has ended `ago` seconds ago. */
function crashes(count: number, ago: number, status: Parts["status"] = {}): readonly Parts[] {
  return Array.from({ length: count }, (_, index) =>
    aTask("web", 1, {
      id: `crash${index}`,
      meta: { createdAt: secondsAgo(ago + 5 * index + 5) },
      desiredState: "SHUTDOWN",
      status: {
        state: "FAILED",
        err: "task: non-zero exit (1)",
        timestamp: secondsAgo(ago + 5 * index),
        ...status,
      },
    }),
  );
}

function since(ago: number, state: Task["status"]["state"], parts: Parts = {}): Parts {
  const status = { state, timestamp: secondsAgo(ago) };
  return aTask("web", 1, { meta: { createdAt: secondsAgo(ago) }, status, ...parts });
}

function run(line: string, tasks: readonly Parts[], more: Handlers = {}, options: RunOptions = {}) {
  const handlers: Handlers = {
    ...fakeCluster({ nodes, services: [aService("web")], tasks }),
    MaskOutput: ({ text }) => ({ text: text.replaceAll("hush", "***") }),
    async *subscribeLogs({ selector }) {
      yield { messages: [{ data: Buffer.from(`FATAL: \u001b[2Jhush in ${selector?.taskIds}\n`) }] };
    },
    ...more,
  };
  return runSwarmctl(line, { handlers, ...options });
}

const loop = [...crashes(3, 2), since(1, "RUNNING")];
/** Every wait is over at once, unless the answer is already there. */
const impatient = { world: { pause: () => setImmediate() } };

test.each(["task why web", "status"])(
  "'%s' quotes the log to those who may have it masked",
  async (line) => {
    expect((await run(line, loop)).stdout).toMatch(
      /^Why .*\nLog +: FATAL: \?\[2J\*\*\* in crash0\nWhat to do /m,
    );
    const credential = formatCredential({
      key: createUserKey(),
      addresses: ["127.0.0.1:4243"],
      ca: "",
    });
    const WhoAmI = () => ({ user: { grant: { role: "viewer" } } });
    const viewer = await run(
      line,
      loop,
      { WhoAmI },
      { environment: { SWARM_CREDENTIAL: credential } },
    );
    // A refused request would fill the audit log.
    expect(viewer.calls.map(({ method }) => method)).not.toContain("MaskOutput");
    async function* subscribeLogs() {
      yield await never;
    }
    for (const { stderr, stdout } of [
      viewer,
      await run(line, loop, { MaskOutput: undefined as never }),
      await run(line, loop, { subscribeLogs }, impatient),
      await run(`${line} --format json`, loop),
    ])
      expect([stdout.includes("exit code 1"), stdout.includes("FATAL")], stderr).toEqual([
        true,
        false,
      ]);
  },
);

test.each<readonly [string, readonly Parts[]]>([
  ["one crash", [...crashes(1, 21), since(20, "RUNNING")]],
  ["a crash loop", [...crashes(4, 71), since(70, "RUNNING")]],
  [
    "a missing image",
    [...crashes(4, 2, { state: "REJECTED", err: "No such image: a" }), since(1, "RUNNING")],
  ],
  [
    "a failed health check",
    [...crashes(2, 2, { message: "starting", err: "unhealthy container" }), since(1, "RUNNING")],
  ],
])("a task that runs after %s gets no advice about it", async (_, tasks) => {
  const { stdout } = await run("task why web.1", tasks);
  expect(stdout).toMatch(
    /^Task web.1 is running .*\nWhy .*\nWhat to do +: no action is needed .*\n$/,
  );
});

test.each<readonly [string, Parts]>([
  ["is on a lost node", { nodeId: "nodebid" }],
  ["has no node", { nodeId: "", status: { state: "PENDING", err: "no suitable node" } }],
  ["is starting", { status: { state: "STARTING" } }],
])("for a service, a replica that %s comes before one that has recovered", async (_, parts) => {
  const tasks = [
    ...crashes(4, 71),
    since(70, "RUNNING"),
    aTask("web", 2, parts),
    aTask("web", 3, { ...crashes(1, 900)[0], id: "scaled", slot: 3 }),
  ];
  expect(JSON.parse((await run("task why web --format json", tasks)).stdout).taskId).toBe(
    "taskweb2",
  );
});

test("a starting task names its health check, the last output and the time left", async () => {
  const body = {
    Config: {
      Healthcheck: { Test: ["CMD", "ping", "-p", "hush"], Interval: 10e9, StartPeriod: 300e9 },
    },
    State: {
      StartedAt: new Date(testNowMs - 120_000).toISOString(),
      Health: { Status: "starting", Log: [{ Output: "old" }, { Output: "hush is\nrefused\n" }] },
    },
  };
  const { stdout } = await run("task why web.1", [since(120, "STARTING")], {
    callEngine: () => ({ body }),
  });
  expect(stdout).toContain(
    "it is waiting for its health check (ping -p ***), whose last output was: *** is refused; it has about 3 minutes left to pass\nLog ",
  );
  const services = [aService("web", { meta: { updatedAt: secondsAgo(120) } })];
  const starting = fakeCluster({ nodes, services, tasks: [since(120, "STARTING")] });
  expect((await run("status", [], { ...starting, callEngine: () => ({ body }) })).stdout).toMatch(
    /^warning: web has not started.*\nWhy .*health check.*\nLog .*\nLog +: \(health check failed: \*{3} is refused\)\nWhat/,
  );
  const healthcheck = { test: ["CMD", "hush"], startPeriod: { seconds: 60 } };
  const task = since(120, "STARTING", { spec: { container: { healthcheck } } });
  const silent = await run("task why web.1", [task], { callEngine: () => never }, impatient);
  expect(silent.stdout).toContain(
    "it is waiting for its health check; it has about 30 seconds left",
  );
});
