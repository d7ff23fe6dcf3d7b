// Tests how swarmd and host restarts affect containers on a real engine.
import { beforeAll, describe, expect, test } from "vitest";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";
import { buildRelease, hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";
import type { SwarmState } from "../../scripts/lib/swarm/swarm-api.ts";

/** A release that neither keeps socket mounts alive nor labels its networks. */
const oldCommit = "a776f054e375";
const title = "restarts of swarmd and of its host";
const isPossible =
  hasGoEngine("restarts.test.ts") &&
  hasNetworkLabFor(title) &&
  (await hasReleaseFor(title, oldCommit));
const image = "swarmkit-test:latest";
/** Like most images, it has /var/run as an absolute symbolic link. */
const linkedImage = "linked:latest";
const fullSocket = "/run/docker/full.sock";
const readOnlyDirectory = "/run/docker/api";
const readOnlySocket = `${readOnlyDirectory}/docker.sock`;

let hosts: ContainerHosts;
let node: LocalNode;

const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);
const create = (...words: readonly string[]) =>
  ctl("service", "create", "--no-resolve-image", "--update-monitor", "1s", ...words);
const docker = (...words: readonly string[]) => hosts.engine("one").docker(...words);

beforeAll(async () => {
  if (!isPossible) return;
  const { swarmd } = await buildRelease(oldCommit);
  const flags = ["--listen-docker-api", fullSocket];
  hosts = await ContainerHosts.start("rs", ["one"], { flags, swarmd });
  node = hosts.local.manager;
  await docker("run", "--name", "linked", image, "ln", "-s", "/run", "/var/run");
  await docker("commit", "--change", 'CMD ["web"]', "linked", linkedImage);
  await ctl("network", "create", "--subnet", "10.77.1.0/24", "app");
  await createSlowService("app");
  return () => hosts.destroy();
});

describe.runIf(isPossible)("a container that mounts a socket", () => {
  const serveReadOnly = ["--listen-docker-api-readonly", readOnlySocket];

  test("keeps it through an upgrade", async () => {
    const mounts = [
      ...bind(fullSocket, "/var/run/docker.sock"),
      ...bind(node.controlSocket, "/control.sock"),
    ];
    await create("--name", "full", "--read-only", ...mounts, linkedImage);
    const container = await containerOf("full");
    await node.upgrade();
    await untilServed(container, "/run/docker.sock");
    const control = ["--http2-prior-knowledge", "--request", "POST"];
    const health = () => curl(container, "/control.sock", "/", ...control);
    await hosts.until("the control socket", health, /415$/);
    expect(await containerOf("full")).toBe(container);
    expect(await docker("exec", container, "ls", "-A", "/dev")).not.toContain("swarmd");
  });

  test.each(["SIGTERM", "SIGKILL"] as const)("keeps it after %s", async (signal) => {
    await restart("SIGTERM", serveReadOnly);
    const volumes = ["-v", `${readOnlySocket}:/file.sock:ro`, "-v", `${readOnlyDirectory}:/api:ro`];
    const reader = (await docker("run", "--detach", ...volumes, image)).trim();
    await restart(signal, serveReadOnly);
    for (const socket of ["/file.sock", "/api/docker.sock"]) {
      await untilServed(reader, socket);
      const removal = await curl(reader, socket, "/services/full", "--request", "DELETE");
      expect(removal).toMatch(/403$/);
    }
    expect(await docker("exec", reader, "stat", "-c", "%a %u", "/file.sock")).toBe("660 0\n");
    await untilServed(await containerOf("full"), "/run/docker.sock");
    expect(node.logOfThisRun()).not.toContain("stale mount");
    await docker("rm", "--force", reader);
  });

  test("does not prevent swarmd from starting if the engine creates a directory at that path", async () => {
    await node.stop();
    await docker("run", "--rm", "-v", `${fullSocket}:/docker.sock`, image, "true");
    await restart("SIGTERM");
    await untilServed(await containerOf("full"), "/run/docker.sock");
  });
});

