import { once } from "node:events";
import { getCodec } from "@swarmkit/proto";
import {
  newBackupStatus,
  newRepository,
  repositoryRecords,
  statusRecords,
} from "@swarmkit/spec/backups";
import { expect, test } from "vitest";
import { formats, type Notice, newReceiver } from "../../../core/notify/records.ts";
import { putRecord } from "../../../core/records/records.ts";
import { aTask } from "../../../testing/builders.ts";
import { ComponentHarness } from "../../../testing/component-harness.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { addLogLines, type LogSources } from "./add-log-lines.ts";
import { toRequest } from "./formats.ts";

const notice: Notice = {
  id: "p",
  kind: "service",
  name: "web",
  severity: "error",
  title: "web is down",
  reasons: [{ why: "it has crashed", remedy: "roll it back" }],
  taskId: "crashed",
  openedAt: 1,
  closedAt: 0,
};

function start() {
  const harness = new ComponentHarness([]);
  const failed = (id: string, container: object) =>
    aTask({ id, spec: { container }, status: { state: "FAILED" } });
  harness.create(
    "task",
    failed("crashed", { env: ["TOKEN=hush-hush-hush"] }),
    failed("unmaskable", { secrets: [{ secretId: "removed" }] }),
    failed("lost", {}),
  );
  const asked: string[] = [];
  const clock = new ManualClock();
  const subscribe: LogSources["logs"]["subscribe"] = async function* ({ selector }, signal) {
    asked.push(String(selector?.taskIds));
    if (selector?.taskIds[0] === "lost") return void (await once(signal, "abort"));
    const data = Buffer.from("FATAL: \u001b[2Jbad token hush-hush-hush\n");
    yield getCodec("SubscribeLogsMessage").create({ messages: [{ data }] });
  };
  const add = (notices: readonly Notice[], logLines = true) =>
    addLogLines(
      { messageId: "m", notices, receiver: { ...newReceiver, logLines } },
      harness.view,
      { clock, logs: { subscribe } },
      new AbortController().signal,
    );
  return { add, asked, clock, harness };
}

test.each(formats.filter((format) => format !== "heartbeat"))(
  "a %s receiver gets the masked log lines only if it has asked for them",
  async (format) => {
    const { add, asked } = start();
    const send = async (logLines: boolean): Promise<string> => {
      const notices = await add([notice], logLines);
      return toRequest({ messageId: "m", notices, receiver: { ...newReceiver, format } }, "s", 2)
        .body;
    };
    expect([await send(false), asked]).toEqual([expect.not.stringContaining("FATAL"), []]);
    const body = await send(true);
    expect(body).toContain("FATAL: ?[2Jbad token ***");
    if (format !== "alertmanager") expect(body).toMatch(/is down.*Why: .*Log: .*What to do: /s);
  },
);

test("lost nodes delay a message by three seconds in all, and five tasks are asked at most", async () => {
  const { add, asked, clock } = start();
  const ids = ["removed", "unmaskable", "lost", "lost", "crashed", "crashed"];
  const adding = add([{ ...notice, closedAt: 2 }, ...ids.map((taskId) => ({ ...notice, taskId }))]);
  await new Promise(setImmediate);
  clock.advance(3000);
  expect((await adding).map(({ logLines }) => logLines?.length ?? 0)).toEqual([
    0, 0, 0, 0, 0, 1, 0,
  ]);
  expect(asked).toEqual(ids.slice(1, 5));
});

test.each([
  ["this release", ""],
  ["an earlier release", ": then"],
])("a backup's notice of %s has the output only on request", async (_, quoted) => {
  const { add, harness } = start();
  const why = "the backup command exited with status 1";
  harness.change((tx) => {
    putRecord(tx, repositoryRecords, "current", newRepository);
    const status = { ...newBackupStatus, schedule: "@daily", error: `${why}: now` };
    putRecord(tx, statusRecords, "web", status);
  });
  const reasons = [{ why: why + quoted, remedy: "" }];
  const failed = { ...notice, kind: "backup", taskId: undefined, reasons };
  const expected = { reasons: [{ why }], logLines: undefined };
  expect(await add([failed, { ...failed, kind: "image" }], false)).toMatchObject([
    expected,
    expected,
  ]);
  expect(await add([failed])).toMatchObject([{ ...expected, logLines: ["now"] }]);
});
