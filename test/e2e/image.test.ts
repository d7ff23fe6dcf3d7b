// Tests the container image as the README deploys it, with the engine socket and the task files directory mounted and
// the port published.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { buildImage } from "../../scripts/build-image.ts";
import { runOrThrow, waitUntil } from "../../scripts/lib/base/run.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { makeContainerImage } from "../../scripts/release/container-image.ts";
import { readManifest } from "../../scripts/release/manifest.ts";
import { ownArchitecture } from "../../scripts/release/pinned-node.ts";
import { expectNativeModule } from "../lib/base/native-module.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";

const tag = "swarmkit:test";
const mounts = [`${testEngine}:/var/run/docker.sock`, "/dev/shm:/dev/shm"];
const volumes = mounts.flatMap((mount) => ["--volume", mount]);
const polling = { timeout: 60_000, interval: 500 };

let container = "";

describe.runIf(hasEngineFor("the container image"))("the container image", () => {
  beforeAll(async () => {
    await buildImage({ socketPath: testEngine, tag });
    const command = ["swarmd", "--listen-remote-api", "0.0.0.0:4242"];
    const options = ["--detach", ...volumes, "--publish", "127.0.0.1::4242"];
    container = (await docker("run", ...options, tag, ...command)).trim();
    await waitUntil(() => answers(), { what: "swarmd in the container", timeoutMs: 30_000 });
  });

  afterAll(async () => {
    if (container !== "") await docker("rm", "--force", "--volumes", container);
    await docker("rmi", tag);
  });

  test("runs a swarm whose tasks are sibling containers, and survives a restart", async () => {
    const nodes = await ctl("node", "ls", "--format", "json");
    expect(JSON.parse(nodes)).toMatchObject({ role: "MANAGER", status: { state: "READY" } });
    await expectLoadedModule(container);

    await ctl("config", "create", "site", "--file", "/etc/hostname");
    const service = ["--name", "in-image", "--image", "swarmkit-test:latest", "--replicas", "2"];
    const id = (await ctl("service", "create", "--detach", ...service, "--config", "site")).trim();
    await waitUntil(async () => ((await running()).length === 2 ? true : undefined), {
      what: "two containers to run",
      timeoutMs: 30_000,
    });

    await docker("restart", container);
    await waitUntil(() => answers(), { what: "swarmd to be back", timeoutMs: 30_000 });
    expect((await ctl("service", "ls", "--quiet")).trim()).toBe(id);

    await ctl("service", "remove", "in-image");
    await waitUntil(async () => ((await running()).length === 0 ? true : undefined), {
      what: "no container to be left",
      timeoutMs: 30_000,
    });
  });

  test("runs a service on a manager and on a worker in another container", async () => {
    const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    const address = (await docker("inspect", "--format", format, container)).trim();
    const [token] = /SWMTKN-\S+/.exec(await ctl("cluster", "inspect", "default"));
    const command = ["swarmd", "--join-addr", `${address}:4242`, "--join-token", token];
    const worker = (await docker("run", "--detach", ...volumes, tag, ...command)).trim();
    onTestFinished(() => docker("rm", "--force", "--volumes", worker));
    const describeNodes = async () =>
      (await listNodes()).map(({ role, status }) => `${role} ${status.state}`).sort();
    await expect.poll(describeNodes, polling).toEqual(["MANAGER READY", "WORKER READY"]);

    await ctl(
      "service",
      "create",
      "--name",
      "in-image",
      "--mode",
      "global",
      "swarmkit-test:latest",
    );
    const tasks = (await running()).map((it) => [it.Labels["com.docker.swarm.node.id"], it.State]);
    expect(tasks.sort()).toEqual((await listNodes()).map(({ id }) => [id, "running"]).sort());
    await ctl("service", "remove", "in-image");
    await expect.poll(running, polling).toEqual([]);
  });

  test("of a release is reproducible, and loads without a build", async () => {
    const { version } = readManifest();
    const content = { version, architecture: ownArchitecture(), timeSeconds: 1 };
    const file = await makeContainerImage(content);
    expect(Buffer.compare(await makeContainerImage(content), file)).toBe(0);
    const dir = makeTestDir();
    const path = join(dir.path, "image.tar.gz");
    writeFileSync(path, file);
    const name = `swarmkit:${version}`;
    try {
      await docker("load", "--input", path);
      expect(await docker("run", "--rm", name, "swarmctl", "--version")).toContain(version);
      const config = JSON.parse(await docker("image", "inspect", name))[0].Config;
      const built = JSON.parse(await docker("image", "inspect", tag))[0].Config;
      const { Cmd, Env, ExposedPorts, Volumes } = built;
      expect(config).toMatchObject({ Cmd, Env, ExposedPorts, Volumes });
      await expectNodeOf(name);
      await docker("rmi", name);
    } finally {
      dir.remove();
    }
  });
});

async function expectNodeOf(name: string): Promise<void> {
  const node = (await docker("run", "--detach", name, "swarmd", "--executor", "process")).trim();
  try {
    await expect
      .poll(() => docker("exec", node, "swarmctl", "node", "ls"), polling)
      .toContain("READY");
    await expectLoadedModule(node);
  } finally {
    await docker("rm", "--force", "--volumes", node);
  }
}

async function expectLoadedModule(id: string): Promise<void> {
  const { stderr } = await runOrThrow("docker", ["--host", `unix://${testEngine}`, "logs", id]);
  expectNativeModule("/usr/local/bin", await docker("exec", id, "cat", "/proc/1/maps"), stderr);
}

async function answers(): Promise<true | undefined> {
  try {
    await ctl("cluster", "ls");
    return true;
  } catch {
    // Not yet; when it never comes, the wait says so.
    return undefined;
  }
}

async function listNodes() {
  return (await ctl("node", "ls", "--format", "json")).match(/.+/g).map((line) => JSON.parse(line));
}

async function running(): Promise<readonly unknown[]> {
  const filters = JSON.stringify({ label: ["com.docker.swarm.service.name=in-image"] });
  const path = `/containers/json?all=1&filters=${encodeURIComponent(filters)}`;
  return JSON.parse(await callEngine(testEngine, { method: "GET", path }));
}

function ctl(...commandArguments: readonly string[]): Promise<string> {
  return docker("exec", container, "swarmctl", ...commandArguments);
}

async function docker(...commandArguments: readonly string[]): Promise<string> {
  const host = ["--host", `unix://${testEngine}`];
  return (await runOrThrow("docker", [...host, ...commandArguments])).stdout;
}
