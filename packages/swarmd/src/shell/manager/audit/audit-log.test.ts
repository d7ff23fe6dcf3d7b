import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { getCodec } from "@swarmkit/proto";
import type { AuditEntry, DeepPartial, ListAuditRequest } from "@swarmkit/proto/types";
import { userRecords } from "@swarmkit/spec/access";
import { expect, onTestFinished, test } from "vitest";
import { toAuditEntry } from "../../../core/audit/audit-entry.ts";
import { createPrng } from "../../../core/lib/prng.ts";
import { localPrincipal } from "../../../core/model/principal.ts";
import { testEpoch } from "../../../testing/builders.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import { makeTempDir } from "../raft/testing/temp-dir.ts";
import { parseAuditLine, toAuditLine } from "./audit-line.ts";
import { AuditLog } from "./audit-log.ts";
import { AuditPage } from "./audit-page.ts";

const root = { principal: localPrincipal, address: "" };
const fileBytesMax = 2000;

function aGuest(keyId: string, port = 1) {
  return {
    principal: { kind: "guest", keyId, name: "", reason: "" },
    address: `192.0.2.1:${port}`,
  } as const;
}

function createLog({ hasUsers = true } = {}) {
  const { path, remove } = makeTempDir();
  onTestFinished(remove);
  const [directory, clock, swarm] = [`${path}/audit`, new ManualClock(), new ControlCaller()];
  if (hasUsers) swarm.resultOf("CreateExtension", { annotations: { name: userRecords.kind } });
  const [view, wallNow] = [() => swarm.store.view(), () => clock.now()];
  const audit = new AuditLog({ directory, view, clock, wallNow, log: silentLogger, fileBytesMax });
  return {
    audit,
    clock,
    directory,
    change: (name: string) => audit.record(root, { type: "change", request: "Update", name }),
    search: (filter: DeepPartial<ListAuditRequest> = {}) =>
      audit.search(getCodec("ListAuditRequest").create(filter)),
  };
}

const summarize = ({ count, name, type }: AuditEntry): string => `${type} ${name} ${count}`;

test("a swarm without users writes no file and sets no timer", async () => {
  const { change, clock, directory, search } = createLog({ hasUsers: false });
  change("web");
  expect(clock.nextTimer()).toBeUndefined();
  expect(await search()).toMatchObject({ entries: [], sources: [{ successesSinceMs: 0 }] });
  expect(existsSync(directory)).toBe(false);
});

test("the log stays within its limit, keeps the newest entries and says where it starts", async () => {
  const { audit, change, clock, directory, search } = createLog();
  const prng = createPrng(1);
  const names = Array.from({ length: 1500 }, (_, index) => `${"é".repeat(prng() * 100)}${index}`);
  for (const name of names) {
    change(name);
    clock.advance(1);
    if (prng() < 0.01) await audit.flush();
  }
  const { entries, sources } = await search();
  const files = readdirSync(directory).map((name) => statSync(`${directory}/${name}`));
  expect(files).toHaveLength(32);
  expect(files.filter(({ mode, size }) => size > fileBytesMax || (mode & 0o777) !== 0o600)).toEqual(
    [],
  );
  expect(entries.length).toBeGreaterThan(200);
  expect(entries.map(({ name }) => name)).toEqual(names.slice(-entries.length));
  expect(sources[0]?.successesSinceMs).toBe(entries[0]?.timeMs);
});

test("a flood of refusals displaces no change, and every refusal is counted", async () => {
  const { audit, change, clock, search } = createLog();
  const refusal = { type: "refusal", request: "ListNodes" } as const;
  change("before");
  for (let port = 0; port < 20_000; port += 1) audit.record(aGuest("same", port), refusal);
  expect((await search({ types: ["refusal"] })).entries).toMatchObject([
    { address: "192.0.2.1", result: "unknown-key", count: 20_000 },
  ]);
  clock.advance(1000);
  for (let key = 0; key < 20_000; key += 1) audit.record(aGuest(`key${key}`), refusal);
  change("after");
  const { entries, sources } = await search({ types: ["change"] });
  expect(entries.map(summarize).sort()).toEqual([
    "change after 1",
    "change before 1",
    "lost  19800",
  ]);
  expect(sources).toMatchObject([
    { successesSinceMs: testEpoch, failuresSinceMs: testEpoch + 1000 },
  ]);
});

test("entries that a full disk rejects are counted, and the count is saved later", async () => {
  const { audit, change, directory, search } = createLog();
  const file = `${directory}/successes-000001.jsonl`;
  mkdirSync(directory);
  symlinkSync("/dev/full", file);
  for (const name of ["a", "b", "c"]) {
    change(name);
    await audit.flush();
  }
  rmSync(file);
  change("d");
  expect((await search()).entries.map(summarize)).toEqual(["change d 1", "lost  3"]);
  expect(statSync(file).size).toBeGreaterThan(0);
});

test("a torn line costs only its own entry", async () => {
  const { audit, change, directory, search } = createLog();
  change("a");
  await audit.flush();
  appendFileSync(`${directory}/successes-000001.jsonl`, '{"time":"20');
  change("b");
  expect((await search()).entries.map(summarize)).toEqual(["change a 1", "lost  1", "change b 1"]);
});

test.each([1, 2, 3])(
  "pages of several logs have each entry once, in time order (seed %i)",
  (seed) => {
    const prng = createPrng(seed);
    // Clocks step back, and many entries share a millisecond.
    const logs = [0, 1, 2].map((log) =>
      Array.from({ length: 100 }, (_, index) =>
        toAuditEntry(
          root,
          { type: "change", request: "", name: `${log}-${index}` },
          testEpoch + Math.floor(prng() * 60),
        ),
      ),
    );
    const read: AuditEntry[] = [];
    for (let untilMs = 0, hasMore = true; hasMore; untilMs = (read[0]?.timeMs ?? 0) - 1) {
      const request = getCodec("ListAuditRequest").create({ untilMs });
      const results = logs.map((entries) => {
        const page = new AuditPage(request, 7);
        for (const part of [entries.slice(50), entries.slice(0, 50)])
          page.addLines(part.map(toAuditLine).join("\n"));
        return page.result;
      });
      const merged = new AuditPage(request, 7);
      merged.add({
        entries: results.flatMap(({ entries }) => entries),
        hasMore: results.some((result) => result.hasMore),
      });
      read.unshift(...merged.result.entries);
      hasMore = merged.result.hasMore;
    }
    expect(read).toEqual(logs.flat().sort((left, right) => left.timeMs - right.timeMs));
  },
);

test("a damaged line is rejected or gives an entry that can be sent", () => {
  const prng = createPrng(1);
  const request = { type: "change", request: "Update", name: 'a"\n', fields: ["env"] } as const;
  const entry = { ...toAuditEntry(root, request, testEpoch), count: 12 };
  const line = toAuditLine(entry);
  expect(parseAuditLine(line)).toEqual(entry);
  const pieces = ["", '"', "{}", "[", "]", "null", "-", "1e99", ".5", ",", ":", "\0"];
  for (let round = 0; round < 5000; round += 1) {
    const start = Math.floor(prng() * line.length);
    const piece = pieces[Math.floor(prng() * pieces.length)];
    const parsed = parseAuditLine(line.slice(0, start) + piece + line.slice(start + prng() * 9));
    if (parsed !== undefined) expect(() => getCodec("AuditEntry").encode(parsed)).not.toThrow();
  }
});
