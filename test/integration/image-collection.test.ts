// Tests disk pressure and image collection with a real engine whose images are on a small disk, and a private registry.
import { randomBytes } from "node:crypto";
import { rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { runOrThrow, waitUntil } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { GoEngine, hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { importImage, listTestImageFiles } from "../../scripts/lib/images/test-image.ts";
import { LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { hasLoopDisksFor, mountLoopDisk, unmountLoopDisk } from "../lib/base/loop-disk.ts";
import { type DockerRegistry, startDockerRegistry } from "../lib/servers/docker-registry.ts";

const file = "image-collection.test.ts";
/** Keeps swarmd away from this machine's network namespaces and plugins. */
const isolate =
  'mount -t tmpfs tmpfs /run; mkdir /run/docker; mount --bind "$0" /run/docker; exec "$@"';

const isPossible =
  hasGoEngine(file) && hasLoopDisksFor(file) && hasProgramsFor(file, ["docker-registry"]);

const cleanups: (() => unknown)[] = [];
const ids = new Map<string, string>();
let disk: string;
let engine: GoEngine;
let registry: DockerRegistry;
let swarm: LocalSwarm;

describe.runIf(isPossible).each(["containerd", "classic"])("with the %s image store", (store) => {
  beforeAll(() => async () => {
    ids.clear();
    for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
  });
  beforeAll(() => startNode(store === "containerd"));

  test("a node is under pressure while the disk of its images is full", testPressure);
  test(
    "a node removes the oldest images that it has pulled, can pull again and does not need",
    testCollection,
  );
});

async function startNode(usesContainerd: boolean): Promise<void> {
  const dir = makeTestDir();
  cleanups.push(() => dir.remove());
  const features = { "containerd-snapshotter": usesContainerd };
  engine = new GoEngine({ files: { "daemon.json": JSON.stringify({ features }) } });
  cleanups.push(() => engine.destroy());
  const [data, containerd] = [join(engine.path, "data"), join(engine.path, "containerd")];
  for (const path of [data, containerd]) {
    await mountLoopDisk(path);
    cleanups.push(() => unmountLoopDisk(path));
  }
  await engine.start();
  // With containerd's image store, the engine's own disk stays nearly empty.
  const driver = await engine.docker("info", "--format", "{{.DriverStatus}}");
  disk = driver.includes("io.containerd.snapshotter") ? containerd : data;
  const { launcher, socketPath } = engine;
  registry = await startDockerRegistry({ host: { address: "127.0.0.1", launcher } });
  cleanups.push(() => registry.stop());
  Object.assign(process.env, {
    DOCKER_CONFIG: registry.loginDir,
    DOCKER_HOST: `unix://${socketPath}`,
  });
  swarm = new LocalSwarm({
    directory: dir.path,
    flags: ["--engine-addr", `unix://${socketPath}`],
    place: async () => ({
      address: "127.0.0.1:4242",
      launcher: [...launcher, "unshare", "--mount", "sh", "-ec", isolate, join(engine.path, "run")],
    }),
  });
  cleanups.push(() => swarm.stopAll());
  await swarm.startManager("one");
}

async function testPressure(): Promise<void> {
  await fillDisk(0.02 * statfsSync(disk).blocks);
  await swarm.untilOutput(["node", "ls"], /one.*disk/i);
  rmSync(join(disk, "filler"));
  await swarm.untilOutput(["node", "ls"], /^(?!.*disk)/is);
}

async function testCollection(): Promise<void> {
  const lost = await startDockerRegistry({
    host: { address: "127.0.0.1", launcher: engine.launcher },
    isPublic: true,
  });
  try {
    await runOnce("lost", await publish("lost", lost));
  } finally {
    await lost.stop();
  }
  await runOnce(
    "loaded",
    await registry.push(engine.socketPath, await build("loaded"), "app:loaded"),
  );
  await engine.docker("tag", await runOnce("tagged", await publish("tagged")), "mine:1");
  await engine.docker("create", await runOnce("container", await publish("container")), "true");
  const previous = await publish("rollback");
  await runOnce("rollback", previous);
  await swarm.mustCtl(
    "service",
    "create",
    "--name",
    "idle",
    "--replicas",
    "0",
    "--with-registry-auth",
    previous,
  );
  await swarm.mustCtl("image", "push", await build("pushed"));
  await engine.docker("rmi", "pushed:1");
  await runOnce("pushed", "pushed:1");
  await runOnce("unpinned", (await publish("unpinned")).replace(/@.*/, ""), "--no-resolve-image");
  const before = statfsSync(disk).bavail;
  await runOnce("old", await publish("old"));
  const imageBlocks = before - statfsSync(disk).bavail;
  await swarm.mustCtl(
    "service",
    "update",
    "idle",
    "--with-registry-auth",
    "--image",
    await publish("next"),
  );
  const [node] = swarm.nodes;
  await node.stop();
  node.start();
  await swarm.waitUntilServing(node);
  await runOnce("recent", await publish("recent"));

  await fillDisk(0.2 * statfsSync(disk).blocks - 2.5 * imageBlocks);
  const check = async () => (await listRemoved()).includes("old") || undefined;
  await waitUntil(check, { what: "the collection", timeoutMs: 100_000 });
  await node.stop();
  expect(await listRemoved()).toEqual(["pushed", "unpinned", "old"]);
}

async function fillDisk(freeBlocks: number): Promise<void> {
  const { bavail, bsize } = statfsSync(disk);
  const bytes = Math.round(bavail - freeBlocks) * bsize;
  await runOrThrow("fallocate", ["-l", String(bytes), join(disk, "filler")]);
}

async function build(name: string): Promise<string> {
  const payload = {
    type: "file",
    path: "payload",
    data: randomBytes(4 * 2 ** 20),
    mode: 0o644,
  } as const;
  await importImage(engine.socketPath, {
    name: `${name}:1`,
    entries: [...(await listTestImageFiles(name)), payload],
  });
  return `${name}:1`;
}

/** Leaves the image only in the registry. */
async function publish(name: string, to = registry): Promise<string> {
  const reference = await to.push(engine.socketPath, await build(name), `app:${name}`);
  await engine.docker("rmi", `${name}:1`);
  return reference;
}

/** Returns the image's ID. */
async function runOnce(name: string, image: string, ...flags: string[]): Promise<string> {
  const job = ["--name", name, "--mode", "replicated-job", "--with-registry-auth", ...flags];
  await swarm.mustCtl("service", "create", ...job, image, "true");
  const find = async () =>
    (await engine.docker("ps", "-aq", "--filter", `name=^${name}\\.`)).trim();
  const id = (await engine.docker("inspect", "--format", "{{.Image}}", await find())).trim();
  ids.set(name, id);
  await swarm.mustCtl("service", "rm", name);
  await waitUntil(async () => (await find()) === "" || undefined, {
    what: "the container's removal",
    timeoutMs: 30_000,
  });
  return id;
}

async function listRemoved(): Promise<readonly string[]> {
  const present = await engine.docker("images", "-aq", "--no-trunc");
  return [...ids].flatMap(([name, id]) => (present.includes(id) ? [] : [name]));
}
