// Tests sidecars, init containers and lifecycle hooks from Compose files, with real engines.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const title = "pods";
const isPossible = hasGoEngine(title) && hasNetworkLabFor(title);
const stay = "trap 'exit 0' TERM; sleep 100000 & wait";

let hosts: ContainerHosts;
let directory: string;

const ctl = (line, ...more) => hosts.local.mustCtl(...line.split(" "), ...more);
const docker = (...words) => hosts.engine("one").docker(...words);
const sh = (script) => ({ command: ["sh", "-c", script.replaceAll("$", "$$$$")] });
const container = (script, more = {}) => ({
  image: "swarmkit-test:latest",
  ...sh(script),
  ...more,
});
const sidecar = (script, more = {}) => container(script, { network_mode: "service:app", ...more });
const onHost = (host) => ({
  placement: { constraints: [`node.hostname==${host}`] },
  update_config: { monitor: "1ms" },
});
const noRestart = { deploy: { ...onHost("one"), restart_policy: { condition: "none" } } };
const serve = (text) => `mkdir /w; echo ${text} > /w/index.html; httpd -p 80 -h /w; ${stay}`;

function deploy(stack, file, ...flags) {
  const path = join(directory, `${stack}.json`);
  writeFileSync(path, JSON.stringify(file));
  return hosts.local.ctl("stack", "deploy", stack, "--no-resolve-image", "-c", path, ...flags);
}

