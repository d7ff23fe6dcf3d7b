import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { NodeCondition } from "../../core/node/service-report.ts";
import type { Clock } from "../base/clock.ts";
import { silentLogger } from "../base/log.ts";
import { ServiceManager } from "./service-manager.ts";

let dir: string;
let warnings: string[];

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "notify-"));
  warnings = [];
});

afterEach(() => rmSync(dir, { recursive: true, force: true }));

/** Time that goes on when the next look is due, and not before the last one is over. */
class LookClock implements Clock {
  #now = 0;
  #next = Promise.withResolvers<() => void>();

  now(): number {
    return this.#now;
  }

  setTimer(atMs: number, fire: () => void): () => void {
    this.#next.resolve(() => {
      this.#now = atMs;
      this.#next = Promise.withResolvers();
      fire();
    });
    return () => undefined;
  }

  async looked(): Promise<void> {
    await this.#next.promise;
  }

  async lookAgain(): Promise<void> {
    (await this.#next.promise)();
    await this.looked();
  }
}

/** Stands for systemd's program; it writes down what it is told. */
function installProgram(status = 0): void {
  const script = `#!/bin/sh\necho "$NOTIFY_SOCKET $*" >>"${dir}/told"\nexit ${status}\n`;
  writeFileSync(join(dir, "systemd-notify"), script, { mode: 0o755 });
}

function told(): readonly string[] {
  const lines = readFileSync(join(dir, "told"), "utf8").trim().split("\n");
  return lines.map((line) => line.replace(`/notify --pid=${process.pid} `, ""));
}

function manage(clock: Clock, variables: Record<string, string>): ServiceManager {
  const log = { ...silentLogger, warn: (message: string) => warnings.push(message) };
  const environment: Record<string, string | undefined> = { PATH: dir, ...variables };
  const manager = new ServiceManager({ clock, log, environment });
  expect(environment).toEqual({ PATH: dir });
  return manager;
}

const worker: NodeCondition = { isReady: true, text: "a worker", raftProgress: undefined };

test("systemd gets status changes, watchdog pings, and the final status", async () => {
  installProgram();
  const clock = new LookClock();
  const variables = { NOTIFY_SOCKET: "/notify", WATCHDOG_USEC: "8000000" };
  const manager = manage(clock, { ...variables, WATCHDOG_PID: String(process.pid) });
  manager.follow(() => worker);
  await clock.looked();
  expect(told()).toEqual(["READY=1 STATUS=a worker"]);
  await clock.lookAgain();
  expect(told()).toHaveLength(1);
  await clock.lookAgain();
  expect(told().slice(1)).toEqual(["WATCHDOG=1"]);
  manager.end("gone\nMAINPID=1");
  expect(told().slice(2)).toEqual(["STATUS=gone MAINPID=1"]);
  expect(warnings).toEqual([]);
});

test("a notification that may have been lost is resent, and logged once", async () => {
  installProgram(1);
  const clock = new LookClock();
  manage(clock, { NOTIFY_SOCKET: "/notify" }).follow(() => worker);
  await clock.looked();
  await clock.lookAgain();
  expect(told()).toEqual(["READY=1 STATUS=a worker", "READY=1 STATUS=a worker"]);
  expect(warnings).toEqual(["failed to notify systemd"]);
});

test("a missing systemd-notify is logged once, and the node continues", async () => {
  const warned = Promise.withResolvers<string>();
  const log = { ...silentLogger, warn: warned.resolve };
  const environment = { PATH: dir, NOTIFY_SOCKET: "/notify" };
  const manager = new ServiceManager({ clock: new LookClock(), log, environment });
  manager.follow(() => worker);
  expect(await warned.promise).toContain("because systemd-notify is not installed: install it, or");
  manager.end("gone");
});

test("no notification is sent unless systemd requested it", () => {
  const manager = manage(new LookClock(), {});
  manager.follow(() => {
    throw new Error("nobody wants to know");
  });
  manager.end("gone");
});
