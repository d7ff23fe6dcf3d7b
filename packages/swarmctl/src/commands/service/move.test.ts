import type { Resource } from "@swarmkit/proto/types";
import { isMoveOver, type MoveRecord, moveRecords, newMove } from "@swarmkit/spec/local-data";
import { describe, expect, test } from "vitest";
import { RpcError } from "../../client/rpc-error.ts";
import { aNode, aService, aTask, statefulEngine } from "../../testing/builders.ts";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";

const manager = (hostname: string, engine?: ReturnType<typeof statefulEngine>) =>
  aNode(hostname, { role: "MANAGER", description: { hostname, engine } });
const objects = {
  nodes: [manager("a", statefulEngine()), aNode("b")],
  services: [aService("db"), aService("web")],
  tasks: [aTask("db", 1), aTask("web", 1), aTask("web", 2)],
};

type Step = Partial<MoveRecord> & { interrupt?: boolean; fault?: Error };

/** Runs the command against a leader that takes one step for each poll. `interrupt` stands for Ctrl-C. */
async function move(
  words: string,
  steps: Step[],
  { earlier, nodes = objects.nodes }: { earlier?: Step; nodes?: typeof objects.nodes } = {},
) {
  const interruption = new AbortController();
  let record = earlier && { ...newMove, ...earlier };
  let pending: Step[] = [];
  const request = ({ annotations }) => {
    record = { ...moveRecords.read({ annotations } as Resource), sourceId: "nodeaid" };
    pending = [...steps];
    return {};
  };
  const handlers: Handlers = {
    ...fakeCluster({ ...objects, nodes }),
    CreateExtension: () => ({}),
    CreateResource: request,
    UpdateResource: ({ annotations }) => {
      if (isMoveOver(record)) return request({ annotations });
      record = moveRecords.read({ annotations } as Resource);
      return {};
    },
    ListResources: () => {
      const { interrupt, fault, ...step } = pending.shift() ?? {};
      if (interrupt) interruption.abort();
      if (fault) throw fault;
      record = record && { ...record, ...step };
      return {
        resources: record ? [{ id: "r", annotations: moveRecords.write("db.1", record) }] : [],
      };
    },
  };
  const world = { signal: interruption.signal };
  return { ...(await runSwarmctl(`service move ${words}`, { handlers, world })), record };
}

describe("service move", () => {
  test("prints each phase once, and how to remove the original", async () => {
    const phases = [
      "copying",
      "copying",
      "stopping",
      "syncing",
      "synced",
      "starting",
      "done",
    ] as const;
    const run = await move(
      "db b",
      phases.map((phase) => ({ phase, copied: ["data", "wal"] })),
    );
    expect(run).toMatchObject({ exitCode: 0, record: { slot: 1, targetId: "nodebid" } });
    expect(run.stderr.split("\n")).toEqual([
      "db.1 is moving to b: copying its volumes while it runs",
      "db.1 is moving to b: stopping the task",
      "db.1 is moving to b: copying the last changes and verifying the copy",
      "db.1 is moving to b: starting the new task",
      "db.1 moved to b",
      "The original data is kept on a; to remove it, run 'swarmctl volume rm --node a data wal'; to put it back, run 'swarmctl volume revert VOLUME --node a'",
      "",
    ]);
  });

  test("keeps waiting during an election", async () => {
    const fault = new RpcError("UNAVAILABLE", "no leader");
    expect(await move("db b", [{ fault }, { fault }, { phase: "done" }])).toMatchObject({
      exitCode: 0,
    });
  });

  test("does not take another client's move for its own", async () => {
    const run = await move("db b", [{ phase: "starting" }, { phase: "done", targetId: "nodeaid" }]);
    expect(run.exitCode).not.toBe(0);
    expect(run.stderr).toContain("another client has moved it to a");
  });

  test("never suggests removing the original after a failure", async () => {
    const run = await move("db b", [
      { phase: "failed", error: "the disk is full", copied: ["data"] },
    ]);
    expect([run.exitCode, run.stderr]).toEqual([1, expect.stringContaining("the disk is full")]);
    expect(run.stderr).not.toContain("volume rm");
  });

  test.each([
    ["copying", "the move was canceled", "it was canceled"],
    ["syncing", "too far along to be canceled", ""],
    ["starting", "too far along to be canceled", ""],
  ] as const)("interrupted while %s, says that %s", async (phase, message, error) => {
    expect(await move("db b", [{ phase, interrupt: true }])).toMatchObject({
      exitCode: 130,
      stderr: expect.stringContaining(message),
      record: { error },
    });
  });

  test("replaces a finished move, but not one in progress", async () => {
    const steps = [{ phase: "done" } as const];
    expect(await move("db b", steps, { earlier: { phase: "failed" } })).toMatchObject({
      exitCode: 0,
    });
    expect(await move("db b", steps, { earlier: { phase: "copying" } })).toMatchObject({
      stderr: expect.stringContaining("already being moved"),
      record: { phase: "copying" },
    });
  });

  test.each([
    ["web b", "specify one of web.1, web.2"],
    ["db.2 b", "there is no such task"],
    ["db", "a move needs a target"],
    ["db nowhere", "nowhere"],
  ])("refuses '%s'", async (words, message) => {
    const { exitCode, stderr, record } = await move(words, []);
    expect([exitCode > 0, stderr, record]).toEqual([
      true,
      expect.stringContaining(message),
      undefined,
    ]);
  });

  test("refuses while a manager would ignore the move", async () => {
    const nodes = [...objects.nodes, manager("docker-1")];
    expect(await move("db b", [], { nodes })).toMatchObject({
      stderr: expect.stringContaining("do not support moves: docker-1"),
      record: undefined,
    });
  });
});
