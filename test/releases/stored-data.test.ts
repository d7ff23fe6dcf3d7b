// Opens the data that each release stored, and compares it with that release's own report. `toMatchObject` allows
// fields that were added since. See docs/inside/stored-data.md.

import { globSync, mkdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { getCodec } from "../../packages/proto/src/index.ts";
import { resourceKinds } from "../../packages/spec/src/labels.ts";
import { unreportedMessage } from "../../packages/swarmd/src/core/local-data/forgotten-copies.ts";
import { parseUnlockKey } from "../../packages/swarmd/src/core/model/unlock-key.ts";
import { tableNames } from "../../packages/swarmd/src/core/store/schema.ts";
import { type Clock, systemClock } from "../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { loadNodeCredentials } from "../../packages/swarmd/src/shell/identity/node-identity.ts";
import { statePaths } from "../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import { openKeyStore } from "../../packages/swarmd/src/shell/identity/testing/open-key-store.ts";
import { LogKeys } from "../../packages/swarmd/src/shell/manager/raft/keys/log-keys.ts";
import { SnapshotFiles } from "../../packages/swarmd/src/shell/manager/raft/snapshot/snapshot-files.ts";
import { makeTempDir } from "../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { systemWalFiles } from "../../packages/swarmd/src/shell/manager/raft/wal/wal-files.ts";
import { readBackup } from "../../packages/swarmd/src/shell/manager/snapshots/backup-reader.ts";
import { prepareRestore } from "../../packages/swarmd/src/shell/manager/snapshots/restore.ts";
import { createManager } from "../../packages/swarmd/src/shell/manager/testing/real-managers.ts";
import { journalPath } from "../../packages/swarmd/src/shell/node/assemble-node.ts";
import { Remotes } from "../../packages/swarmd/src/shell/node/remotes.ts";
import { Journal } from "../../packages/swarmd/src/shell/worker/agent/journal.ts";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { openStore, readObjects } from "../lib/swarm/stored-store.ts";
import { openEmptyStore } from "./empty-store.ts";
import { kinds, readBlobs, readRecords } from "./read-records.ts";
import { type Report, sampleFiles, samplesDirectory, toPlain } from "./sample.ts";
import { writeStandaloneRecords } from "./write-standalone-records.ts";

/** Record kinds that were added after the latest release. Recording the next release empties this list. */
const unreleasedKinds: readonly string[] = [
  resourceKinds.barredImages,
  resourceKinds.identity,
  resourceKinds.imageWatch,
  resourceKinds.laterImage,
  resourceKinds.lostHistory,
  resourceKinds.offboarding,
  resourceKinds.pathSurvey,
  resourceKinds.registryLimit,
  resourceKinds.unmounted,
];

/** A restore revokes, suspends or closes these records, because they may have changed since the backup. */
const changedByRestore: readonly string[] = [
  resourceKinds.lostHistory,
  resourceKinds.backupStatus,
  resourceKinds.backupVerification,
  resourceKinds.joinToken,
  resourceKinds.machine,
  resourceKinds.nodeGroup,
  resourceKinds.notification,
  resourceKinds.openProblem,
  resourceKinds.slotLease,
  resourceKinds.userKey,
];

const samples = globSync(join(samplesDirectory, "*.json")).map((path) => ({
  commit: basename(path, ".json"),
  report: JSON.parse(readFileSync(path, "utf8")) as Report,
}));
const withRecords = samples.filter(({ report }) => report.kinds.length > 0);

test("every release has a sample", () => {
  expect(samples.map(({ commit }) => commit)).toEqual(
    expect.arrayContaining([
      "45b53cd",
      "a776f05",
      "5312ac13",
      "c1344784",
      "1fc9b518",
      "6aab1e94",
      "871faf7f",
    ]),
  );
});

test("every record kind is in a sample or is listed as unreleased", () => {
  const released = new Set(samples.flatMap(({ report }) => report.kinds));
  expect(kinds.toSorted()).toEqual([...released, ...unreleasedKinds].sort());
});

test("the recorder writes and reads a record of each unreleased kind", async () => {
  const { client, view } = openEmptyStore("swarmctl");
  await writeStandaloneRecords(client);
  const records = await readRecords(view());
  expect(unreleasedKinds.filter((kind) => !records[kind]?.length)).toEqual([]);
});

test.each(samples)(
  "$commit: the sample has every store table and every record kind",
  ({ report }) => {
    expect(tableNames.filter((table) => reported(report, table).length === 0)).toEqual([]);
    expect(report.kinds.filter((kind) => !report.records[kind]?.length)).toEqual([]);
  },
);

test.each(samples)(
  "$commit: the snapshot and the log yield every object",
  async ({ commit, report }) => {
    const { paths } = await unpack(commit);
    // The log starts at the first entry, so it would hide an unreadable snapshot.
    const { dataKeys: keys } = await openKeyStore(paths.nodeKey, undefined);
    const files = keys && new SnapshotFiles(systemWalFiles, paths.snapshots, new LogKeys(keys));
    expect((await files?.load())?.snapshot).toBeDefined();
    await expectAllObjects(paths.root, report);
  },
);

test.each(samples)(
  "$commit: the node keeps its identity and its list of managers",
  async ({ commit, report }) => {
    const { paths } = await unpack(commit);
    const credentials = await loadNodeCredentials(paths);
    expect(credentials?.identity).toMatchObject({ nodeId: report.nodeId, role: "swarm-manager" });
    const remotes = await Remotes.open(paths.stateFile);
    expect(remotes.inOrder(() => 0)).toEqual([expect.stringMatching(/^127\.0\.0\.1:\d+$/)]);
  },
);

test.each(samples)(
  "$commit: a manager starts, accepts writes and serves the event history",
  async ({ commit, report }) => {
    const { paths } = await unpack(commit);
    const clock = startClockAt(report.recordedAtMs);
    const { fatal, manager, stateDir } = await createManager({ path: paths.root, clock });
    onTestFinished(async () => {
      await manager.stop();
      await stateDir.close();
    });
    expect(await manager.start()).toBe("serving");
    const { api } = manager;
    if (api === undefined) throw new Error("the manager has no API");
    const peer = { kind: "local", address: "" } as const;
    const origin = { peer, signal: new AbortController().signal, deadlineMs: Infinity };
    const spec = { annotations: { name: "new" }, data: Buffer.from("test data") };
    await api.call("CreateConfig", getCodec("CreateConfigRequest").create({ spec }), origin);

    const list = getCodec("ListServicesRequest").create({});
    const { services } = await api.call("ListServices", list, origin);
    expect(services.map(({ id }) => ({ id }))).toEqual(
      expect.arrayContaining(reported(report, "service").map(({ id }) => ({ id }))),
    );
    const { events } = await api.call(
      "ListEvents",
      getCodec("ListEventsRequest").create({}),
      origin,
    );
    expect(toPlain(events.slice(0, report.events.length))).toMatchObject(report.events);
    expect(events).toContainEqual(expect.objectContaining({ kind: "config", name: "new" }));
    expect(fatal).toEqual([]);
  },
);

test.each(samples)("$commit: the agent's journal yields every task", async ({ commit, report }) => {
  const { paths } = await unpack(commit);
  const journal = await Journal.open(journalPath(paths), silentLogger);
  expect(report.journal).not.toEqual([]);
  expect(toPlain(await journal.load())).toMatchObject(report.journal);
});

test.each(samples)("$commit: the backup restores every object", async ({ commit, report }) => {
  const { path } = await unpack(commit);
  const paths = statePaths(join(path, "restored"));
  mkdirSync(paths.root);
  await prepareRestore({
    paths,
    file: join(path, sampleFiles.backup),
    unlockKey: undefined,
    address: "127.0.0.1:4242",
    ids: () => "restored",
    nowMs: report.recordedAtMs,
    log: silentLogger,
  });
  await expectAllObjects(
    paths.root,
    withLostHistory(withUnreportedNodes(report)),
    changedByRestore,
  );
  const { store } = await readBackup(join(path, sampleFiles.backup), undefined);
  const byId = (objects) => Object.fromEntries(objects.map((object) => [object.id, object]));
  expect(toPlain(byId(store.resources))).toMatchObject(byId(reported(report, "resource")));
});

test.each(samples)(
  "$commit: the unlock key opens a locked key file and a locked backup",
  async ({ commit, report }) => {
    const { path } = await unpack(commit);
    const unlockKey = parseUnlockKey(report.unlockKey);
    const keyFile = join(path, sampleFiles.lockedKey);
    await expect(openKeyStore(keyFile, undefined)).rejects.toThrow(/unlock/);
    expect((await openKeyStore(keyFile, unlockKey)).dataKeys).toBeDefined();
    const { isLocked, store } = await readBackup(join(path, sampleFiles.lockedBackup), unlockKey);
    expect(isLocked).toBe(true);
    expect(toPlain(store.secrets)).toMatchObject([{ spec: { data: "test data" } }]);
  },
);

test.each(withRecords)(
  "$commit: every record decodes to the same values",
  async ({ commit, report }) => {
    const { paths } = await unpack(commit);
    const records = await readRecords(await openStore({ stateDirectory: paths.root }));
    expect(toPlain(records)).toMatchObject(report.records);
  },
);

test.each(withRecords)("$commit: every image blob is intact", async ({ commit, report }) => {
  const { paths } = await unpack(commit);
  expect(report.blobs).not.toEqual({});
  expect(toPlain(await readBlobs(paths.blobs))).toEqual(report.blobs);
});

/** A swarm with host directories waits for its nodes after a restore, because any of them may have a later copy. */
function withUnreportedNodes(report: Report): Report {
  if (!reported(report, "resource").some(({ kind }) => kind === resourceKinds.directory))
    return report;
  const unreported = { state: "UNKNOWN", message: unreportedMessage };
  const objects = Object.entries(report.objects).map(([key, it]) => {
    const isReady = key.startsWith("node ") && it.status.state === "READY";
    if (!isReady) return [key, it];
    // The write gives the node a new version and time.
    const meta = { createdAt: it.meta.createdAt };
    return [key, { ...it, meta, status: { ...it.status, ...unreported } }];
  });
  return { ...report, objects: Object.fromEntries(objects) };
}

/** A swarm with local data notes the period that a restore has lost, which registers that record's kind unless the sample has it. */
function withLostHistory(report: Report): Report {
  const { directory, lostHistory, volumeCopy } = resourceKinds;
  const hasData = reported(report, "resource").some(({ kind }) =>
    [directory, volumeCopy].includes(kind),
  );
  if (!hasData || report.kinds.includes(lostHistory)) return report;
  return { ...report, objects: { ...report.objects, [`extension ${lostHistory}`]: {} } };
}

/** Each test has its own copy, because opening a state directory may change it. */
async function unpack(commit: string) {
  const { path, remove } = makeTempDir();
  onTestFinished(remove);
  await runOrThrow("tar", ["-xzf", join(samplesDirectory, `${commit}.tar.gz`), "-C", path]);
  return { path, paths: statePaths(join(path, sampleFiles.state)) };
}

async function expectAllObjects(
  stateDirectory: string,
  report: Report,
  exceptKinds: readonly string[] = [],
) {
  const select = (entries) =>
    Object.fromEntries([...entries].filter(([, { kind }]) => !exceptKinds.includes(kind)));
  const objects = toPlain(select(await readObjects(stateDirectory)));
  const expected = select(Object.entries(report.objects));
  expect(Object.keys(objects).sort()).toEqual(Object.keys(expected).sort());
  expect(objects).toMatchObject(expected);
}

function reported({ objects }: Report, table: string) {
  return Object.entries(objects).flatMap(([key, object]) =>
    key.startsWith(`${table} `) ? [object] : [],
  );
}

/** Events and finished moves expire, so the manager must run at the time of the recording. */
function startClockAt(startMs: number): Clock {
  const offsetMs = systemClock.now() - startMs;
  return {
    now: () => systemClock.now() - offsetMs,
    setTimer: (atMs, fire) => systemClock.setTimer(atMs + offsetMs, fire),
  };
}
