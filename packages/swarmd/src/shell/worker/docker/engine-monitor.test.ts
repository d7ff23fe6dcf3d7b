import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { systemClock } from "../../base/clock.ts";
import { Engine } from "./engine.ts";
import { EngineMonitor } from "./engine-monitor.ts";

test("an engine that shuts down behind systemd's socket counts as stopped, not as hung", async () => {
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
  const monitor = new EngineMonitor(new Engine(socketPath), systemClock, stopping.signal);
  const changed = new Promise<void>((resolve) => void monitor.run(resolve));
  // The first probe, and the request that opens the idle connection.
  await once(server, "answered");
  await once(server, "answered");

  // New connections still succeed, but nothing answers them.
  server.removeAllListeners("request").closeIdleConnections();
  await changed;
  expect(monitor.fault).toBe("engine-stopped");
}, 30_000);
