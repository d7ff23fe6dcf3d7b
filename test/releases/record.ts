// Records the sample of a release: `pnpm record-release COMMIT`. See docs/inside/stored-data.md.
//
// The release's swarmd writes the data, and the release's modules read it back for the report. The fake executor runs
// the tasks of the manager's sample, and record-host.ts records what needs a real engine.
import { deepStrictEqual } from "node:assert";
import { cpSync, existsSync, globSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { DeepPartial, ServiceSpec } from "../../packages/proto/src/index.ts";
import { resourceKinds } from "../../packages/spec/src/labels.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { statePaths } from "../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import type * as BackupReader from "../../packages/swarmd/src/shell/manager/snapshots/backup-reader.ts";
import { Remotes } from "../../packages/swarmd/src/shell/node/remotes.ts";
import type * as Journals from "../../packages/swarmd/src/shell/worker/agent/journal.ts";
import { runOrThrow, say } from "../../scripts/lib/base/run.ts";
import type * as Callers from "../../scripts/lib/swarm/control-caller.ts";
import { LocalNode } from "../../scripts/lib/swarm/local-node.ts";
import { buildRelease } from "../../scripts/lib/swarm/previous-release.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import type * as StoredStore from "../lib/swarm/stored-store.ts";
import type * as Readers from "./read-records.ts";
import { recordHost } from "./record-host.ts";
import { sampleFiles, samplesDirectory, toPlain } from "./sample.ts";
import type * as Writers from "./write-records.ts";
import { writeUnfinished } from "./write-unfinished.ts";

const [commit = ""] = process.argv.slice(2);
if (!/^[0-9a-f]{7,40}$/.test(commit)) {
  say("usage: pnpm record-release COMMIT");
  process.exit(2);
}
const programs = await buildRelease(commit);
const temporary = makeTestDir();
const directory = temporary.path;
const sources = join(directory, "sources");
const node = createNode(sampleFiles.state);
const locked = createNode("locked");
const paths = statePaths(node.stateDirectory);

const output = resolve(samplesDirectory, commit);

try {
  // A sample is never replaced, because that could hide a change of its format.
  if (!existsSync(`${output}.tar.gz`)) {
    await checkOut();
    const live = await fillSwarm();
    const report = { ...live, unlockKey: await saveLockedFiles(), ...(await readContent()) };
    await saveUnfinishedFiles();
    writeFileSync(`${output}.json`, `${formatReport(toPlain(report))}\n`);
    await pack(`${output}.tar.gz`, Object.values(sampleFiles));
  }
  if (!existsSync(`${output}-host.tar.gz`)) {
    await recordHost(commit, join(directory, "host"));
    await pack(`${output}-host.tar.gz`, ["host"]);
  }
  say(`The samples of ${commit} are in ${samplesDirectory}`);
} finally {
  await Promise.all([node.stop(), locked.stop()]);
  temporary.remove();
}

async function pack(archive: string, names: readonly string[]): Promise<void> {
  // Without --sparse, the archive would hold the 64 MB that the WAL preallocates.
  const options = ["--sparse", "--owner=0", "--group=0", "--numeric-owner", "-C", directory];
  await runOrThrow("tar", ["-czf", archive, ...options, ...names]);
}

function createNode(name: string): LocalNode {
  const flags = [
    ...["--executor", "fake", "--hostname", "test-node", "--listen-remote-api", "127.0.0.1:0"],
    // The manager looks for the volumes' plugin, and must not find this machine's.
    ...["--csi-dir", join(directory, "csi"), "--engine-addr", `unix://${directory}/none.sock`],
  ];
  return new LocalNode({ name, directory, flags, swarmd: programs.swarmd });
}

async function checkOut(): Promise<void> {
  await runOrThrow("git", ["clone", "--quiet", "--shared", "--no-checkout", ".", sources]);
  const options = { cwd: sources, environment: { ...process.env, CI: "true" }, timeoutMs: 300_000 };
  await runOrThrow("git", ["checkout", "--quiet", commit], options);
  await runOrThrow("pnpm", ["install", "--frozen-lockfile", "--prefer-offline"], options);
  // A release with other record kinds keeps its own writers and readers, which match its code.
  const labels = await load<{ resourceKinds: object }>("packages/spec/src/labels.ts");
  const force = isDeepStrictEqual(labels.resourceKinds, resourceKinds);
  cpSync("test/releases", join(sources, "test/releases"), { recursive: true, force });
}

/** Imports a module of the release. Modules have moved between directories, so the pattern has wildcards. */
async function load<Module>(pattern: string): Promise<Module> {
  const [path] = globSync(pattern, { cwd: sources });
  if (path === undefined) throw new Error(`commit ${commit} has no file that matches ${pattern}`);
  return await import(join(sources, path));
}

async function swarmctl(line: string, { controlSocket }: LocalNode = node): Promise<string> {
  const words = [
    programs.swarmctl,
    "--socket",
    controlSocket,
    "--timeout",
    "3m",
    ...line.split(" "),
  ];
  return (await runOrThrow(process.execPath, words, { cwd: directory })).stdout.trim();
}

/** Runs the manager, and returns what only a running manager can report. */
async function fillSwarm(): Promise<object> {
  const { ControlCaller } = await load<typeof Callers>("{scripts,test}/lib/**/control-caller.ts");
  const writers = await load<typeof Writers>("test/*/write-records.ts");
  const control = new ControlCaller({ socketPath: node.controlSocket, timeoutMs: 30_000 });
  overwriteRecords(control);
  node.start();
  await node.waitUntilReady();

  await createObjects(control, "in-snapshot");
  await writers.writeRecords({ directory, stateDirectory: paths.root, control, swarmctl });
  await waitForTasks(control);
  await swarmctl("cluster update default --snapshot-interval 1");
  await node.waitFor("save a snapshot", () =>
    globSync("*.snap", { cwd: paths.snapshots }).length > 0 ? true : undefined,
  );
  await swarmctl("cluster update default --snapshot-interval 10000");
  await createObjects(control, "in-log");
  await swarmctl("config remove in-snapshot-unused");
  await waitForTasks(control);

  const events = await writers.listEvents(control);
  const nodeId = (await control.must("ListNodes", {})).nodes[0]?.id;
  await swarmctl(`cluster snapshot save ${sampleFiles.backup}`);
  control.close();
  // A node announces a graceful shutdown, and the backup would lack that write.
  await node.stop("SIGKILL");
  return { recordedAtMs: Date.now(), nodeId, events };
}

/** The leader writes some records after a delay. The sample must get the test data, whichever comes first. */
function overwriteRecords(control: Callers.ControlCaller): void {
  const call = control.call.bind(control);
  control.call = async (method, request) => {
    const end = await call(method, request);
    if (method !== "CreateResource" || end.status !== "ALREADY_EXISTS") return end;
    const { annotations } = request;
    const filters = { names: [annotations.name] };
    const [{ id, meta }] = (await control.must("ListResources", { filters })).resources;
    return await call("UpdateResource", {
      resourceId: id,
      resourceVersion: meta.version,
      annotations,
    });
  };
}

/** Creates an object in every table that a client can write. */
async function createObjects(control: Callers.ControlCaller, name: string): Promise<void> {
  const annotations = { name, labels: { purpose: "test data" } };
  const data = Buffer.from(`test data ${name}`);
  const { secret } = await control.must("CreateSecret", { spec: { annotations, data } });
  const { config } = await control.must("CreateConfig", { spec: { annotations, data } });
  await control.must("CreateConfig", { spec: { annotations: { name: `${name}-unused` }, data } });
  const { network } = await control.must("CreateNetwork", { spec: { annotations } });
  await control.must("CreateVolume", {
    spec: { annotations, driver: { name: "test-plugin" }, accessMode: { block: {} } },
  });
  await control.must("CreateExtension", { annotations, description: "test data" });
  const payload = { typeUrl: "example.test/Payload", value: data };
  await control.must("CreateResource", { annotations, kind: name, payload });

  const file = (path: string) => ({ name: path, uid: "0", gid: "0", mode: 0o400 });
  const image = "example.test/app:1";
  const container = {
    image,
    env: ["PURPOSE=test"],
    secrets: [{ secretId: secret?.id ?? "", secretName: name, file: file("secret") }],
    configs: [{ configId: config?.id ?? "", configName: name, file: file("config") }],
  };
  const running: DeepPartial<ServiceSpec> = {
    annotations,
    task: { container },
    replicated: { replicas: 1 },
  };
  // The fake executor has no overlay networks, so this task gets its addresses but no node.
  const pending: DeepPartial<ServiceSpec> = {
    annotations: { name: `${name}-pending` },
    task: { container: { image }, networks: [{ target: network?.id ?? "" }] },
    replicated: { replicas: 1 },
    endpoint: { ports: [{ targetPort: 80 }] },
  };
  const labels = { "swarmkit.fake.duration-ms": "1", "swarmkit.fake.exit-code": "3" };
  const failing: DeepPartial<ServiceSpec> = {
    annotations: { name: `${name}-failing` },
    task: { container: { image, labels }, restart: { condition: "NONE" } },
    global: {},
  };
  for (const spec of [running, pending, failing]) await control.must("CreateService", { spec });
}

async function waitForTasks(control: Callers.ControlCaller): Promise<void> {
  await node.waitFor("settle its tasks", async () => {
    const { services } = await control.must("ListServices", {});
    const { tasks } = await control.must("ListTasks", {});
    const hasTask = services.every(
      ({ id, spec }) => spec.replicated?.replicas === 0 || tasks.some((it) => it.serviceId === id),
    );
    const isSettled = tasks.every(({ desiredState, status: { err, state } }) =>
      ["COMPLETE", "FAILED"].includes(state)
        ? desiredState !== "RUNNING"
        : state === desiredState || (state === "PENDING" && err !== ""),
    );
    return hasTask && isSettled ? true : undefined;
  });
}

/** Returns the unlock key. */
async function saveLockedFiles(): Promise<string> {
  locked.start(["--autolock"]);
  await locked.waitUntilReady();
  writeFileSync(join(directory, "secret"), "test data");
  await swarmctl("secret create locked --file secret", locked);
  await swarmctl(`cluster snapshot save ${sampleFiles.lockedBackup}`, locked);
  cpSync(statePaths(locked.stateDirectory).nodeKey, join(directory, sampleFiles.lockedKey));
  return await swarmctl("cluster unlock-key default --quiet", locked);
}

async function saveUnfinishedFiles(): Promise<void> {
  const remotes = await Remotes.open(statePaths(locked.stateDirectory).stateFile);
  const [token = ""] = /SWMTKN-\S+/.exec(await swarmctl("cluster inspect default", locked)) ?? [];
  await writeUnfinished(
    load,
    join(directory, sampleFiles.unfinished),
    remotes.inOrder(() => 0),
    token,
  );
  await locked.stop();
}

async function readContent(): Promise<object> {
  const stored = await load<typeof StoredStore>("test/lib/**/stored-store.ts");
  const shell = "packages/swarmd/src/shell/**";
  const { readBackup } = await load<typeof BackupReader>(`${shell}/backup-reader.ts`);
  const { Journal } = await load<typeof Journals>(`${shell}/journal.ts`);
  const readers = await load<typeof Readers>("test/*/read-records.ts");

  const objects = await stored.readObjects(paths.root);
  const { store } = await readBackup(join(directory, sampleFiles.backup), undefined);
  // The backup comes from the running manager's memory, so this also checks the release's reading of its log.
  deepStrictEqual(
    new Set(Object.values(store).flat().map(toPlain)),
    new Set([...objects.values()].map(toPlain)),
  );
  const journal = await Journal.open(join(paths.worker, "tasks"), silentLogger);
  return {
    objects: Object.fromEntries(objects),
    journal: await journal.load(),
    kinds: readers.kinds,
    records: await readers.readRecords(await stored.openStore(node)),
    blobs: await readers.readBlobs(paths.blobs),
  };
}

/** Formats JSON with one stored object on each line. */
function formatReport(value: unknown, depth = 0): string {
  const isSplit = typeof value === "object" && value !== null && depth < 2;
  if (!isSplit) return JSON.stringify(value);
  const lines = Object.entries(value).map(([key, item]) => {
    const prefix = Array.isArray(value) ? "" : `${JSON.stringify(key)}: `;
    return prefix + formatReport(item, depth + 1);
  });
  return Array.isArray(value) ? `[\n${lines.join(",\n")}\n]` : `{\n${lines.join(",\n")}\n}`;
}
