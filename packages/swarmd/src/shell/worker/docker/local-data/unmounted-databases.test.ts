import { getCodec } from "@swarmkit/proto";
import type { Task } from "@swarmkit/proto/types";
import { taskMarkers } from "@swarmkit/spec/labels";
import { redisExit } from "@swarmkit/spec/redis";
import { wireTexts } from "@swarmkit/spec/text";
import { expect, test } from "vitest";
import { type Clock, systemClock } from "../../../base/clock.ts";
import { silentLogger } from "../../../base/log.ts";
import { orAborted } from "../../../base/or-aborted.ts";
import { ControllerRunner } from "../../agent/controller-runner.ts";
import type { Executor } from "../../executor/port.ts";
import type { Engine } from "../engine.ts";
import { isMounted, UnmountedDatabases } from "./unmounted-databases.ts";

const { signal } = new AbortController();
const notice = wireTexts.databaseUnmounted.format("/srv/db");
const hastyClock: Clock = {
  now: systemClock.now,
  setTimer: (_atMs, fire) => {
    const timer = setImmediate(fire);
    return () => clearImmediate(timer);
  },
};

function aTask(roles = "", err = ""): Task {
  return getCodec("Task").create({
    id: "task",
    annotations: { labels: { [taskMarkers.keepsVolumes]: roles } },
    spec: { container: { image: "own", env: ["PGDATA=/srv/db"] } },
    status: { state: "RUNNING", err },
    desiredState: "SHUTDOWN",
  });
}

const usual = {
  processes: ["sh -c start", "postgres"],
  path: "/srv/db",
  file: "PG_VERSION",
  mount: { Destination: "/data", RW: true } as object,
  code: 0 as number,
  State: "running",
};
const redis = { processes: ["sh -c start", "redis-server *:6379"], file: "" };

function databasesWith(changes: Partial<typeof usual>): UnmountedDatabases {
  const { code, file, mount, path, processes, State } = { ...usual, ...changes };
  const engine = {
    listContainers: async () => [{ Mounts: [mount], State }],
    listProcesses: async () => ({ Processes: processes.map((it) => ["root", "1", it]) }),
  };
  return new UnmountedDatabases({
    clock: hastyClock,
    engine: engine as unknown as Engine,
    redis: { askPersists: async () => code },
    findDirectory: () => ({ path, has: (name) => name === file }),
  });
}

test.each<Partial<typeof usual>>([
  {},
  { processes: ["/usr/sbin/mariadbd --user=mysql"], file: "ibdata1" },
  redis,
  { ...redis, code: redisExit.unreachable, file: "dump.rdb" },
  { ...redis, code: redisExit.hasNoSnapshots, file: "appendonlydir" },
])("a server with %j is reported and held", async (changes) => {
  expect(await databasesWith(changes).watch(aTask(), signal)).toBe(notice);
  const refusal = { retryable: true, message: wireTexts.databaseHeld.format("/srv/db") };
  await expect(databasesWith(changes).admitStop(aTask(), signal)).rejects.toMatchObject(refusal);
});

test.each<[Partial<typeof usual>, Task?]>([
  [{ path: "/tmp/db" }],
  [{ file: "" }],
  [{ processes: ["pg_receivewal"] }],
  [{ mount: { Destination: "/data", RW: false } }],
  [{ mount: { Destination: "/etc/hosts", RW: true } }],
  [{ ...redis, code: redisExit.hasNoSnapshots }],
  [{ ...redis, processes: ["node app.js", "redis-server *:6379"] }],
  [{}, aTask("/srv=scratch")],
  [{}, aTask("/data=scratch")],
  [{}, { ...aTask(), jobIteration: { index: 1 } }],
  [{}, { ...aTask(), annotations: getCodec("Annotations").create() }],
])("a server with %j is left alone (%#)", async (changes, task = aTask()) => {
  expect(await databasesWith(changes).watch(task, signal)).toBeUndefined();
  await databasesWith(changes).admitStop(task, signal);
});

test("a known database is held until it is marked, or its container exits", async () => {
  const restarting = databasesWith({ processes: ["sh -c start"] });
  await expect(restarting.admitStop(aTask("", notice), signal)).rejects.toThrow("/srv/db");
  expect(await restarting.watch(aTask("", notice), signal)).toBeUndefined();
  await restarting.admitStop(aTask("/srv/db=scratch", notice), signal);
  expect(await restarting.watch(aTask("/srv/db=scratch", notice), signal)).toBe("");
  await databasesWith({ State: "exited" }).admitStop(aTask("", notice), signal);
});

test("the finding becomes the running task's error, with its path unmasked", async () => {
  const databases = databasesWith({});
  const controller = {
    wait: (own: AbortSignal) => orAborted(new Promise(() => undefined), own),
    watchDatabases: databases.watch.bind(databases),
  };
  const outcome = await new Promise((resolve) =>
    new ControllerRunner({
      executor: { controller: () => controller } as unknown as Executor,
      describe: async () => ({ hostname: "host" }),
      clock: systemClock,
      log: silentLogger,
      finished: (_id, _call, it) => resolve(it),
    }).run({ task: aTask(), call: "wait" }),
  );
  expect(outcome).toMatchObject({ type: "failed", isRetryable: true, message: notice });
});

test.each([
  ["/my data/db", true],
  ["/my data2", false],
  ["/", false],
])("whether %s is in a mount is %s", (path, expected) => {
  const table =
    "1 0 0:1 / / rw - overlay overlay rw\n2 1 8:1 /v /my\\040data rw - ext4 /dev/a rw\n";
  expect(isMounted(path, table)).toBe(expected);
});
