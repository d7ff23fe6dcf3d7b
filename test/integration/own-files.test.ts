// Keeps the files that a real container has outside its mounts, and exports them as a revert does.
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { readDisplacement } from "../../packages/spec/src/local-data/operations.ts";
import { Engine } from "../../packages/swarmd/src/shell/worker/docker/engine.ts";
import {
  findOwnFiles,
  keepOwnFiles,
} from "../../packages/swarmd/src/shell/worker/docker/own-files.ts";
import { hostDisk } from "../../packages/swarmd/src/shell/worker/local-data/host-disk.ts";
import { locateSubpath } from "../../packages/swarmd/src/shell/worker/local-data/host-paths.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";

const title = "a container's own files are measured and kept, with their owners";
const { signal } = new AbortController();
const script = [
  "mkdir -p /app/db /tmp /etc",
  "echo rows >'/app/db/-*a'",
  "ln -s /etc /app/link",
  "chown -R 7 /app/db",
  "echo mounted >/app/uploads/a",
  "echo noise >/tmp/a",
  "echo a=1 >/etc/a.conf",
].join(" && ");

test.runIf(hasEngineFor(title))(title, async () => {
  await ensureTestImage(testEngine);
  const engine = new Engine(testEngine);
  const id = await engine.createContainer({
    Image: "swarmkit-test:latest",
    Cmd: ["sh", "-c", script],
    Labels: { "com.docker.compose.service": "own-files" },
    Volumes: { "/app/uploads": {} },
    HostConfig: { NetworkMode: "none" },
  });
  onTestFinished(async () => {
    await engine.removeContainer(id);
    for (const name of await engine.listVolumes("shop_own-files")) await engine.removeVolume(name);
    engine.close();
  });
  await engine.startContainer(id, signal);
  await callEngine(testEngine, { method: "POST", path: `/containers/${id}/wait` });
  const [container] = await engine.listContainers(["com.docker.compose.service=own-files"]);
  expect(await findOwnFiles(engine, container)).toMatchObject([
    { path: "/app", bytesMin: 5, isData: true },
    { path: "/etc", bytesMin: 4, isData: false },
  ]);

  const kept = await keepOwnFiles(engine, "shop", container, signal);
  expect(await keepOwnFiles(engine, "shop", container, signal)).toEqual(kept);
  expect(kept.map(({ copyOf }) => copyOf)).toEqual(["shop_own-files:/app", "shop_own-files:/etc"]);
  const { Labels, Mountpoint } = await engine.findVolume(kept[0].name, signal);
  expect(readDisplacement(Labels)).toMatchObject({ copyOf: kept[0].copyOf, reason: "adoption" });
  expect([readdirSync(Mountpoint), readdirSync(join(Mountpoint, "app")).sort()]).toEqual([
    ["app"],
    ["db", "link"],
  ]);
  expect(readFileSync(join(Mountpoint, "app/db/-*a"), "utf8")).toBe("rows\n");
  expect(statSync(join(Mountpoint, "app/db")).uid).toBe(7);

  const place = await locateSubpath(hostDisk, Mountpoint, "/app/db");
  expect(String(await buffer(hostDisk.pack(place, { query: {}, signal })))).toContain("./-*a");
  await expect(locateSubpath(hostDisk, Mountpoint, "/app/link")).rejects.toThrow("no directory");
});
