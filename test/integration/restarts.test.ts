// What containers and the engine see when swarmd or the host restarts, on a real engine.
import { beforeAll, describe, expect, test } from "vitest";
import type { LocalNode } from "../../scripts/lib/local-node.ts";
import { buildRelease, hasReleaseFor } from "../../scripts/lib/previous-release.ts";
import { ContainerHosts } from "../lib/container-hosts.ts";
import { hasGoEngine } from "../lib/go-engine.ts";
import { hasNetworkLabFor } from "../lib/network-lab.ts";

const title = "restarts of swarmd and of its host";
const isPossible =
  hasGoEngine("restarts.test.ts") && hasNetworkLabFor(title) && (await hasReleaseFor(title));
const image = "swarmkit-test:latest";
/** Like most images, it has /var/run as an absolute symbolic link. */
const linkedImage = "linked:latest";
const fullSocket = "/run/docker/full.sock";
const readOnlyDirectory = "/run/docker/api";
const readOnlySocket = `${readOnlyDirectory}/docker.sock`;

let hosts: ContainerHosts;
let node: LocalNode;

const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);
const docker = (...words: readonly string[]) => hosts.engine("one").docker(...words);

beforeAll(async () => {
  if (!isPossible) return;
  const { swarmd } = await buildRelease();
  const flags = ["--listen-docker-api", fullSocket];
  hosts = await ContainerHosts.start("rs", ["one"], { flags, swarmd });
  node = hosts.local.manager;
  await docker("run", "--name", "linked", image, "ln", "-s", "/run", "/var/run");
  await docker("commit", "--change", 'CMD ["web"]', "linked", linkedImage);
  return () => hosts.destroy();
}, 360_000);

describe.runIf(isPossible)("a container that mounts a socket", { timeout: 120_000 }, () => {
  const serveReadOnly = ["--listen-docker-api-readonly", readOnlySocket];

  test("keeps it through an upgrade", async () => {
    const mounts = [
      ...bind(fullSocket, "/var/run/docker.sock"),
      ...bind(node.controlSocket, "/control.sock"),
    ];
    await ctl("service", "create", "--name", "full", "--read-only", ...mounts, linkedImage);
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

  test("does not keep swarmd from starting if the engine has put a directory there", async () => {
    await node.stop();
    await docker("run", "--rm", "-v", `${fullSocket}:/docker.sock`, image, "true");
    await restart("SIGTERM");
    await untilServed(await containerOf("full"), "/run/docker.sock");
  });

  test("has it again after a reboot", async () => {
    await hosts.restart("one");
    await hosts.until("the next task", () => hosts.countContainers("full"), /^1$/);
    await untilServed(await containerOf("full"), "/run/docker.sock");
    expect(await ctl("service", "ps", "full")).not.toContain("REJECTED");
    await ctl("service", "rm", "full");
  });
});

async function restart(signal: NodeJS.Signals, flags: readonly string[] = []): Promise<void> {
  await node.stop(signal);
  node.start(flags);
  await node.waitUntilReady();
}

function bind(source: string, target: string): readonly string[] {
  return ["--mount", `type=bind,source=${source},target=${target}`];
}

async function containerOf(service: string): Promise<string> {
  return (await docker("ps", "--quiet", "--filter", `name=^${service}\\.`)).trim();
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
