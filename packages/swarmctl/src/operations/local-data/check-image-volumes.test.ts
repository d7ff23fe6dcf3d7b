import { getCodec } from "@swarmkit/proto";
import { joinMembers, mainRole } from "@swarmkit/spec/pods";
import { copyRecords } from "@swarmkit/spec/records";
import { describe, expect, test } from "vitest";
import { aNode, aService, aTask, statefulEngine } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { type Entry, toArchive } from "../../testing/file-trees.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";
import { listing } from "../../testing/small-backups.ts";
import { checkUnmanaged } from "./check-image-volumes.ts";

const named = { type: "VOLUME", source: "db", target: "/srv/db/" } as const;
const empty: Entry[] = [["directory", "data/"]];
const filled: Entry[] = [...empty, ["file", "data/f"]];

interface Setup {
  readonly mounts?: readonly object[];
  readonly path?: string;
  readonly isSidecar?: boolean;
  readonly volumeName?: string;
  readonly entries?: Entry[];
  /** The engine fails the requests whose path contains this text. */
  readonly failing?: string;
  /** The task has no node, and this slot has written the only copy of its volume. */
  readonly writer?: string;
}

function aCopy(writer: string, serviceId: string) {
  const record = {
    name: "db",
    nodeId: "nodeaid",
    dataId: "d",
    generation: 1,
    state: "current",
    serviceId,
    writer,
  };
  const annotations = copyRecords.write("db/nodeaid", record);
  return getCodec("Resource").create({ id: "copy", kind: copyRecords.kind, annotations });
}

/** Runs a command for the task db.1, whose container has an anonymous volume at `path`. */
async function run(line: string, setup: Setup = {}) {
  const { mounts = [named], path = "/srv/db/data", entries = filled, failing = "nothing" } = setup;
  const { volumeName = "swarmkit.nodeaid.taskdb1.0a1b2c3d-1" } = setup;
  const { create } = getCodec("TaskSpec");
  const own = create({ container: { image: "db", mounts } });
  const main = { ...mainRole, name: "db", spec: create({ container: { image: "web" } }) };
  const task = setup.isSidecar
    ? joinMembers([main, { ...mainRole, kind: "SIDECAR", name: "side", spec: own }])
    : own;
  const container = setup.isSidecar ? { Id: "c2", Names: ["/db.1.taskdb1.side"] } : { Id: "c1" };
  const service = aService("db", {
    spec: { annotations: { name: "db" }, task, replicated: { replicas: setup.writer ? 2 : 1 } },
  });
  const status = { state: "RUNNING", container: { containerId: "c1" } } as const;
  const description = { hostname: "a", engine: statefulEngine() };
  const managerStatus = setup.writer ? { leader: true } : undefined;
  const Mounts = [
    { Name: "db", Destination: "/srv/db" },
    { Name: volumeName, Destination: path },
  ];
  const Labels = { "com.docker.swarm.task.id": "taskdb1" };
  const requests: string[] = [];
  const handlers: Handlers = {
    ...fakeCluster({
      nodes: [aNode("a", { role: "MANAGER", description, managerStatus }), aNode("b")],
      services: [service],
      tasks: [aTask("db", 1, { spec: task, status, ...(setup.writer && { nodeId: "" }) })],
    }),
    ...(setup.writer && listing([aCopy(setup.writer, service.id)])),
    CreateService: () => ({ service }),
    ...(setup.writer && { MoveTask: () => ({}) }),
    CreateExtension: () => ({}),
    CreateResource: () => ({}),
    async *watch() {
      yield {};
      await new Promise(() => undefined);
    },
    callEngine: (call) => {
      requests.push(call.path);
      if (call.path.includes(failing)) return { status: 500 };
      return {
        body: call.path.includes("archive")
          ? toArchive(entries)
          : [{ ...container, Labels, Mounts }],
      };
    },
  };
  const { calls, exitCode, stderr } = await runSwarmctl(line, { handlers });
  const hasChanged = calls.some(({ method }) => /^(Create|Update|Remove)/.test(method));
  return { exitCode, stderr, hasChanged, requests };
}

test("a move is refused if a sidecar has data in an image's volume inside a named one", async () => {
  const { exitCode, requests, stderr } = await run("service move -d db.1 b", { isSidecar: true });
  expect(stderr).toContain("/srv/db/data of sidecar side is not in volume db");
  expect([exitCode, requests.at(-1)]).toEqual([1, expect.stringContaining("/c2/archive")]);
});

