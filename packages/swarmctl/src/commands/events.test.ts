import type {
  DeepPartial,
  ListEventsRequest,
  ListEventsResponse,
  WatchMessage,
  WatchRequest,
} from "@swarmkit/proto/types";
import { autoscaleRecords } from "@swarmkit/spec/autoscale";
import { restoreRecords, statusRecords, verificationRecords } from "@swarmkit/spec/backups";
import { certificateRecords, noCertificate } from "@swarmkit/spec/gateway";
import { serviceMarkers } from "@swarmkit/spec/labels";
import { expect, test } from "vitest";
import { connectionLost, interrupted } from "../client/call-errors.ts";
import { RpcError } from "../client/rpc-error.ts";
import { aNode, aService, aTask, secondsAgo } from "../testing/builders.ts";
import { fakeCluster } from "../testing/fake-cluster.ts";
import { runSwarmctl, transcribe } from "../testing/run-swarmctl.ts";
import { aStatus } from "../testing/small-backups.ts";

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

test("events are streamed until the user interrupts", async () => {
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

test("the flags are passed to the manager in the request", async () => {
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
        {
          kind: autoscaleRecords.kind,
          filters: [{ id: `${autoscaleRecords.namePrefix}servicewebid` }],
        },
        { kind: statusRecords.kind },
        { kind: restoreRecords.kind },
        { kind: verificationRecords.kind },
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

test("events resume after the last version when the manager reconnects", async () => {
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

test("a watch without events resumes from its initial version", async () => {
  const { resumedFrom, options } = restarting([[{ version: { index: 19 } }, away], []]);
  expect(await runSwarmctl("events", options)).toMatchObject({ exitCode: 0, stderr: "" });
  expect(resumedFrom).toEqual([undefined, 19]);
});

test("events that are no longer available are reported as missing", async () => {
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

test("an initially unreachable manager fails the command without retries", async () => {
  const { resumedFrom, options } = restarting([[away]]);
  expect((await runSwarmctl("events --format json", options)).exitCode).toBe(6);
  expect(resumedFrom).toHaveLength(1);
});

const nowMs = secondsAgo(0).seconds * 1000;
const recorded = {
  version: 20,
  timeMs: nowMs - 3000,
  kind: "service",
  action: "update",
  objectId: "oldid",
  name: "old",
  message: "2 replicas",
  serviceId: "oldid",
};
const recordedLine = "2026-03-01T11:59:57Z  service   update  old  2 replicas\n";

/** Runs a command against a manager that returns these pages. The user interrupts after the last one. */
async function runWithHistory(
  line: string,
  pages: readonly (DeepPartial<ListEventsResponse> | Error)[],
  watched: readonly (DeepPartial<WatchMessage> | Error)[] = [
    new RpcError("UNAVAILABLE", "this manager has not heard of version 1767366245 yet"),
  ],
) {
  const requests: ListEventsRequest[] = [];
  const ListEvents = (request: ListEventsRequest) => {
    const page = pages[requests.push(request) - 1] ?? interrupted();
    if (page instanceof Error) throw page;
    return page;
  };
  const handlers = { ...restarting([watched]).options.handlers, ListEvents };
  return { ...(await runSwarmctl(line, { handlers })), requests };
}

test.each([
  ["--since 8h", { sinceMs: nowMs - 8 * 3_600_000, untilMs: 0 }],
  ["--since 2026-01-02T15:04:05Z", { sinceMs: 1767366245000 }],
  ["--since 1767366245", { sinceMs: 1767366245000, afterVersion: 0 }],
  ["--since 1767366245.5", { sinceMs: 1767366245500 }],
  [
    "--until 1960-01-01 --kind node --action remove",
    { untilMs: 1, kinds: ["node"], actions: ["remove"] },
  ],
])("events %s reads the history", async (flags, request) => {
  expect((await runWithHistory(`events ${flags}`, [])).requests).toMatchObject([request]);
});

test("the history continues with new events across a restart, and reports a gap once", async () => {
  const gaps = [{ category: "tasks", version: 25, timeMs: nowMs - 1000 }];
  const { requests, stderr, stdout } = await runWithHistory("events --since 1h", [
    { events: [recorded], version: 20, hasMore: true, gaps },
    { version: 30, gaps },
    away,
    { events: [recorded], version: 31 },
  ]);
  expect(requests.map(({ afterVersion }) => afterVersion)).toEqual([0, 20, 30, 30, 31]);
  expect(stdout).toBe(recordedLine.repeat(2));
  expect(stderr).toBe(
    "Warning: the event history is incomplete: routine task events up to 2026-03-01T11:59:59Z may be missing\n",
  );
});

test("--until exits after the last page, and --service finds a removed service", async () => {
  const page = { events: [recorded] };
  const { exitCode, requests, stdout } = await runWithHistory(
    "events --until 1s --service old --format json",
    [page, { hasMore: true }, page],
  );
  expect(exitCode).toBe(0);
  expect(requests[1]).toMatchObject({ service: "oldid", alias: "old", includeRuns: true });
  expect(JSON.parse(stdout)).toMatchObject({
    version: 20,
    object: { id: "oldid" },
    time: "2026-03-01T11:59:57.000Z",
  });
});

test("recorded text cannot control the terminal", async () => {
  const events = [{ ...recorded, name: "\x1b[2J", message: "2 replicas, image web:2\x1b[2J" }];
  const { stdout } = await runWithHistory("events --until 1s", [{ events }]);
  expect(stdout).toContain("2 replicas, image web:2");
  expect(stdout).not.toContain("\x1b");
});

test.each([
  ["--service=", {}, 2, "empty"],
  ["--since yesterday", {}, 2, "neither a duration nor a time"],
  ["--since 1h --until 2h", {}, 2, "--until is earlier than --since"],
  ["--since 1h --node nosuch", {}, 3, "node nosuch not found"],
  ["--since 1h", new RpcError("UNIMPLEMENTED", "unknown service"), 1, "keeps no event history"],
])("events %s fails with its cause", async (flags, page, exitCode, cause) => {
  expect(await runWithHistory(`events ${flags}`, [page])).toMatchObject({
    exitCode,
    stderr: expect.stringContaining(cause),
  });
});

test("a watch shows the autoscaler's decisions, but not its other writes", async () => {
  const object = { resource: { id: "oldid", meta, kind: autoscaleRecords.kind } };
  const watched = [20, 21].map((index) => ({ version: { index }, events: [{ object }] }));
  const page = { events: [{ ...recorded, kind: "autoscale", message: "scaled up" }] };
  const { stdout } = await runWithHistory("events", [page, page], watched);
  expect(stdout).toBe("2026-03-01T11:59:57Z  autoscale  update  old  scaled up\n");
});

test("without --kind, the history is asked for no kind, which an older manager may not know", async () => {
  const handlers = { ...cluster, ListEvents: () => ({}) };
  const { calls } = await runSwarmctl("events --until 1h", { handlers });
  expect(calls).toMatchObject([{ method: "ListEvents", request: { kinds: [] } }]);
});

test("a watch shows the backup events of the selected service", async () => {
  const watched = ["other", "servicewebid"].map((serviceId) => ({
    version: { index: 20 },
    events: [{ object: { resource: { ...aStatus("old", { serviceId }), id: "oldid", meta } } }],
  }));
  const page = { events: [{ ...recorded, kind: "backup", message: "overdue" }] };
  const { stdout } = await runWithHistory("events --service web", [page, page], watched);
  expect(stdout).toBe("2026-03-01T11:59:57Z  backup    update  old  overdue\n");
});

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

test.each([
  [7, /^$/],
  [6, /^Warning: version 7 is newer .* 6:/],
])("--since 7 warns only if the manager's version, %i, is lower", async (version, warning) => {
  const { requests, stderr } = await runWithHistory("events --since 7 --until 1m", [
    { version },
    {},
  ]);
  expect(requests[1]).toMatchObject({ sinceMs: 0, afterVersion: 7, untilMs: nowMs - 60_000 });
  expect(stderr).toMatch(warning);
});

test.each(["service", "node"])("--%s can be repeated", async (kind) => {
  const flags = `--kind task --${kind} a --${kind} b`;
  const events = ["a", "b", "c"].map((name) => ({ ...recorded, name, [`${kind}Id`]: name }));
  const pages = [{ events }, { events: events.slice(1) }, { events }];
  const { requests, stdout } = await runWithHistory(`events --until 1s ${flags}`, pages);
  expect(requests[2]).toMatchObject({ service: "", node: "" });
  expect(stdout.match(/(?<=update {2})\w+/g)).toEqual(["a", "b"]);

  const filters: unknown[] = [];
  async function* watch({ entries }: WatchRequest) {
    filters.push(...entries.map((entry) => entry.filters));
    yield {};
  }
  const both = fakeCluster({
    nodes: [aNode("a"), aNode("b")],
    services: [aService("a"), aService("b")],
  });
  await runSwarmctl(`events ${flags},a`, { handlers: { ...both, watch } });
  expect(filters).toMatchObject([
    [{ [`${kind}Id`]: `${kind}aid` }],
    [{ [`${kind}Id`]: `${kind}bid` }],
  ]);
});

test("the new events of a cron job include its runs, and no other service", async () => {
  const labels = { "swarmkit.ts.cron": "@daily" };
  const job = aService("dump", { spec: { annotations: { name: "dump", labels } } });
  const annotations = { name: "dump-1", labels: { [serviceMarkers.runOf]: job.id } };
  const objects = [
    { service: job },
    { service: aService("dump-1", { spec: { annotations } }) },
    { task: aTask("dump-1", 1, { serviceAnnotations: annotations }) },
    { service: aService("web") },
    { task: aTask("web", 1) },
  ];
  async function* watch({ entries }: WatchRequest) {
    expect(entries.map(({ filters }) => filters.length)).toEqual([0, 0, 1, 0, 0, 0]);
    yield { events: objects.map((object) => ({ action: "WATCH_ACTION_CREATE" as const, object })) };
  }
  const handlers = { ...fakeCluster({ services: [job] }), watch };
  const { stdout } = await runSwarmctl("events --service dump", { handlers });
  expect(stdout.match(/(?<=create {2})\S+/g)).toEqual(["dump", "dump-1", "dump-1.1"]);
});
