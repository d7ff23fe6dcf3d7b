// What the node learns from a real engine and the kernel about where a server keeps its data.

import { existsSync, mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { describe, expect, onTestFinished, test } from "vitest";
import { readDisplacement } from "../../packages/spec/src/local-data/operations.ts";
import { wireTexts } from "../../packages/spec/src/text/wire-texts.ts";
import { systemClock } from "../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../packages/swarmd/src/shell/base/log.ts";
import { DockerExecutor } from "../../packages/swarmd/src/shell/worker/docker/docker-executor.ts";
import { keepFiles } from "../../packages/swarmd/src/shell/worker/local-data/keep-files.ts";
import { aNode } from "../../packages/swarmd/src/testing/builders.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { hasEngineFor, testEngine as socketPath } from "../lib/base/test-engine.ts";
import { anEngineTask } from "../lib/specs/engine-task.ts";

const nodeId = "node-databases";
const { signal } = new AbortController();
const canRun = hasEngineFor("databases outside mounts") && process.getuid?.() === 0;

/** Prepares a stand-in for PostgreSQL that a shell starts in the directory. */
async function prepare(directory: string) {
  await ensureTestImage(socketPath);
  const home = mkdtempSync(`${tmpdir()}/databases-`);
  const executor = new DockerExecutor({ socketPath, clock: systemClock, log: silentLogger });
  onTestFinished(() => rmSync(home, { recursive: true }));
  onTestFinished(() => executor.close());
  await executor.configure(aNode({ id: nodeId }));
  await executor.openProjects(`${home}/projects`, keepFiles);
  const { volumeEngine: engine, volumeKeeper: keeper } = executor;
  const listCopies = async () =>
    (await engine.inspectVolumes(signal)).filter(({ Name }) => Name.includes("-database."));
  onTestFinished(async () => {
    for (const { Name } of await listCopies())
      await keeper.without(Name, () => engine.removeVolume(Name));
  });
  const source = `${home}/new`;
  const mounts = [
    { type: "BIND", source, target: "/data", bindOptions: { createmountpoint: true } },
    { type: "TMPFS", target: "/memory" },
  ] as const;
  // BusyBox takes its applet from the end of its name.
  const server = `cd ${directory}; : >PG_VERSION; exec -a 'postgres /sleep' sleep 1000`;
  const script = `mkdir -p /own/base; : >/own/base/1; chown 7 /own; ln -s /data /link; trap exit TERM; (${server}) & wait`;
  const healthcheck = {
    test: ["CMD-SHELL", "ps | grep -q '[0-9] .*[p]ostgres /sleep 1000$'"],
    interval: { nanos: 1e8 },
    retries: 100,
  };
  const command = ["sh", "-c", script];
  const task = anEngineTask({
    id: `database${directory.replace("/", "-")}`,
    nodeId,
    annotations: { labels: { "swarmkit.ts.keeps-volumes": "" } },
    spec: { container: { image: "swarmkit-test:latest", command, healthcheck, mounts } },
    status: { state: "RUNNING" },
  });
  const controller = executor.controller(task);
  onTestFinished(() => controller.remove(signal));
  await controller.prepare(signal);
  const stopping = { ...task, desiredState: "SHUTDOWN" } as const;
  return { controller, executor, listCopies, source, stopping, task };
}

describe.runIf(canRun)("a protected server", () => {
  test("in no mount is reported and held, but can be removed", async () => {
    const { controller, stopping, task } = await prepare("/own");
    await controller.start(signal);
    const notice = wireTexts.databaseUnmounted.format("/own");
    expect(await controller.watchDatabases(task, signal)).toBe(notice);
    const refusal = wireTexts.databaseHeld.format("/own");
    await expect(controller.save(stopping, signal)).rejects.toThrow(refusal);
    await controller.save(stopping, signal, true);
  });

  test.each(["crash", "shutdown", "remove", "orphan"] as const)(
    "in no mount leaves an old copy: %s",
    async (end) => {
      const { controller, executor, listCopies, task } = await prepare("/own");
      await controller.start(signal);
      await controller.watchDatabases(task, signal);
      if (end === "crash") {
        const { containerId } = await controller.containerStatus();
        await callEngine(socketPath, { method: "POST", path: `/containers/${containerId}/kill` });
        // Like the controller of a restarted swarmd, this one has not seen the server.
        const later = executor.controller(task);
        onTestFinished(() => later.close());
        expect(await later.wait(signal)).toMatchObject({ exitCode: 137 });
      } else if (end === "orphan") await executor.removeOrphan(task.id);
      else await controller[end](signal);
      // Like a prune, this spares only a volume that is in use.
      for (const { Name } of await listCopies()) await executor.volumeEngine.removeVolume(Name);
      const [{ Labels, Mountpoint }, ...others] = await listCopies();
      expect(others).toEqual([]);
      const copyOf = `${task.serviceAnnotations.name}:/own`;
      expect(readDisplacement(Labels)).toMatchObject({
        copyOf,
        reason: "database",
        slot: task.slot,
      });
      const files = readdirSync(Mountpoint, { recursive: true }).sort();
      expect(files).toEqual(["own", "own/PG_VERSION", "own/base", "own/base/1"]);
      expect(statSync(`${Mountpoint}/own`).uid).toBe(7);
    },
  );

  test.each(["/data", "/link", "/memory"])("in %s may stop", async (directory) => {
    const { controller, source, stopping } = await prepare(directory);
    expect(existsSync(source)).toBe(true);
    await controller.start(signal);
    await controller.save(stopping, signal);
  });
});
