import { fork } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { expect, test } from "vitest";
import { inTurn, takeTurn } from "./host-turn.ts";

const name = `test-${process.pid}`;
const never = new Promise<never>(() => undefined);

test("concurrent callers hold the lock one at a time", async () => {
  let working = 0;
  const numbers = Array.from({ length: 20 }, (_, index) => index);
  const work = async (number: number): Promise<number> => {
    working += 1;
    expect(working).toBe(1);
    await new Promise(setImmediate);
    working -= 1;
    return number;
  };
  const done = numbers.map((number) => inTurn(name, undefined, () => work(number)));
  expect(await Promise.all(done)).toEqual(numbers);
});

test("a caller that fails or aborts does not block the others", async () => {
  const failing = inTurn(name, undefined, () => Promise.reject(new Error("no")));
  await expect(failing).rejects.toThrow("no");
  const [started, freed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const first = inTurn(name, undefined, async () => {
    started.resolve();
    await freed.promise;
  });
  await started.promise;
  const abort = new AbortController();
  const second = inTurn(name, abort.signal, () => never);
  abort.abort(new Error("enough"));
  await expect(second).rejects.toThrow("enough");
  freed.resolve();
  await first;
  expect(await inTurn(name, undefined, async () => "done")).toBe("done");
});

test.runIf(process.platform === "linux")(
  "a lock held by another process is awaited, and released when that process exits",
  async () => {
    const script = `require("node:net").createServer().listen("\\0swarmd-${name}", () => process.send("mine"));`;
    const other = fork("-e", [script], { execArgv: [] });
    await once(other, "message");
    const exited = once(other, "exit");
    const order: string[] = [];
    const waiting = inTurn(name, undefined, async () => order.push("this one"));
    await inTurn(`${name}-2`, undefined, async () => order.push("another name"));
    order.push("killed");
    other.kill("SIGKILL");
    await Promise.all([waiting, exited]);
    expect(order).toEqual(["another name", "killed", "this one"]);
  },
);

test.runIf(process.platform === "linux")(
  "a lock name whose holder does not respond does not block work",
  async () => {
    // Closed to newcomers, and not to be had either.
    const server = createServer({ pauseOnConnect: true }, (socket) => socket.destroy());
    server.listen(`\0swarmd-${name}-taken`);
    await once(server, "listening");
    expect(await inTurn(`${name}-taken`, undefined, async () => "done")).toBe("done");
    server.close();
  },
);

test("a held lock passes to the next waiter as soon as it is released", async () => {
  const { signal } = new AbortController();
  const first = await takeTurn(`${name}-kept`, signal);
  let isTaken = false;
  const next = takeTurn(`${name}-kept`, signal).then((turn) => {
    isTaken = true;
    return turn;
  });
  await new Promise(setImmediate);
  expect(isTaken).toBe(false);
  first?.end();
  const second = await next;
  expect(second).toBeDefined();
  second?.end();
});
