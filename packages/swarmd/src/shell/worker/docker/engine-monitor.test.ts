import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { originOf } from "../../base/beat.ts";
import { systemClock } from "../../base/clock.ts";
import { Engine } from "./engine.ts";
import { EngineMonitor } from "./engine-monitor.ts";

async function startEngine() {
  const directory = mkdtempSync(join(tmpdir(), "engine-"));
  const socketPath = join(directory, "docker.sock");
  const server = createServer({ keepAliveTimeout: 0 }, (_, response) =>
    response.end("OK", () => server.emit("answered")),
  );
  const stopping = new AbortController();
  onTestFinished(() => {
    stopping.abort();
    server.close().closeAllConnections();
    rmSync(directory, { recursive: true });
  });
  await once(server.listen(socketPath), "listening");
  return { server, signal: stopping.signal, socketPath };
}

test("an engine that shuts down behind systemd's socket counts as stopped, not as hung", async () => {
  const { server, signal, socketPath } = await startEngine();
  const monitor = new EngineMonitor(new Engine(socketPath), systemClock, signal);
  const changed = new Promise<void>((resolve) => void monitor.run(resolve));
  // The first probe, and the request that opens the idle connection.
  await once(server, "answered");
  await once(server, "answered");

  // New connections still succeed, but nothing answers them.
  server.removeAllListeners("request").closeIdleConnections();
  await changed;
  expect(monitor.fault).toBe("engine-stopped");
}, 30_000);

test.each([0, 700, 1499])(
  "an idle node checks processes within 2 s, and notices a hang within 15 s: offset %i ms",
  async (offsetMs) => {
    const { server, signal, socketPath } = await startEngine();
    const clock = new ManualClock();
    originOf(clock);
    clock.advance(offsetMs);
    const monitor = new EngineMonitor(new Engine(socketPath), clock, signal);
    const checks = [clock.now()];
    const answered = Promise.withResolvers<void>();
    monitor.onTick(() => {
      checks.push(clock.now());
      answered.resolve();
    });
    void monitor.run(() => undefined);
    await answered.promise;
    // The worst moment for a hang is just after an answer.
    server.removeAllListeners("request");
    const hungAt = clock.now();
    while (monitor.fault === undefined) {
      await setImmediate();
      clock.advance(await clock.untilTimer());
      await setImmediate();
    }
    expect(monitor.fault).toBe("engine-hung");
    expect(clock.now() - hungAt).toBeGreaterThanOrEqual(10_000);
    expect(clock.now() - hungAt).toBeLessThanOrEqual(15_000);
    const gaps = checks.slice(1).map((ms, index) => ms - (checks[index] ?? 0));
    // A probe takes the place of a check, and gets half a second.
    expect(Math.max(...gaps)).toBeLessThanOrEqual(2000);
  },
);
