// Pushes and builds images for three managers and a worker with real engines and no registry. The tests run in order.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { chmodSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { beforeAll, describe, expect, test } from "vitest";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { Workstation } from "../../scripts/lib/hosts/workstation.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";

const what = "pushed images";
const isPossible = hasGoEngine("pushed-images.test.ts") && hasNetworkLabFor(what);
const managers = ["one", "two", "three"];
const withStore = (isContainerd: boolean) => ({
  "daemon.json": JSON.stringify({ features: { "containerd-snapshotter": isContainerd } }),
});
const payload = randomBytes(3_000_000);

let hosts: ContainerHosts;
let user: Workstation;
const nodeOf = (name: string) => hosts.local.nodes.find((node) => node.name === name) as LocalNode;
const ctl = (line: string, manager = "two") => user.ctl(nodeOf(manager), line);
async function mustCtl(line: string, manager?: string) {
  const result = await ctl(line, manager);
  expect(result, line).toMatchObject({ status: 0 });
  return result;
}
const blobsOf = (name: string) => join(nodeOf(name).stateDirectory, "blobs");
const listBlobs = (name: string) =>
  existsSync(blobsOf(name)) ? readdirSync(blobsOf(name)).sort() : [];
const sizeOf = (name: string, blob: string) =>
  statSync(join(blobsOf(name), blob), { throwIfNoEntry: false })?.size ?? 0;
const create = (name: string, node: string, image: string) =>
  `service create --name ${name} --constraint node.hostname==${node} --restart-delay 0.1s --stop-grace-period 0.1s --update-monitor 0.1s ${image}`;

beforeAll(async () => {
  if (!isPossible) return;
  user = await Workstation.start();
  // Engines before 24 have only the classic store.
  const version = await user.engine.docker("version", "--format", "{{.Server.Version}}");
  const files = {
    ...Object.fromEntries([...managers, "late"].map((name) => [name, withStore(false)])),
    worker: withStore(Number.parseInt(version, 10) >= 24),
  };
  // In the last test, a worker may have to notice that its manager is silent.
  const options = { managers: 3, files, heartbeatSeconds: 5 };
  hosts = await ContainerHosts.start("pi", [...managers, "worker"], options);
  for (const node of hosts.local.nodes) await node.waitUntilReady();
  return async () => {
    await hosts.destroy();
    await user.engine.destroy();
  };
});

describe.runIf(isPossible)("an image", () => {
  test("that is pushed to a follower runs on a worker, under its plain name", async () => {
    await user.build("shop/web:1", { payload, version: "first" });
    const { stdout, stderr } = await mustCtl("image push shop/web:1");
    expect(stdout).toMatch(/^swarm\.localhost\/shop\/web:1@sha256:\w{64}\n$/);
    expect(stderr).toContain("sent 3 of 3 layers");
    await mustCtl(create("web", "worker", "shop/web:1"));
    expect(await hosts.exec("web", "cat", "/www/version")).toBe("first");
    expect((await mustCtl("image ls")).stdout).toMatch(/shop\/web:1 .* linux\/\w+ .* web\n/);
    expect((await mustCtl("service ls")).stdout).toMatch(/ shop\/web:1 /);
    expect(await hosts.engine("worker").docker("images", "--digests")).not.toContain("127.0.0.1");
  });

  test("sends only the layer that has changed", async () => {
    await user.build("shop/web:1", { payload, version: "second" });
    expect((await mustCtl("image push shop/web:1")).stderr).toContain("sent 1 of 3 layers");
    await mustCtl("service update web --image shop/web:1");
    expect(await hosts.exec("web", "cat", "/www/version")).toBe("second");
    expect((await mustCtl("image push shop/web:1")).stderr).toContain("already has this image");
  });

  test("is pulled by a worker before the worker has its task", async () => {
    await user.build("ahead:1", { version: "ahead" });
    await mustCtl("image push ahead:1");
    const job = "--mode replicated-job --no-resolve-image --stop-grace-period 0.1s";
    await mustCtl(`service create --detach --name first ${job} swarmkit-test:latest`);
    const waiting = "create --detach --depends-on first=completed";
    await mustCtl(create("ahead", "worker", "ahead:1").replace("create", waiting));
    const listImages = () => hosts.engine("worker").docker("images");
    await hosts.until("the pull", listImages, /swarm\.localhost\/ahead/);
    expect((await mustCtl("service ps ahead")).stdout).toContain("waits for first");
    await mustCtl("service rm ahead first");
    await mustCtl("image rm ahead:1");
  });
});