test("an export warns of an image's volume inside a volume with a templated name", async () => {
  const mounts = [{ ...named, source: "{{.Service.Name}}" }];
  const { stderr } = await run("volume export db --node a", { mounts });
  expect(stderr).toContain("the archive is incomplete: the data in /srv/db/data");
});

const warning = (path: string) =>
  `Warning: db.1 moves without the data in the anonymous volume at ${path}\n`;

describe.each(["service move -d db.1 b", "node drain a --move-volumes"])("%s", (line) => {
  test.each<[string, Setup]>([
    ["has data", {}],
    ["has much data", { entries: [...empty, ["file", "data/f", "x".repeat(99_000)]] }],
    ["was named by the engine", { volumeName: "5".repeat(64) }],
    ["cannot be read", { failing: "archive" }],
  ])("refuses if an image's volume inside a named one %s", async (_, setup) => {
    const { exitCode, stderr, hasChanged } = await run(line, setup);
    expect([exitCode, hasChanged]).toEqual([1, false]);
    expect(stderr).toMatch(
      /cannot move db.1: .*task cp db.1:\/srv\/db\/data\/.*target=\/srv\/db\/data/s,
    );
  });

  test.each<[string, Setup]>([
    ["is empty", { entries: empty }],
    ["is beside the named one", { path: "/srv/db2" }],
    ["is the task's only volume", { mounts: [] }],
    ["is declared in the spec", { mounts: [named, { type: "VOLUME", target: "/srv/db/data" }] }],
    [
      "is in a tmpfs",
      { mounts: [named, { type: "TMPFS", target: "/srv/db/t" }], path: "/srv/db/t/a" },
    ],
  ])("warns once if an anonymous volume %s", async (_, setup) => {
    const stderr = warning(setup.path ?? "/srv/db/data");
    expect(await run(line, setup)).toMatchObject({ exitCode: 0, hasChanged: true, stderr });
  });

  test("warns if the engine cannot be queried", async () => {
    const stderr = expect.stringContaining("cannot list the anonymous volumes of db.1");
    expect(await run(line, { failing: "json" })).toMatchObject({ exitCode: 0, stderr });
  });
});

test("a move with --no-copy only warns", async () => {
  const stderr = warning("/srv/db/data");
  expect(await run("service move -d --no-copy db.1 b")).toMatchObject({ exitCode: 0, stderr });
});

describe.each([
  "service create -q --constraint node.role==none --name db --volume db:/srv/db db",
  "service update -q db --label-add a=b",
])("%s", (line) => {
  test("warns of an image's volume inside a named one", async () => {
    const stderr = expect.stringMatching(
      /^Warning: db.1: the data in \/srv\/db\/data is not in volume db/,
    );
    expect(await run(line, { entries: empty })).toMatchObject({ exitCode: 0, stderr });
  });

  test("is silent about other volumes, and if the engine cannot be queried", async () => {
    for (const setup of [{ path: "/cache" }, { failing: "json" }])
      expect(await run(line, setup)).toMatchObject({ exitCode: 0, stderr: "" });
  });

  test("queries no engine with --detach, or without a named volume", async () => {
    const detached = await run(line.replace("-q", "-d"));
    const stateless = await run(line.replace(/--volume \S+/, ""), { mounts: [] });
    for (const it of [detached, stateless]) expect(it).toMatchObject({ exitCode: 0, requests: [] });
  });
});

test.each([
  { RW: true, skipsCopy: false, warning: "its move will be refused; stop the container first" },
  { RW: true, skipsCopy: true, warning: "keeps using the old copy" },
  { RW: false, skipsCopy: false, warning: "keeps using the old copy" },
])("writable: $RW, --no-copy: $skipsCopy warns $warning", ({ RW, skipsCopy, warning }) => {
  const Mounts = [{ Name: "data", Destination: "/data", RW }];
  const container = { Id: "1", Names: ["/tool"], Labels: null, Mounts };
  const { reason, remedy } = checkUnmanaged(container, ["data"], skipsCopy);
  expect(`${reason}; ${remedy}`).toContain(warning);
});

test.each([
  ["db.1", 1],
  ["db.2", 0],
])("a waiting task is checked only at its own data: copy of %s", async (writer, count) => {
  const { exitCode, requests } = await run("service move -d --no-copy db.1 b", { writer });
  expect([exitCode, requests.length]).toEqual([0, count]);
});

test("a warning names a container by its own name, not by the alias of a legacy link", () => {
  const Mounts = [{ Name: "data", Destination: "/data", RW: true }];
  const container = { Id: "1", Names: ["/app/database", "/db"], Labels: null, Mounts };
  expect(checkUnmanaged(container, ["data"], false)?.reason).toContain("container db can write");
});
