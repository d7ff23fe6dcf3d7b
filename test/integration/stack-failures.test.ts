// Tests failing deployments on two hosts with real engines. Nothing may be lost, and the exit code must be accurate.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type RunResult, run } from "../../scripts/lib/base/run.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const isPossible = hasGoEngine("stack-failures.test.ts") && hasNetworkLabFor("failed deployments");
const timeout = 300_000;
const swarmctl = resolve("packages/swarmctl/dist/swarmctl.cjs");
/** Serves HTTP on port 80, and stops at SIGTERM. */
const web = "image: swarmkit-test:latest";

let hosts: ContainerHosts;
let projects = 0;

beforeAll(async () => {
  if (isPossible) hosts = await ContainerHosts.start("sf", ["one", "two"]);
});

afterAll(() => hosts?.destroy());

/** The arguments of a deployment from a project directory of its own. */
function toArguments(stack: string, compose: string, flags: readonly string[]): string[] {
  projects += 1;
  const directory = join(hosts.local.directory, `project-${projects}`);
  mkdirSync(directory);
  writeFileSync(join(directory, "compose.yaml"), compose);
  const socket = ["--socket", hosts.local.manager.controlSocket];
  const file = ["-f", join(directory, "compose.yaml"), "--resolve-image", "never"];
  return ["--", swarmctl, ...socket, "stack", "deploy", ...file, ...flags, stack];
}

function deploy(stack: string, compose: string, ...flags: readonly string[]): Promise<RunResult> {
  return run(process.execPath, toArguments(stack, compose, flags), { timeoutMs: timeout });
}

async function mustDeploy(stack: string, compose: string, ...flags: readonly string[]) {
  const result = await deploy(stack, compose, ...flags);
  expect(result.status, result.stderr).toBe(0);
  return result.stdout;
}

function listTasks(stack: string): Promise<string> {
  return hosts.local.mustCtl("stack", "ps", "-q", "--current", stack);
}

async function mustRefuse(stack: string, compose: string, message: RegExp): Promise<void> {
  const before = await listTasks(stack);
  const { status, stderr } = await deploy(stack, compose, "--prune");
  expect([status, stderr]).toEqual([1, expect.stringMatching(message)]);
  expect(await listTasks(stack)).toBe(before);
}

describe.runIf(isPossible).concurrent("a rejected deployment", () => {
  test("does not affect the running tasks", async () => {
    const bind = (path: string) => `{driver_opts: {type: none, o: bind, device: ${path}}}`;
    const file = (service: string, network = "{}", path = "/tmp") =>
      `services:\n  ${service}\nnetworks: {default: ${network}}\nvolumes: {data: ${bind(path)}}`;
    const db = `api_db: {${web}, volumes: ['data:/data']}`;
    await mustDeploy("shop", file(db));
    const global = 'deploy: {mode: global, placement: {constraints: ["node.role = manager"]}}';
    await mustRefuse(
      "shop",
      file(`api_db: {${web}, ${global}}`),
      /yaml:2:\d+: .*placement is invalid/,
    );
    const template = 'environment: {NAME: "backup.{{ .Task.Extension }}"}';
    await mustRefuse(
      "shop",
      file(`www: {${web}, ${template}}`),
      /yaml:2:\d+: .*environment is invalid/,
    );
    const encrypted = "{internal: true, driver_opts: {encrypted: 'true'}}";
    await mustRefuse("shop", file(db, encrypted), /yaml:3:\d+: networks.default cannot be changed/);
    await mustRefuse("shop", file(db, "{}", "/var"), /yaml:4:\d+: volumes.data cannot be changed/);
    const { status, stderr } = await deploy("shop_api", `services: {db: {${web}}}`);
    expect([status, stderr]).toEqual([1, expect.stringContaining("belongs to stack shop")]);
  });
});

describe.runIf(isPossible).concurrent("a service that crashes", () => {
  const crashing = `services: {web: {${web}, command: [sh, -c, "echo no database; exit 1"]}}`;

  test("fails its update, and fails again when the same file is deployed", async () => {
    await mustDeploy("update", `services: {web: {${web}}}`);
    for (const _ of ["first", "second"]) {
      const { status, stderr } = await deploy("update", crashing);
      expect([status, stderr]).toEqual([7, expect.stringContaining("is paused")]);
    }
  });

  test("fails its first deployment, which prints its last log lines", async () => {
    const { status, stderr } = await deploy("loop", crashing);
    expect([status, stderr]).toEqual([7, expect.stringContaining("keeps crashing")]);
    expect(stderr).toMatch(/^ {2}Last log lines of loop_web .*\n {4}no database\n/m);
  });
});

