// What the executors keep about tasks and Compose projects, in files and in the engine.
import { randomUUID } from "node:crypto";
import { cpSync, mkdirSync, rmSync } from "node:fs";
import { basename, dirname } from "node:path";
import { expect, onTestFinished } from "vitest";
import { otherMarkers } from "../../packages/spec/src/labels.ts";
import { listMembers } from "../../packages/spec/src/pods/index.ts";
import { silentLogger as log } from "../../packages/swarmd/src/shell/base/log.ts";
import { statePaths } from "../../packages/swarmd/src/shell/identity/state-dir/state-paths.ts";
import { journalPath } from "../../packages/swarmd/src/shell/node/assemble-node.ts";
import { Journal } from "../../packages/swarmd/src/shell/worker/agent/journal.ts";
import { setBlocked } from "../../packages/swarmd/src/shell/worker/docker/adoption/compose-project.ts";
import { ReservedNames } from "../../packages/swarmd/src/shell/worker/docker/adoption/reserved-names.ts";
import { SuspendedProjects } from "../../packages/swarmd/src/shell/worker/docker/adoption/suspended-projects.ts";
import { ContainerProcess } from "../../packages/swarmd/src/shell/worker/docker/container-process.ts";
import { KeeperContainer } from "../../packages/swarmd/src/shell/worker/docker/local-data/keeper-container.ts";
import { findLanEndpoints } from "../../packages/swarmd/src/shell/worker/docker/networks/lan-endpoints.ts";
import { readProgress } from "../../packages/swarmd/src/shell/worker/docker/pods/pod-progress.ts";
import { Watchdog } from "../../packages/swarmd/src/shell/worker/docker/watchdog.ts";
import { filesDirectory } from "../../packages/swarmd/src/shell/worker/executor/memory-files.ts";
import { readProcessLogs } from "../../packages/swarmd/src/shell/worker/process/process-logs.ts";
import { TaskDirectory } from "../../packages/swarmd/src/shell/worker/process/task-directory.ts";
import { ManualClock } from "../../packages/swarmd/src/testing/manual-clock.ts";
import { type FormatCheck, readLines, type UnpackedSample } from "./unpacked-sample.ts";

const paths = statePaths("/var/lib/swarmd");
const clock = new ManualClock();
const { signal } = new AbortController();

