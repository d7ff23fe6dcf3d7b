import { once } from "node:events";
import { text } from "node:stream/consumers";
import { setImmediate } from "node:timers/promises";
import { type MoveRecord, moveRecords, newMove, planCopyRecord } from "@swarmkit/spec/local-data";
import { featureLabel } from "@swarmkit/spec/policies";
import { expect, onTestFinished, test } from "vitest";
import { putCopy } from "../../../core/local-data/volume-copies.ts";
import { readVolumeRequest } from "../../../core/local-data/volume-request.ts";
import { findRecord, putRecord } from "../../../core/records/records.ts";
import { aNode } from "../../../testing/builders.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { SoloLeader } from "../../../testing/solo-leader.ts";
import { silentLogger } from "../../base/log.ts";
import { CopyService } from "./copy-service.ts";
import type { CallNode } from "./node-volumes.ts";

const mebibyte = 2 ** 20;
const answers: Readonly<Record<string, (volume: string) => object>> = {
  measure: () => ({ bytes: 6 * mebibyte, apparentBytes: 6 * mebibyte, idShift: "0.0" }),
  stage: (volume) => ({ staging: `${volume}.new`, freeBytes: 20 * mebibyte, idShift: "0.0" }),
  checkpoint: () => ({ seconds: 1 }),
  digest: () => ({ digest: "same" }),
  verify: () => ({ digest: "same" }),
};

/** `fields` override those of a successful response. `hang` blocks until the request is canceled. */
type Fault = "refuse" | "disconnect" | "hang" | { readonly fields: object };

/** Moves the volumes `data` and `logs`. A request is named `NODE OPERATION VOLUME`, and `faults` has prefixes of names. */
async function prepare(keepsMarkers = false) {
  const clock = new ManualClock();
  const leader = new SoloLeader(clock);
  const faults = new Map<string, Fault>();
  const requests: string[] = [];
  const open = new Set<object>();
  const hanging = Promise.withResolvers<void>();
  const callNode: CallNode = async (nodeId, call, signal) => {
    signal.throwIfAborted();
    const { operation = "", volume = "" } =
      readVolumeRequest(call.method, call.path.replace(/\?.*/, "")) ?? {};
    const name = `${nodeId} ${operation} ${volume}`;
    requests.push(name);
    const fault = [...faults].find(([prefix]) => name.startsWith(prefix))?.[1];
    async function* respond(): AsyncGenerator<Uint8Array, void, undefined> {
      if (fault === "refuse") return yield Buffer.from('{"message":"refused"}');
      if (fault === "hang") {
        open.add(call);
        hanging.resolve();
        if (!signal.aborted) await once(signal, "abort");
        // As in a real exchange, a canceled response ends without an error.
        return void open.delete(call);
      }
      // The sender's input stays open until the receiver has finished.
      const input = call.body && operation !== "send" ? await text(call.body) : "{}";
      if (fault === "disconnect") {
        yield Buffer.from("{");
        throw new Error("disconnected");
      }
      if (input !== "{}") throw new Error("unexpected end of input");
      yield Buffer.from(JSON.stringify({ ...answers[operation]?.(volume), ...fault?.fields }));
    }
    return { status: fault === "refuse" ? 500 : 200, headers: {}, body: respond() };
  };
  const service = new CopyService({
    store: leader.store,
    callNode,
    managers: () => [],
    clock,
    log: silentLogger,
  });
  leader.subscribe(service);
  onTestFinished(() => service.stop());
  const labels = { [featureLabel("volume-markers")]: String(keepsMarkers) };
  await leader.change((tx) => {
    for (const id of ["source", "target"])
      tx.create("node", aNode({ id, description: { hostname: id, engine: { labels } } }));
    for (const name of ["data", "logs"]) {
      const place = { name, nodeId: "source", hostname: "source" };
      putCopy(tx, planCopyRecord([], place, "reported", { dataId: name }));
    }
    const ends = {
      sourceId: "source",
      targetId: "target",
      taskId: "task-1",
      volumes: ["data", "logs"],
    };
    putRecord(tx, moveRecords, "db.1", { ...newMove, ...ends, phase: "placing" });
  });
  const move = () => findRecord(leader.store.view(), moveRecords, "db.1") ?? newMove;
  const enter = (phase: MoveRecord["phase"]) =>
    leader.change((tx) => putRecord(tx, moveRecords, "db.1", { ...move(), phase }));
  const run = async (phase: MoveRecord["phase"]) => {
    await enter(phase);
    await leader.until(() => move().phase !== phase || move().error !== "");
    return move();
  };
  const sent = (operation: string) => requests.filter((name) => name.includes(` ${operation} `));
  return {
    clock,
    enter,
    faults,
    hanging: hanging.promise,
    move,
    open,
    requests,
    run,
    sent,
    service,
  };
}

test("a move without faults activates every volume, and reports replaced data", async () => {
  const { faults, run, sent } = await prepare();
  faults.set("target activate logs", { fields: { keptAs: "logs.old" } });
  expect(await run("copying")).toMatchObject({ phase: "copied", error: "" });
  expect(sent("activate")).toEqual([]);
  expect(await run("syncing")).toMatchObject({ phase: "synced", error: "", keptAs: ["logs.old"] });
  expect(sent("activate")).toEqual(["target activate data", "target activate logs"]);
});