describe.runIf(isPossible).concurrent("a deployment", () => {
  test("performs the restart that an interrupted deployment had planned", async () => {
    const dependent = `{${web}, depends_on: {db: {condition: service_healthy, restart: true}}}`;
    const file = (version: number) =>
      `services: {db: {${web}, environment: [V=${version}]}, web: ${dependent}}`;
    await mustDeploy("resume", file(1));
    const child = spawn(process.execPath, toArguments("resume", file(2), []));
    const exited = once(child, "exit");
    for await (const text of child.stdout) if (String(text).includes("Updating service")) break;
    child.kill("SIGTERM");
    await exited;
    expect(await mustDeploy("resume", file(2))).toMatch(
      /resume_web +forced restart; replaces tasks/,
    );
    expect(await mustDeploy("resume", file(2))).toBe("Stack resume is up to date\n");
  });

  test("swaps published ports, and runs a service on the host network", async () => {
    const on = (name: string, port: number) =>
      `${name}: {${web}, hostname: ${name}, ports: ['${port}:80']}`;
    const host = `host: {${web}, network_mode: host, environment: [PORT=8099], deploy: {mode: global}}`;
    const visit = (port: number) => () =>
      hosts.runOutside(
        "curl",
        "-sSm2",
        `http://${hosts.engine("two").address}:${port}/cgi-bin/who`,
      );
    await mustDeploy("ports", `services: {${on("app", 8080)}, ${on("web", 8081)}, ${host}}`);
    await mustDeploy("ports", `services: {${on("app", 8081)}, ${on("web", 8080)}, ${host}}`);
    await hosts.until("app on its new port", visit(8081), /^app$/);
    await hosts.until("web on its new port", visit(8080), /^web$/);
    await hosts.until("the service on the host network", visit(8099), /^\S+$/);
  });

  test("removes the first version of a config once three newer ones are deployed", async () => {
    for (const version of [1, 2, 3, 4]) {
      const configs = `configs: {site: {content: '${version}'}}`;
      await mustDeploy("versions", `services: {web: {${web}, configs: [site]}}\n${configs}`);
    }
    const names = await hosts.local.mustCtl("config", "ls", "--format", "{{.Name}}");
    expect(names.match(/^versions_site.*/gm)).toEqual(
      Array(3).fill(expect.stringMatching(/-\w{12}$/)),
    );
  });

  test("runs its job immediately after a detached removal of the stack", async () => {
    const slow = `slow: {${web}, command: [sleep, "9999"], stop_grace_period: 8s, deploy: {mode: global}}`;
    const job = `job: {${web}, command: ["true"], restart: "no", deploy: {mode: global-job}}`;
    await mustDeploy("again", `services: {${slow}, ${job}}`);
    await hosts.local.mustCtl("stack", "rm", "-d", "again");
    await mustDeploy("again", `services: {${slow}, ${job}}`);
  });

  test("that races with another succeeds, or reports the conflict", async () => {
    const file = (version: number) =>
      `services: {a: {${web}, configs: [c]}, b: {${web}, configs: [c]}}\n` +
      `configs: {c: {content: '${version}'}}`;
    await Promise.all([mustDeploy("race", file(1), "-d"), mustDeploy("race", file(1), "-d")]);
    const results = await Promise.all([deploy("race", file(2)), deploy("race", file(3))]);
    for (const { status, stderr } of results) {
      if (status !== 0)
        expect([status, stderr]).toEqual([5, expect.stringContaining("another deployment")]);
    }
    const contents = [
      await hosts.exec("race_a.1", "cat", "/c"),
      await hosts.exec("race_b.1", "cat", "/c"),
    ];
    const winners = results.flatMap(({ status }, index) => (status === 0 ? [`${index + 2}`] : []));
    expect(winners.map((content) => [content, content])).toContainEqual(contents);
  });
});
