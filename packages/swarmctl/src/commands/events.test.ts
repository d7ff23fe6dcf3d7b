import type { DeepPartial, WatchMessage, WatchRequest } from "@swarmkit/proto/types";
import { certificateRecords, noCertificate } from "@swarmkit/spec/gateway";
import { expect, test } from "vitest";
import { connectionLost, interrupted } from "../client/call-errors.ts";
import { RpcError } from "../client/rpc-error.ts";
import { aNode, aService, aTask, secondsAgo } from "../testing/builders.ts";
import { fakeCluster } from "../testing/fake-cluster.ts";
import { runSwarmctl, transcribe } from "../testing/run-swarmctl.ts";

const golden = "../../testdata/events.txt";
const cluster = fakeCluster({ nodes: [aNode("a")], services: [aService("web")] });

const meta = { version: { index: 20 }, updatedAt: { ...secondsAgo(3), nanos: 5 } };
const failed = { state: "FAILED", err: "task: non-zero exit (1)\nkilled" } as const;
const messages: readonly DeepPartial<WatchMessage>[] = [
  {},
  {
    version: { index: 20 },
    events: [
      { action: "WATCH_ACTION_CREATE", object: { service: aService("web", { meta }) } },
      { action: "WATCH_ACTION_UPDATE", object: { task: aTask("web", 1, { meta }) } },
      {
        action: "WATCH_ACTION_UPDATE",
        object: { task: aTask("web", 2, { meta, status: failed, desiredState: "SHUTDOWN" }) },
      },
    ],
  },
  {
    version: { index: 21 },
    events: [
      { action: "WATCH_ACTION_UPDATE", object: { node: aNode("a", { meta }) } },
      {
        action: "WATCH_ACTION_REMOVE",
        object: { secret: { id: "secretid", meta, spec: { annotations: { name: "key" } } } },
      },
    ],
  },
];

test("events are shown as they come, until the user has had enough", async () => {
  async function* watch() {
    yield* messages;
    throw interrupted();
  }
  const lines = [
    "events",
    "events --kind service,task --format json",
    "events --kind tasks",
    "events --service web --node a",
    "events --service web --kind node",
    "events --service nosuch",
    "events --help",
  ];
  const handlers = { ...cluster, watch };
  await expect(await transcribe(lines, { handlers })).toMatchFileSnapshot(golden);
});

test("the manager is asked for what the flags say", async () => {
  const requests: WatchRequest[] = [];
  async function* watch(request: WatchRequest) {
    requests.push(request);
    yield {};
  }
  const handlers = { ...cluster, watch };
  await runSwarmctl("events --service web --action create,remove --since 7", { handlers });
  await runSwarmctl("events --node a --kind task", { handlers });
  expect(requests).toMatchObject([
    {
      resumeFrom: { index: 7 },
      entries: [
        { kind: "service", action: 5, filters: [{ id: "servicewebid" }] },
        { kind: "task", action: 5, filters: [{ serviceId: "servicewebid" }] },
      ],
    },
    { entries: [{ kind: "task", action: 7, filters: [{ nodeId: "nodeaid" }] }] },
  ]);
});

const away = connectionLost(undefined);

/** A manager whose watches end one after the other, each after what it tells; the last ends well. */
function restarting(watches: readonly (readonly (DeepPartial<WatchMessage> | Error)[])[]) {
  const resumedFrom: (number | undefined)[] = [];
  async function* watch({ resumeFrom }: WatchRequest) {
    resumedFrom.push(resumeFrom?.index);
    for (const told of watches[resumedFrom.length - 1] ?? []) {
      if (told instanceof Error) throw told;
      yield told;
    }
  }
  return { resumedFrom, options: { handlers: { ...cluster, watch } } };
}

test("events go on behind the last version when the manager was away", async () => {
  const [begun = {}, first = {}, second = {}] = messages;
  const { resumedFrom, options } = restarting([[begun, first, away], [away], [away], [second]]);
  const { stdout, stderr, exitCode } = await runSwarmctl("events", options);
  expect(resumedFrom).toEqual([undefined, 20, 20, 20]);
  expect(stdout.match(/(?<=Z {2})\w+/g)).toEqual(["service", "task", "task", "node", "secret"]);
  expect(stderr).toBe(
    "Connection interrupted: lost the connection to swarmd: it closed before the response arrived, so the request " +
      "may or may not have been applied; retrying for 60 s\n",
  );
  expect(exitCode).toBe(0);
});

test("a watch that was quiet goes on from its beginning", async () => {
  const { resumedFrom, options } = restarting([[{ version: { index: 19 } }, away], []]);
  expect(await runSwarmctl("events", options)).toMatchObject({ exitCode: 0, stderr: "" });
  expect(resumedFrom).toEqual([undefined, 19]);
});

test("events that cannot be had any more are said to be missing", async () => {
  const compacted = new RpcError("UNKNOWN", "requested index is unavailable due to compaction");
  const missing = "Some events may be missing: the manager cannot resume from the last event\n";
  const behind = restarting([[...messages, away], [compacted], messages]);
  expect((await runSwarmctl("events", behind.options)).stderr).toBe(missing);
  expect(behind.resumedFrom).toEqual([undefined, 21, undefined]);
  const withoutVersion = restarting([[{}, away], [{}]]);
  expect((await runSwarmctl("events", withoutVersion.options)).stderr).toBe(missing);
  const asked = restarting([[compacted]]);
  expect(await runSwarmctl("events --since 3", asked.options)).toMatchObject({ exitCode: 1 });
});

test("a manager that is not there from the beginning is not waited for", async () => {
  const { resumedFrom, options } = restarting([[away]]);
  expect((await runSwarmctl("events --format json", options)).exitCode).toBe(6);
  expect(resumedFrom).toHaveLength(1);
});

test.each(["10m", "1h30m", "2026-01-02", "2026-01-02T15:04:05Z", "1767366245.5", "1767366245"])(
  "--since %s is refused with what the flag takes",
  async (since) => {
    async function* watch(): AsyncGenerator<never> {
      yield* [];
      throw new RpcError("UNAVAILABLE", `this manager has not heard of version ${since} yet`);
    }
    const handlers = { ...fakeCluster({}), watch };
    const { exitCode, stderr } = await runSwarmctl(`events --since ${since}`, { handlers });
    expect([exitCode, stderr]).toEqual([
      2,
      expect.stringContaining("a version number, not a time"),
    ]);
  },
);

test("certificate events give the expiry and the cause of a failure", async () => {
  const states = [
    { isOrdering: true },
    { fingerprint: "ab", notAfter: Date.UTC(2027, 0, 2) },
    { fingerprint: "ab", notAfter: Date.UTC(2027, 0, 2), problem: "port 80 is closed" },
  ];
  async function* watch({ entries }: DeepPartial<WatchRequest>) {
    for (const state of states) {
      const record = { ...noCertificate, name: "shop.example.com", ...state };
      const annotations = certificateRecords.write("acme/shop.example.com", record);
      const resource = { id: "r", meta, kind: entries?.[0]?.kind, annotations };
      yield { events: [{ action: "WATCH_ACTION_UPDATE" as const, object: { resource } }] };
    }
    throw interrupted();
  }
  const { stdout } = await runSwarmctl("events --kind certificate", {
    handlers: { ...cluster, watch },
  });
  expect(stdout.match(/certificate.*/g)).toEqual([
    "certificate  update  shop.example.com  ordering",
    "certificate  update  shop.example.com  expires 2027-01-02T00:00:00Z",
    "certificate  update  shop.example.com  expires 2027-01-02T00:00:00Z, order failed: port 80 is closed",
  ]);
});
