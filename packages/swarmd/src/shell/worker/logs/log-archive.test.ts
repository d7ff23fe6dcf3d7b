import { randomBytes } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { getCodec } from "@swarmkit/proto";
import { afterEach, beforeEach, expect, test } from "vitest";
import { toTimestamp } from "../../../core/lib/time.ts";
import { logSearchPath, toLogSource } from "../../../core/log-search/sources.ts";
import { aTask } from "../../../testing/builders.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import { decodeFrames } from "../../log-search/frames.ts";
import { toRecords } from "../../log-search/records.ts";
import { LogRemovedError } from "../executor/port.ts";
import { LogArchive } from "./log-archive.ts";
import { searchTarget } from "./search-target.ts";

const dayMs = 86_400_000;
let clock: ManualClock;
let directory: string;
let archive: LogArchive;

const open = () =>
  LogArchive.open({ directory, clock, wallNow: () => clock.now(), log: silentLogger });

async function restart() {
  await archive.close();
  archive = await open();
}

beforeEach(async () => {
  clock = new ManualClock();
  directory = join(mkdtempSync(join(tmpdir(), "log-archive-")), "logs");
  archive = await open();
});
afterEach(async () => {
  await archive.close();
  rmSync(join(directory, ".."), { recursive: true });
});

const taskOf = (name, id, labels = {}) =>
  aTask({
    id,
    slot: 1,
    serviceId: `${name}-id`,
    serviceAnnotations: { name, labels },
    status: { state: "RUNNING" },
  });
const toBatch = (text) => [
  {
    data: Buffer.from(`${text}\n`),
    stream: "LOG_STREAM_STDOUT",
    attrs: [],
    timestamp: toTimestamp(clock.now()),
  },
];
const save = (task, lines) => archive.save(toLogSource(task), () => toRecords(lines.map(toBatch)));
/** About 2 MB when compressed. */
const flood = Array.from(
  { length: 200 },
  (_, number) => `${number} ${randomBytes(10_000).toString("base64")}`,
);

async function search(request, tasks = [], logs = undefined) {
  const target = searchTarget({ archive, clock, executor: { logs }, tasks: () => tasks });
  const connection = target.connect(
    { method: "POST", path: logSearchPath },
    new AbortController().signal,
  );
  const codec = getCodec("SearchLogsRequest");
  await connection.write(codec.encode(codec.create(request)));
  await connection.end();
  const responses = await Array.fromAsync(decodeFrames((await connection.response).output));
  return responses.flatMap(({ gap, messages }) =>
    gap
      ? `${gap.kind} ${gap.reason}`
      : messages.map(({ data }) => Buffer.from(data).toString().trim()),
  );
}
const web = { serviceNames: ["web"] };

test("without logs, the archive has no directory and no timer", async () => {
  await save(taskOf("web", "t1"), []);
  expect([existsSync(directory), clock.nextTimer()]).toEqual([false, undefined]);
});

test("logs expire by the swarm's retention, also after a restart without a leader", async () => {
  archive.configure({ ...archive.limits, retentionMs: 30 * dayMs });
  for (const day of ["first", "second", "third"]) {
    await save(taskOf("web", day), [day]);
    clock.advance(9 * dayMs);
  }
  await restart();
  const [since, until] = [19, 17].map((days) => toTimestamp(clock.now() - days * dayMs));
  expect(await search({ ...web, since, until })).toEqual(["second"]);
  expect(await search(web)).toEqual(["first", "second", "third"]);
  clock.advance(3 * dayMs);
  expect(await search(web)).toEqual(["second", "third"]);
  expect(readdirSync(directory)).toEqual(["second.0.json.gz", "state.json", "third.0.json.gz"]);
});

test("a log larger than the archive keeps its end, displaces no other service, and is reported", async () => {
  archive.configure({ ...archive.limits, archiveBytesMax: 2 ** 20 });
  await save(taskOf("web", "t1"), ["quiet"]);
  await save(taskOf("noisy", "t2"), flood);
  await restart();
  const sizes = readdirSync(directory).map((name) => statSync(join(directory, name)).size);
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(2 ** 20);
  expect(await search(web)).toEqual(["quiet"]);
  const found = await search({ serviceNames: ["noisy"] });
  expect(found.pop()).toMatch(/^NOT_RETAINED has not kept some logs of noisy .*archive was full$/);
  expect(found.length).toBeGreaterThan(50);
  expect(found).toEqual(flood.slice(-found.length));
});