async function mustDeploy(stack, file, ...flags) {
  const { status, stdout, stderr } = await deploy(stack, file, ...flags);
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

const awaitNone = (stack, flags) =>
  hosts.until("no container", () => docker("ps", flags, `name=^${stack}_`), /^$/);

beforeAll(async () => {
  if (!isPossible) return;
  directory = mkdtempSync(join(tmpdir(), "swarmkit-pods-"));
  writeFileSync(join(directory, "a"), "first-secret-value");
  writeFileSync(join(directory, "b"), "second-secret-value");
  hosts = await ContainerHosts.start("pd", ["one", "two"]);
});
afterAll(async () => {
  await hosts?.destroy();
  if (isPossible) rmSync(directory, { recursive: true });
});

const secrets = { a: { file: "./a" }, b: { file: "./b" } };

describe.runIf(isPossible)(title, () => {
  test("starts and stops in order, with one address and separate secrets", async () => {
    const note = (text) => `echo ${text} >> /log/all`;
    const live = (name) =>
      `${note(`${name} $WHO $(cat /run/secrets/*)`)}; touch /up; trap '${note(`${name} stops`)}; exit' TERM; sleep 100000 & wait`;
    const steps = (name, secret) => ({
      environment: { WHO: `${name}-{{.Task.Slot}}` },
      secrets: [{ source: secret, target: "key" }],
      volumes: ["log:/log"],
      tmpfs: ["/scratch"],
      pre_start: [sh(note(`${name} pre_start $WHO $(wget -qO- peer)`))],
      post_start: [sh(`until [ -e /up ]; do sleep 0.1; done; ${note(`${name} post_start`)}`)],
      pre_stop: [{ ...sh(note(`${name} pre_stop $WHO`)), environment: { WHO: "hook" } }],
    });
    const services = {
      peer: container(serve("peer"), { deploy: onHost("two") }),
      app: container(live("app"), {
        ...steps("app", "a"),
        depends_on: ["peer"],
        ports: ["8080:80"],
        deploy: onHost("one"),
      }),
      side: sidecar(`(${serve("side")}) & ${live("side")}`, steps("side", "b")),
    };
    const file = { services, secrets, volumes: { log: {} } };
    await mustDeploy("order", file);
    for (const name of ["app", "side"])
      expect(await hosts.exec("order_peer.1", "wget", "-qO-", name)).toBe("side\n");
    const [app] = await hosts.engine("one").findContainers("^order_app\\.1\\.\\w+$");
    expect(await docker("exec", app, "grep", "/scratch", "/proc/mounts")).toMatch(
      /^tmpfs .*noexec/,
    );
    const tasks = await ctl("stack ps order -q");
    await mustDeploy("order", file);
    expect(await ctl("stack ps order -q")).toBe(tasks);

    await ctl("stack rm order");
    await awaitNone("order", "-aqf");
    const read = "run --rm --network none -v order_log:/log swarmkit-test:latest cat /log/all";
    expect((await docker(...read.split(" "))).trim().split("\n")).toEqual([
      "app pre_start app-1 peer",
      "app app-1 first-secret-value",
      "app post_start",
      "side pre_start side-1 peer",
      "side side-1 second-secret-value",
      "side post_start",
      "side pre_stop hook",
      "side stops",
      "app pre_stop hook",
      "app stops",
    ]);
  });

  test("runs a step once per version if the service has no volumes", async () => {
    const version = (V, replicas) => ({
      services: {
        peer: container(`nc -ll -p 80 -e sh -c 'head -n1 >> /runs' & ${stay}`),
        app: container(stay, {
          environment: { V },
          depends_on: ["peer"],
          pre_start: [sh("echo a$V | nc peer 80"), sh("echo b$V | nc peer 80; [ $V != 3 ]")],
          deploy: { replicas, update_config: { parallelism: 0, monitor: "1ms" } },
        }),
      },
    });
    await mustDeploy("once", version("1", 2));
    await mustDeploy("once", version("1", 3));
    await mustDeploy("once", version("2", 3));
    const { status, stderr } = await deploy("once", version("3", 3));
    expect([status, stderr]).toEqual([7, expect.stringContaining("app.pre_start.2: exited (1)")]);
    expect(await hosts.exec("once_peer.1", "cat", "/runs")).toBe("a1\nb1\na2\nb2\na3\nb3\n");
    expect(await hosts.exec("once_app.1", "sh", "-c", "echo $V")).toBe("2\n");
  });
});

test.runIf(isPossible)(
  "a completed sidecar that is started again can still fail its task",
  async () => {
    const side = sidecar("[ ! -e /ran ] && touch /ran", { restart: "no" });
    await mustDeploy("again", { services: { app: container(stay, noRestart), side } });
    const id = (await docker("ps", "-aqf", "name=^again_.*side")).trim();
    await docker("wait", id);
    await docker("start", id);
    await hosts.local.untilOutput(["task", "why", "again_app"], /FAILED.*side: exited \(1\)/s);
  },
);

describe.runIf(isPossible)("a pod's result", () => {
  const failing = "echo cannot use $(cat /run/secrets/a) >&2; exit 3";

  test.each([
    ["app.pre_start.1", { pre_start: [{ ...sh(failing), per_replica: true }] }, stay],
    ["app.post_start.1", { post_start: [sh(failing)] }, stay],
    ["app.pre_stop.1", { pre_stop: [sh(failing)] }, stay],
    ["side", {}, `sleep 3; ${failing}`],
  ])("shows the masked output of %s, and leaves nothing running", async (name, steps, script) => {
    const stack = name.replace(/[\W_]/g, "");
    const app = container(stay, { ...steps, ...noRestart, secrets: ["a"] });
    const services = { app, side: sidecar(script, { secrets: ["a"] }) };
    await mustDeploy(stack, { services, secrets }, ...(steps.pre_stop ? [] : ["--detach"]));
    const { api } = hosts.local;
    const { id } = await api.until("the task", ({ tasks }) =>
      tasks.find(({ serviceAnnotations }) => serviceAnnotations.name === `${stack}_app`),
    );
    if (steps.pre_stop)
      await ctl(`service update ${stack}_app --detach --constraint-add node.id==none`);
    await api.until("the failure", ({ tasks }) =>
      tasks.find((task) => task.id === id && JSON.stringify(task.status).includes("exited (3)")),
    );
    // A sidecar's exit is reported before the task has failed.
    const ask = async () => (await hosts.local.ctl("task", "why", id)).stdout;
    const why = await hosts.until("the explanation", ask, /exited \(3\)/);
    expect(why).toContain(`${name}: exited (3) with output: cannot use`);
    expect(why).not.toContain("first-secret-value");
    await awaitNone(stack, "-qf");
  });

  test.each([
    ["early", "true", 0],
    ["late", "until [ -e /shared/done ]; do sleep 0.1; done; sleep 1", 0],
    ["failed", "sleep 2; exit 4", 7],
  ])("is that of a job's main container: %s", async (stack, script, status) => {
    const job = { ...noRestart.deploy, mode: "replicated-job" };
    const services = {
      app: container(script, { deploy: job, volumes: ["/shared"] }),
      setup: sidecar("touch /shared/done", { restart: "no", volumes_from: ["app"] }),
      side: sidecar(stay),
    };
    expect(await deploy(stack, { services })).toMatchObject({ status });
    expect(await docker("ps", "-qf", `name=^${stack}_`)).toBe("");
  });
});