describe.runIf(isPossible)("a network that replaces a removed one", () => {
  // The first network was created by the old release, which did not label it.
  test.each([
    { name: "app", subnet: "10.77.1.0/24" },
    { name: "app", subnet: "10.77.2.0/24" },
    { name: "other", subnet: "10.77.2.0/25" },
  ])("runs a job once the old tasks have stopped: $name $subnet", async ({ name, subnet }) => {
    await ctl("service", "rm", "slow");
    await ctl("network", "rm", "app");
    await ctl("network", "create", "--subnet", subnet, name);
    const job = ["--mode", "replicated-job", "--restart-condition", "none", "--network", name];
    await ctl("service", "create", "--no-resolve-image", "--name", "job", ...job, image, "true");
    expect(await statesOf("job")).toEqual(["COMPLETE"]);
    expect(await hosts.countContainers("slow")).toBe("0");
    await ctl("service", "rm", "job");
    if (name === "app") await createSlowService(name);
  });
});

describe.runIf(isPossible)("a reboot", () => {
  test("neither completes nor fails the tasks that the engine stops", async () => {
    const flags = ["--restart-condition", "on-failure", "--restart-delay", "0s"];
    await create("--name", "web", ...flags, image);
    await hosts.engine("one").stop();
    await hosts.restart("one");
    await hosts.local.api.until("the next task to run", (state) => {
      const states = findStates(state, "web");
      return (states.length > 1 && states.includes("RUNNING")) || undefined;
    });
    expect(await statesOf("web")).toEqual(["RUNNING", "SHUTDOWN"]);
  });

  test("creates the socket before the tasks that mount it", async () => {
    await hosts.until("the next task", () => hosts.countContainers("full"), /^1$/);
    await untilServed(await containerOf("full"), "/run/docker.sock");
    expect(await statesOf("full")).not.toContain("REJECTED");
  });
});

/** Its task ignores SIGTERM, and so keeps the engine's network for some seconds after its removal. */
async function createSlowService(network: string): Promise<void> {
  const flags = ["--name", "slow", "--network", network, "--stop-grace-period", "4s"];
  await create("--detach", ...flags, image, "sleep", "1000");
  await hosts.until("the slow task", () => hosts.countContainers("slow"), /^1$/);
}

async function statesOf(service: string): Promise<readonly string[]> {
  return findStates(await hosts.local.api.read(), service);
}

/** Returns the states of a service's tasks in alphabetical order. */
function findStates({ services, tasks }: SwarmState, service: string): readonly string[] {
  const id = services.find(({ spec }) => spec.annotations.name === service)?.id;
  return tasks
    .filter(({ serviceId }) => serviceId === id)
    .map(({ status }) => status.state)
    .sort();
}

async function restart(signal: NodeJS.Signals, flags: readonly string[] = []): Promise<void> {
  await node.stop(signal);
  node.start(flags);
  await node.waitUntilReady();
}

function bind(source: string, target: string): readonly string[] {
  return ["--mount", `type=bind,source=${source},target=${target}`];
}

async function containerOf(service: string): Promise<string> {
  return (await hosts.engine("one").findContainers(`^${service}\\.`)).join();
}

async function untilServed(container: string, socket: string): Promise<void> {
  const list = () => curl(container, socket, "/services");
  await hosts.until(`the API at ${socket}`, list, /"Name":"full".*200$/s);
}

/** The body and status of a request to a socket as the container sees it. The test image has no client for sockets. */
async function curl(
  container: string,
  socket: string,
  path: string,
  ...flags: readonly string[]
): Promise<string> {
  const pid = (await docker("inspect", "--format", "{{.State.Pid}}", container)).trim();
  const address = ["--unix-socket", `/proc/${pid}/root${socket}`, `http://localhost${path}`];
  const output = ["--silent", "--noproxy", "*", "--write-out", "%{http_code}"];
  return await hosts.runOn("one", "curl", ...output, ...flags, ...address);
}