export const taskFormats: Readonly<Record<string, FormatCheck>> = {
  "Agent journal": ({ report }) => expect(report.journal).not.toEqual([]),
  "Agent journal of a pod (version 2)": async ({ find, findTask }) => {
    const files = find(`${journalPath(paths)}/*`);
    const stored = await (await Journal.open(dirname(files[0]), log)).load();
    expect(stored).toHaveLength(files.length);
    const { id, spec } = findTask("shop_app");
    expect(stored.find(({ task }) => task.id === id)).toMatchObject({
      isAssigned: true,
      task: { spec, status: { state: "RUNNING" } },
    });
  },
  "Progress of a pod, in memory": (sample) => {
    const task = loadMemoryFiles(sample, "shop_app");
    const { name } = listMembers(task.spec).find(({ kind }) => kind === "POST_START");
    const [path] = sample.find(`/dev/shm/*/${task.id}*/progress/${name}.result`);
    expect([readProgress(task, `${name}.result`)]).toEqual(readLines(path));
  },
  "Process of a container, in memory": (sample) => {
    const task = loadMemoryFiles(sample, "shop_app");
    // Unlike the main container, a sidecar cannot be found through the task's status.
    const side = listMembers(task.spec).find(({ name }) => name === "side");
    const { Id } = sample.containers.find((it) => it.Config.Labels[otherMarkers.member] === "side");
    const { isStartPending, state, unknownExit } = new ContainerProcess(task, side, { clock });
    expect([isStartPending, state, unknownExit.containerId]).toEqual([false, "dead", Id]);
  },
  "Watchdog of a fenced task, in memory": (sample) => {
    const [deadline] = sample.find("/dev/shm/*/*/deadline.*");
    const { hasFenced, until } = new Watchdog(loadMemoryFiles(sample, "fenced"), {});
    expect([hasFenced, `deadline.${until}`]).toEqual([false, basename(deadline)]);
  },
  "Tasks of the process executor": async ({ find, store }) => {
    const [path] = find("/srv/worker-1/worker/processes/*");
    const files = new TaskDirectory(dirname(path), basename(path));
    expect(files.findGroup()).toBe(
      store.tasks.find(({ id }) => id === basename(path)).status.container.pid,
    );
    expect(files.findExit()).toMatchObject({ cause: "killed" });
    const wanted = { streams: ["LOG_STREAM_STDOUT"], isFollowed: false, linesMax: Infinity };
    const logs = readProcessLogs({
      wanted,
      files: { LOG_STREAM_STDOUT: files.stdout, LOG_STREAM_STDERR: files.stderr },
      clock,
      signal,
      hasEnded: () => true,
    });
    const [{ data, timestamp }] = (await Array.fromAsync(logs)).flat();
    expect(Buffer.from(data).toString()).toBe("output\n");
    expect(timestamp.seconds).toBeGreaterThanOrEqual(store.clusters[0].meta.createdAt.seconds);
  },
  "Flag of a kept volume": async ({ find }) => {
    const [DockerRootDir] = find("/var/lib/docker");
    const engine = {
      ...createEngine([]),
      setup: async () => ({ DockerRootDir }),
      findVolume: async () => ({}),
    };
    // Only a kept volume passes its flag on.
    await new KeeperContainer({ engine, clock, log, signal }).inherit("large", "shop_data");
    expect(find("/var/lib/docker/volumes/shop_data/swarmkit-keep")).toHaveLength(1);
  },
  "Attachment option of a LAN endpoint": async ({ containers, store }) => {
    const engine = createEngine(containers);
    const { id: taskId, nodeId } = store.tasks.find(({ serviceId }) => serviceId === "");
    expect(await findLanEndpoints(engine, await engine.listContainers([]))).toMatchObject([
      { nodeId, taskId },
    ]);
  },
  "Suspended Compose project and its blocked containers": async ({ containers, find }) => {
    const blocked = structuredClone(containers.find(({ Name }) => Name.endsWith("_custom")));
    const engine = createEngine([blocked]);
    const names = { giveBack: (name: string) => setBlocked(engine, name, false) };
    const [directory] = find(`${paths.worker}/projects`);
    await (await SuspendedProjects.open({ directory, engine, names, clock, log, signal })).resume(
      "old",
    );
    expect(blocked).toMatchObject({
      Name: "/custom",
      State: { Status: "running" },
      HostConfig: { PidsLimit: 99, RestartPolicy: { Name: "always" } },
      NetworkSettings: {
        Networks: { old_default: { NetworkID: "new", Aliases: expect.arrayContaining(["db"]) } },
      },
    });
  },
  "Reserved Compose names, and a task's Compose name": async ({ find, report }) => {
    const names = new ReservedNames({ engine: createEngine([]), signal });
    await names.open(find(`${paths.worker}/projects/reserved-names`)[0]);
    expect(await names.listUnreserved("old")).toEqual(["custom", "old-db-1"]);
    const labels = Object.values(report.objects).map((it) => it.spec?.container?.labels);
    expect(labels.map((it) => it?.[otherMarkers.composeName])).toContain("custom");
  },
};

/** Puts the node's files where swarmd looks for them, under a node ID that no concurrent test has. Returns the task. */
function loadMemoryFiles({ find, findTask }: UnpackedSample, service: string) {
  const stored = findTask(service);
  const task = { ...stored, nodeId: randomUUID() };
  const directory = dirname(filesDirectory(task));
  mkdirSync(directory, { mode: 0o700 });
  onTestFinished(() => rmSync(directory, { recursive: true }));
  cpSync(find(dirname(filesDirectory(stored)))[0], directory, { recursive: true });
  return task;
}

/** An engine that has these containers and no networks. It changes the containers in place. */
function createEngine(containers) {
  const networks = [];
  const find = (id: string) => containers.find(({ Id }) => Id === id);
  const hasLabel = ({ Labels }, filter: string) =>
    Object.entries(Labels).some((pair) => [pair[0], pair.join("=")].includes(filter));
  return {
    listContainers: async (filters: readonly string[]) =>
      containers
        .map((it) => ({
          ...it,
          Names: [it.Name],
          Labels: it.Config.Labels,
          State: it.State.Status,
        }))
        .filter((it) => filters.every((filter) => hasLabel(it, filter))),
    findContainer: async (id) => find(id),
    updateContainer: async (id, change) => Object.assign(find(id).HostConfig, change),
    renameContainer: async (id, name) => Object.assign(find(id), { Name: `/${name}` }),
    startContainer: async (id) => Object.assign(find(id).State, { Status: "running" }),
    listNetworks: async (name) => networks.filter(({ Name }) => Name === name),
    createNetwork: async (network) => networks.push({ ...network, Id: "new" }),
    disconnectNetwork: async (name, id) => delete find(id).NetworkSettings.Networks[name],
    connectNetwork: async (name, { Container, EndpointConfig }) =>
      Object.assign(find(Container).NetworkSettings.Networks, { [name]: EndpointConfig }),
  };
}