describe.runIf(isPossible)("under faults, an image", () => {
  test("is repaired if a manager's copy is corrupt", async () => {
    await expect.poll(() => listBlobs("three"), { timeout: 30_000 }).toEqual(listBlobs("two"));
    // The largest blob is the payload's layer, which may be compressed.
    const [blob = ""] = listBlobs("three").sort((a, b) => sizeOf("three", b) - sizeOf("three", a));
    const path = join(blobsOf("three"), blob);
    const intact = readFileSync(path);
    writeFileSync(path, Buffer.from(intact).fill(0, 1_000_000, 1_000_100));
    await mustCtl(
      `${create("repaired", "three", "shop/web:1").replace("create", "create --detach")}`,
    );
    await hosts.until(
      "the task",
      () => hosts.exec("repaired", "cat", "/www/version"),
      /^second$/,
      120_000,
    );
    await expect
      .poll(() => existsSync(path) && readFileSync(path).equals(intact), { timeout: 30_000 })
      .toBe(true);
    await mustCtl("service rm repaired");
  });

  test("resumes when its manager is killed during the push", async () => {
    await user.build("large:1", { large: randomBytes(50_000_000) });
    const client = user.spawnCtl(nodeOf("two"), "image push large:1");
    const [closed, output] = [once(client, "close"), text(client.stderr)];
    const findPartial = () => listBlobs("two").find((name) => name.endsWith(".partial")) ?? "none";
    const isUploading = async () => {
      if (client.exitCode !== null) throw new Error(`the push ended early: ${await output}`);
      return sizeOf("two", findPartial()) > 1_000_000 || undefined;
    };
    // The engine exports the whole image first, which is slow on a busy machine.
    await waitUntil(isUploading, {
      what: "the upload to start",
      timeoutMs: 300_000,
      watchDirectory: blobsOf("two"),
    });
    await nodeOf("two").stop("SIGKILL");
    nodeOf("two").start();
    expect([(await closed)[0], await output]).toEqual([0, expect.stringContaining("resuming")]);
    await mustCtl("image rm large:1");
    await expect
      .poll(
        () =>
          managers.flatMap((name) => listBlobs(name).filter((blob) => sizeOf(name, blob) > 1e7)),
        { timeout: 30_000 },
      )
      .toEqual([]);
  });

  test("is rejected if too few managers have disk space for it", async () => {
    await user.build("crowded:1", { crowded: "no room" });
    for (const name of ["one", "three"])
      await hosts.runOn(name, "mount", "-t", "tmpfs", "-o", "size=1m", "full", blobsOf(name));
    const { status, stderr } = await ctl("image push crowded:1");
    for (const name of ["one", "three"]) await hosts.runOn(name, "umount", blobsOf(name));
    expect([status, stderr]).toEqual([1, expect.stringContaining("MiB of free disk space")]);
    expect((await mustCtl("image ls")).stdout).not.toContain("crowded");
    await mustCtl("image push crowded:1");
  });

  test("is pruned only if no service needs it", async () => {
    expect((await ctl("image rm shop/web:1")).stderr).toContain(
      "in use by the following services: web",
    );
    expect((await mustCtl("image prune")).stdout).toMatch(/^crowded:1 {2}\w{12}\n$/);
    await mustCtl("service rollback web");
    expect(await hosts.exec("web", "cat", "/www/version")).toBe("first");
  });

  test("that the workstation lacks is not found", async () => {
    expect(await ctl("image push missing")).toMatchObject({ status: 3 });
  });
});

describe.runIf(isPossible)("a project directory", () => {
  const compose = `name: site
services:
  app:
    build: { context: app, args: { GREETING: hello } }
    pull_policy: never
    stop_grace_period: 1s
    volumes: ["./app.conf:/etc/app.conf:ro", "./www:/www:ro"]
    deploy: { update_config: { monitor: 0.1s } }
`;
  const dockerfile =
    "FROM swarmkit-test:latest\nARG GREETING\nENV GREETING=$GREETING\nCOPY version /\n";
  const findContainer = () => hosts.exec("site_app", "hostname");

  test("is built and deployed with its files", async () => {
    user.write({
      "compose.yaml": compose,
      "app/Dockerfile": dockerfile,
      "app/version": "1",
      "app.conf": "a=1",
      "www/.empty": "",
      "www/bin/run me.sh": "#!/bin/sh\necho ran",
    });
    chmodSync(join(user.project, "www/bin/run me.sh"), 0o700);
    expect((await ctl("stack diff")).stderr).toContain("Relative bind mounts refer to");
    await mustCtl("stack deploy --upload-binds");
    const script =
      "echo $GREETING; cat /version /etc/app.conf /www/.empty; '/www/bin/run me.sh'; ls -A /www; touch /www/new 2> /dev/null || echo read-only";
    expect(await hosts.exec("site_app", "sh", "-c", script)).toBe(
      "hello\n1a=1ran\n.empty\nbin\nread-only\n",
    );
  });

  test("changes nothing in a second deployment, or if its build fails", async () => {
    const container = await findContainer();
    await mustCtl("stack deploy --upload-binds");
    user.write({ "app/Dockerfile": `${dockerfile}COPY missing /\n`, "app.conf": "a=2" });
    expect(await ctl("stack deploy --upload-binds")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("cannot build services.app"),
    });
    expect(await findContainer()).toBe(container);
  });

  test("rolls out a changed file and a changed layer", async () => {
    user.write({ "app/Dockerfile": dockerfile, "app/version": "2" });
    expect((await mustCtl("stack deploy --upload-binds")).stderr).toContain("sent 1 of 2 layers");
    expect(await hosts.exec("site_app", "cat", "/version", "/etc/app.conf")).toBe("2a=2");
  });
});

describe.runIf(isPossible)("a node that joins later", () => {
  test("gets an image after the manager that received it is lost", async () => {
    await hosts.local.startWorker("late");
    await hosts.lose("two");
    await hosts.local.waitUntilServing(nodeOf("one"));
    await mustCtl(create("late", "late", "shop/web:1"), "one");
    expect(await hosts.engine("late").docker("ps", "--format", "{{.Image}}")).toMatch(
      /^swarm\.localhost\/shop\/web:sha256-/,
    );
  });
});