test("a failed save is reported until it is repeated, which duplicates nothing", async () => {
  archive.configure({ ...archive.limits, archiveBytesMax: 3 * 2 ** 20 });
  const task = taskOf("web", "t1");
  await archive.save(toLogSource(task), async function* () {
    yield* toRecords(flood.slice(0, 150).map(toBatch));
    throw new Error("the engine is down");
  });
  await restart();
  expect((await search(web)).at(-1)).toMatch(/^NOT_RETAINED .*: the engine is down$/);
  await save(task, flood);
  await save(task, ["what is left of a half-removed container"]);
  expect(await search(web)).toEqual(flood);
});

test("a task that is removed during the search is found once", async () => {
  const task = taskOf("web", "t1");
  const logs = () => ({
    [Symbol.asyncIterator]: () => ({
      next: () =>
        save(task, ["last words"]).then(() => Promise.reject(new LogRemovedError("removed"))),
    }),
  });
  expect(await search(web, [task], logs)).toEqual(["last words"]);
  expect(await search(web, [task], () => [toBatch("last words")])).toEqual(["last words"]);
});

test("a name selects the runs of its service, and a scope hides other stacks", async () => {
  const inStack = (stack) => ({ "com.docker.stack.namespace": stack });
  await save(taskOf("web", "t1", inStack("bank")), ["bank"]);
  await save(taskOf("web", "t2", inStack("shop")), ["shop"]);
  await save(taskOf("web-pre-deploy-20260101-000000", "t3"), ["hook"]);
  await save(taskOf("web-2-20260101-000000", "t4"), ["other"]);
  expect(await search(web)).toEqual(["bank", "shop", "hook"]);
  for (const selector of [
    web,
    { stacks: ["bank", "shop"] },
    { taskIds: ["t"] },
    { serviceIds: ["web-id"] },
  ]) {
    expect(await search({ ...selector, scope: { stacks: ["shop"] } })).toEqual(["shop"]);
    expect(await search({ ...selector, scope: {} })).toEqual([]);
  }
});

test("damaged files are reported, and the others are still searched", async () => {
  await save(taskOf("web", "t1"), flood);
  await save(taskOf("web", "t2"), ["needle!"]);
  truncateSync(join(directory, "t1.0.json.gz"), 1_000_000);
  writeFileSync(join(directory, "t3.0.json.gz"), "not gzip");
  await restart();
  expect(await search({ ...web, text: "needle!" })).toEqual([
    "UNREADABLE cannot search the log of task web.1.t1: unexpected end of file",
    "needle!",
    `NOT_RETAINED skipped the damaged file ${directory}/t3.0.json.gz`,
  ]);
});

test("a segment of version 1 opens", async () => {
  const source =
    '{"taskId":"t1","nodeId":"n","serviceId":"s","serviceName":"web","slot":1,"ownerId":"","stack":"","createdAtMs":1}';
  const header = `{"version":1,"source":${source},"savedAtMs":${clock.now()},"number":0,"isLast":true}`;
  const record = '{"log":"hello\\n","stream":"stdout","time":"2026-01-01T00:00:00Z"}';
  mkdirSync(directory);
  writeFileSync(join(directory, "t1.0.json.gz"), gzipSync(`${header}\n${record}\n`));
  await restart();
  expect(await search(web)).toEqual(["hello"]);
});

test("lower limits in a new session, as after a restore, delete nothing for three days", async () => {
  await save(taskOf("web", "t1"), flood);
  clock.advance(dayMs);
  archive.configure({ ...archive.limits, archiveBytesMax: 2 ** 20, retentionMs: 60_000 }, true);
  await restart();
  clock.advance(2 * dayMs);
  archive.configure({ ...archive.limits, retentionMs: 30 * dayMs });
  expect(await search(web)).toEqual(flood);
  clock.advance(dayMs);
  expect(await search(web)).toEqual([expect.stringContaining("archive was full")]);
});
