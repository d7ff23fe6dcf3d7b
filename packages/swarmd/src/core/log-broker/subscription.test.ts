import { getCodec } from "@swarmkit/proto";
import { markLine } from "@swarmkit/spec/pods";
import { expect, test } from "vitest";
import { aTask } from "../../testing/builders.ts";
import { Share, Subscription } from "./subscription.ts";

test("each container of a pod resumes at its own position", () => {
  const selector = getCodec("LogSelector").create({});
  const options = { streams: [], follow: true, tail: 0 };
  const share = new Share(new Subscription(1, { selector, options }), "node", "first");
  const task = share.addTask(aTask());
  const isNew = (container: string, seconds: number): boolean => {
    const line = getCodec("LogMessage").create({ timestamp: { seconds } });
    return share.take(task, markLine(line, container)) !== undefined;
  };
  expect([isNew("app", 9), isNew("side", 2)]).toEqual([true, true]);
  share.beginAnew("second");
  expect(share.toMessages(false)[0]?.options?.since?.seconds).toBe(2);
  expect([isNew("app", 9), isNew("side", 2), isNew("side", 3)]).toEqual([false, false, true]);
});
