import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { expect, test } from "vitest";
import { systemClock } from "./clock.ts";

test("a timer fires at its deadline, not before", async () => {
  const atMs = systemClock.now() + 5;
  const firedAt = await new Promise<number>((resolve) => {
    systemClock.setTimer(atMs, () => resolve(systemClock.now()));
  });
  expect(firedAt).toBeGreaterThanOrEqual(atMs);
});

test("a timer that is set for the past fires", async () => {
  await new Promise<void>((resolve) => systemClock.setTimer(0, resolve));
});

test("canceling a timer does not affect the others", async () => {
  const fired: number[] = [];
  const now = systemClock.now();
  const cancel = systemClock.setTimer(now + 1, () => fired.push(1));
  const others = [8, 4].map(
    (ms) => new Promise((resolve) => systemClock.setTimer(now + ms, () => resolve(fired.push(ms)))),
  );
  cancel();
  await Promise.all(others);
  // After a stall, overdue timers fire in any order.
  expect(fired.sort()).toEqual([4, 8]);
});

test("a deadline beyond the range of Node's timers does not fire immediately", async () => {
  let hasFired = false;
  const cancel = systemClock.setTimer(systemClock.now() + 2 ** 32, () => {
    hasFired = true;
  });
  await new Promise<void>((resolve) => systemClock.setTimer(systemClock.now() + 5, resolve));
  cancel();
  expect(hasFired).toBe(false);
});

test("I/O that arrived while the process was stalled is handled before timers", async () => {
  const heard: string[] = [];
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const ours = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const [theirs] = (await once(server, "connection")) as [Socket];
  ours.on("data", () => heard.push("answer"));
  const timeout = new Promise<void>((resolve) => {
    systemClock.setTimer(systemClock.now() + 5, () => {
      heard.push("timeout");
      resolve();
    });
  });
  theirs.write("answer");
  const heldUpUntil = systemClock.now() + 20;
  while (systemClock.now() < heldUpUntil);
  await timeout;
  expect(heard).toEqual(["answer", "timeout"]);
  ours.destroy();
  server.close();
});