test("the originals are marked as outdated last, and only if every copy has been activated", async () => {
  const { requests, run } = await prepare(true);
  await run("copying");
  requests.length = 0;
  await run("syncing");
  const operations = requests.map((name) => name.split(" ")[1]);
  expect(operations.slice(0, 2)).toEqual(["freeze", "freeze"]);
  expect(operations.slice(-4)).toEqual(["activate", "activate", "handover", "handover"]);

  const failing = await prepare(true);
  await failing.run("copying");
  failing.faults.set("target activate logs", "refuse");
  await failing.run("syncing");
  expect(failing.sent("handover")).toEqual([]);
});

const transfer = ["source changes", "target invalidate", "source send", "target receive"];
const steps = [
  ...["source measure", "target stage", "source checkpoint", ...transfer].map(
    (step) => ["copying", step] as const,
  ),
  ...[...transfer, "source digest", "target digest"].map((step) => ["syncing", step] as const),
];

test.each(
  (["refuse", "disconnect"] as const).flatMap((fault) =>
    steps.map(([phase, step]) => ({ fault, phase, step })),
  ),
)(
  "a failed step names its node, activates nothing and is cleaned up: $phase, $step, $fault",
  async ({ fault, phase, step }) => {
    const { clock, enter, faults, run, sent } = await prepare();
    if (phase === "syncing") await run("copying");
    faults.set(`${step} logs`, fault);
    const error = expect.stringMatching(`${step.split(" ")[0]}: ${fault}`);
    expect(await run(phase)).toMatchObject({ phase, error });
    await enter("failed");
    await setImmediate();
    expect(sent("activate")).toEqual([]);
    expect(sent("unstage")).toEqual(["target unstage data", "target unstage logs"]);
    expect(clock.nextTimer()).toBeUndefined();
  },
);

/** Moves between nodes that compare contents. */
async function prepareVerified() {
  const world = await prepare();
  const fields = { verifiesContents: true };
  world.faults.set("source measure", { fields }).set("target stage", { fields });
  return world;
}

test.each([
  ["copying", "source hash"],
  ["copying", "target hash"],
  ["syncing", "source send"],
  ["syncing", "source verify"],
  ["syncing", "source manifest"],
  ["syncing", "target repair"],
] as const)("a failed step of a verified copy activates nothing: %s, %s", async (phase, step) => {
  const { faults, run, sent } = await prepareVerified();
  if (phase === "syncing") await run("copying");
  faults.set("target verify", { fields: { digest: "different" } }).set(step, "refuse");
  expect(await run(phase)).toMatchObject({ phase, error: `${step.split(" ")[0]}: refused` });
  expect(sent("activate")).toEqual([]);
});

test.each([
  ["has 10 MiB of free disk space and needs 12 MiB", { freeBytes: 10 * mebibyte }],
  ["differ in their userns-remap setting", { idShift: "1000.1000" }],
  ["the response is larger than 65536 bytes", { padding: "x".repeat(100_000) }],
])("no data is sent to an unsuitable target: %s", async (reason, fields) => {
  const { faults, run, sent } = await prepare();
  faults.set("target stage", { fields });
  expect((await run("copying")).error).toContain(reason);
  expect(sent("send")).toEqual([]);
});

test("no volume is activated if one copy differs from its original", async () => {
  const { faults, run, sent } = await prepare();
  await run("copying");
  faults.set("target digest logs", { fields: { digest: "different" } });
  expect((await run("syncing")).error).toBe("the copy of volume logs differs from the original");
  await setImmediate();
  expect(sent("activate")).toEqual([]);
});

test("a failed activation fails the move", async () => {
  const { faults, run } = await prepare();
  await run("copying");
  faults.set("target activate logs", "refuse");
  expect(await run("syncing")).toMatchObject({ phase: "syncing", error: "target: refused" });
});

test.each(["the move is aborted", "leadership is lost"])(
  "a hung transfer is canceled and records nothing when %s",
  async (event) => {
    const { clock, enter, faults, hanging, move, open, run, sent, service } = await prepare();
    await run("copying");
    faults.set("source send", "hang");
    await enter("syncing");
    await hanging;
    if (event === "leadership is lost") service.stop();
    else await enter("failed");
    const before = move();
    await setImmediate();
    expect([open.size, sent("activate"), clock.nextTimer()]).toEqual([0, [], undefined]);
    expect(move()).toEqual(before);
  },
);

test("failed progress and cleanup requests do not change a move's outcome", async () => {
  const { clock, enter, faults, hanging, move, sent } = await prepare();
  faults.set("source send", "hang").set("target progress", "refuse");
  faults.set("target unstage", "disconnect");
  await enter("copying");
  await hanging;
  clock.advance(await clock.untilTimer());
  await clock.untilTimer();
  expect(sent("progress")).not.toEqual([]);
  await enter("failed");
  await setImmediate();
  expect(sent("unstage")).not.toEqual([]);
  expect(move().error).toBe("");
});
