// Deploys a stack to a stock Docker manager alternately with `docker stack` and `swarmctl stack`. Each tool must pick
// up the other's deployment without restarting tasks.
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { run, waitUntil } from "../../scripts/lib/base/run.ts";
import { GoEngine, hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor, NetworkLab } from "../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";

const title = "a stack on a stock dockerd";
const isPossible = hasGoEngine("dockerd-stacks.test.ts") && hasNetworkLabFor(title);
const swarmctl = resolve("packages/swarmctl/dist/swarmctl.cjs");
const deploy = ["deploy", "--compose-file", "stack.yml", "--resolve-image", "never", "shop"];
const composeFile = `version: "3.8"
services:
  web:
    image: swarmkit-test:latest
    command: &wait ["sh", "-c", "trap exit TERM; while :; do sleep 1; done"]
    environment: { B: "2", A: "1" }
    labels: { of: container }
    ports: ["8080:80"]
    stop_grace_period: 2s
    healthcheck: { test: ["CMD", "true"], interval: 2s }
    volumes: ["data:/data", "/srv:/host:ro"]
    cap_add: [NET_ADMIN]
    ulimits: { nofile: { soft: 1000, hard: 2000 } }
    extra_hosts: ["db:10.0.0.5"]
    dns: [192.0.2.53]
    sysctls: { net.core.somaxconn: "1024" }
    logging: { driver: json-file, options: { max-size: 1m } }
    configs: [greeting]
    secrets: [password]
    networks: [front, back]
    deploy:
      replicas: 2
      labels: { of: service }
      resources: { limits: { cpus: "0.5", memory: 50M } }
      update_config: { parallelism: 2, delay: 1s }
      placement: { constraints: [node.role == manager] }
  plain:
    image: swarmkit-test:latest
    command: *wait
networks: { front: , back: { internal: true } }
volumes: { data: }
configs: { greeting: { file: ./greeting } }
secrets: { password: { file: ./password } }
`;

let lab: NetworkLab;
let engine: GoEngine;

describe.runIf(isPossible)(title, () => {
  beforeAll(async () => {
    lab = await NetworkLab.create("ds");
    engine = new GoEngine({ name: "docker-host", place: await lab.add("docker-host") });
    await engine.start();
    await engine.initSwarm();
    await ensureTestImage(engine.socketPath);
    const files = { "stack.yml": composeFile, greeting: "Hello\n", password: "hush\n" };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(engine.path, name), text);
  });
  afterAll(async () => {
    await engine?.destroy();
    await lab?.destroy();
  });

  test("is up to date for swarmctl after docker has deployed it", async () => {
    await typeDocker();
    const { stdout } = await typeSwarmctl(
      "diff",
      "--compose-file",
      "stack.yml",
      "--resolve-image",
      "never",
      "shop",
    );
    expect(stdout).toBe("Stack shop is up to date\n");
    expect((await typeSwarmctl(...deploy)).stdout).toBe("Stack shop is up to date\n");
  });

  test("keeps its tasks when docker redeploys it after a change by swarmctl", async () => {
    writeFileSync(join(engine.path, "stack.yml"), composeFile.replace('B: "2"', 'B: "3"'));
    const { stdout } = await typeSwarmctl(...deploy);
    expect(stdout).toMatch(/^~ service shop_web +environment \(B\); replaces tasks\n/);
    const before = await listTasks();
    await typeDocker();
    expect(await listTasks()).toEqual(before);
  });

  test("is removed completely by swarmctl, and can be redeployed immediately", async () => {
    await typeSwarmctl("rm", "shop");
    // Docker's workers remove the containers of tasks that their manager has forgotten.
    const areGone = async () => (await engine.docker("ps", "--all", "--quiet")) === "" || undefined;
    await waitUntil(areGone, { what: "no container", timeoutMs: 20_000 });
    for (const kind of ["service", "secret", "config"]) {
      expect(await engine.docker(kind, "ls", "--quiet")).toBe("");
    }
    await typeSwarmctl(...deploy);
    expect(await engine.docker("stack", "ls", "--format", "{{.Name}} {{.Services}}")).toBe(
      "shop 2\n",
    );
  });
});

async function typeDocker(): Promise<void> {
  const file = join(engine.path, "stack.yml");
  await engine.docker(
    "stack",
    "deploy",
    "--compose-file",
    file,
    "--resolve-image",
    "never",
    "shop",
  );
}

async function typeSwarmctl(...words: readonly string[]) {
  const command = ["--socket", engine.controlSocketPath, "--timeout", "60s", "stack", ...words];
  const result = await run(process.execPath, ["--", swarmctl, ...command], {
    cwd: engine.path,
    timeoutMs: 90_000,
  });
  expect(result).toMatchObject({ status: 0 });
  return result;
}

async function listTasks(): Promise<readonly string[]> {
  const tasks = await engine.docker("stack", "ps", "--quiet", "--no-trunc", "shop");
  return tasks.trim().split("\n").sort();
}
