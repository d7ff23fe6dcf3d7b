// Tests swarmd joining a swarm created by `docker swarm init`, with its tasks managed through the Docker CLI.
import { readFileSync } from "node:fs";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { version } from "../../packages/swarmd/src/shell/base/version.ts";
import { run } from "../../scripts/lib/base/run.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { compareContainers } from "../lib/compare/container-comparison.ts";
import { findReason } from "../lib/compare/container-reasons.ts";
import { type ContainerInfo, DockerWorld, images } from "../lib/docker/docker-world.ts";

const title = "swarmd as a worker in a Docker swarm";
const isPossible = hasGoEngine("joins-dockerd.test.ts") && hasNetworkLabFor(title);
/** A certificate for an hour is due for its renewal 36 minutes after its issue, or sooner. */
const aheadMs = 40 * 60_000;

/** Any small file will do for a secret and a config. */
const payload = "package.json";

let world: DockerWorld;

describe.runIf(isPossible)(title, () => {
  beforeAll(async () => {
    world = await DockerWorld.start();
  });
  afterEach(() => world.clear());
  afterAll(() => world?.destroy());

  test("creates the same containers as a Docker node", testDescription);
  test("mounts the secrets and configs of its tasks", testFiles);
  test("reports the same node description as a Docker node", testNodeDescription);
  test("runs rolling updates and scales", testUpdate);
  test("serves task logs to `docker service logs`", testLogs);
  test("swarmctl creates a job on Docker's manager and waits for it", testSwarmctl);
  test("is not assigned tasks that need an overlay network it cannot provide", testNetworks);
  // Runs before the node's clock is set ahead, after which it renews its certificate every minute.
  test("stops its tasks when it is drained", testDrain);
  test("keeps its tasks while the manager restarts, and reconnects", testManagerKilled);
  test("resumes its tasks after a kill, and renews its certificate", testWorkerKilled);
  test("follows `docker swarm ca --rotate` without restarting tasks", testRotation);
  test("can be removed once it is down", testRemoval);
});

/** As Docker's own agent is the reference, each difference to its containers needs a reason; docs/reference/containers.md has them. */
async function testDescription(): Promise<void> {
  const { tasks, differences } = await compareContainers(world);
  expect(tasks).toBeGreaterThan(15);
  expect(differences.filter((difference) => findReason(difference) === undefined)).toEqual([]);
}

async function testFiles(): Promise<void> {
  await world.docker("secret", "create", "password", payload);
  await world.docker("config", "create", "settings", payload);
  const settings = "source=settings,target=/etc/settings,mode=0444";
  await world.create("web", "--secret", "password", "--config", settings);
  const [container] = await world.untilRunning("web", 1);
  const files = ["/run/secrets/password", "/etc/settings"];
  const read = await world.engine.docker("exec", container?.Id ?? "", "cat", ...files);
  expect(read).toBe(readFileSync(payload, "utf8").repeat(2));
}

async function testNodeDescription(): Promise<void> {
  const inspect = async (name: string): Promise<NodeDescription> =>
    JSON.parse(await world.docker("node", "inspect", "--format", "{{json .Description}}", name));
  const theirs = await inspect("docker-manager");
  // Docker's scheduler has to know that overlay networks are not for our node yet.
  const Plugins = theirs.Engine.Plugins.filter(({ Name }) => Name !== "overlay");
  const Engine = { ...theirs.Engine, Plugins };
  const ours = await inspect("ours");
  // Where SwarmKit has no field, our node says it by labels.
  const { Labels, ...engine } = ours.Engine;
  // Whether the node lists swarmd's own network driver depends on when it last looked for plugins.
  engine.Plugins = engine.Plugins.filter(({ Name }) => Name !== "swarmkit");
  expect({ ...ours, Engine: engine }).toEqual({ ...theirs, Hostname: "ours", Engine });
  expect(Labels).toMatchObject({ "swarmkit.ts.version": version });
}

/** As Docker's API has it. */
interface NodeDescription {
  readonly Hostname: string;
  readonly Engine: {
    readonly Labels?: Readonly<Record<string, string>>;
    readonly Plugins: readonly { readonly Name: string }[];
  };
}

async function testUpdate(): Promise<void> {
  await world.create("web", "--replicas", "2", "--env", "COLOUR=red");
  await world.untilRunning("web", 2);
  const change = ["--image", images[1], "--env-add", "COLOUR=green", "--update-parallelism", "0"];
  await world.docker("service", "update", "--detach", "--no-resolve-image", ...change, "web");
  const isNew = ({ Config }: ContainerInfo): boolean =>
    Config.Image === images[1] && Config.Env.includes("COLOUR=green");
  await world.untilRunning("web", 2, isNew);
  await world.docker("service", "scale", "--detach", "web=3");
  await world.untilRunning("web", 3, isNew);
  await world.docker("service", "scale", "--detach", "web=1");
  await world.untilRunning("web", 1, isNew);
}

async function testLogs(): Promise<void> {
  await world.create("talking", "--entrypoint", "sh -c 'echo hello; exec web'");
  // Docker asks nobody for the output of tasks that it does not know to run.
  await world.untilTask("talking", ({ State }) => State === "running");
  expect(await world.docker("service", "logs", "--raw", "talking")).toBe("hello\n");
}

/** Docker's scheduler knows what our node can do, and says so; it places such tasks where they can run. */
async function testNetworks(): Promise<void> {
  await world.create("mesh", "--publish", "8080:80");
  const error = await world.untilTask("mesh", ({ State, Err }) => State === "pending" && !!Err);
  expect(error).toContain("missing plugin on 1 node");
}

async function testDrain(): Promise<void> {
  await world.create("web");
  await world.untilRunning("web", 1);
  // `docker node update` fails with "update out of sequence" if the node changes between its read and its write. The
  // last change comes 15 s after swarmd starts, when the engine gives up its search for the overlay network driver.
  await world.until("the node to report that it has no overlay networks", async () => {
    const format = "{{json .Description.Engine.Labels}}";
    const labels = JSON.parse(await world.docker("node", "inspect", "--format", format, "ours"));
    return labels["swarmkit.ts.networks"];
  });
  await world.docker("node", "update", "--availability", "drain", "ours");
  await world.untilRunning("web", 0);
  await world.docker("node", "update", "--availability", "active", "ours");
  await world.untilRunning("web", 1);
}

async function testManagerKilled(): Promise<void> {
  await world.create("lasting", "--replicas", "2");
  const before = await world.untilRunning("lasting", 2);
  await world.manager.kill();
  await world.manager.start();
  await world.untilNode("ready");
  await world.docker("service", "scale", "--detach", "lasting=3");
  const after = await world.untilRunning("lasting", 3);
  expect(after.map(instance), "the first two go on").toEqual(
    expect.arrayContaining(before.map(instance)),
  );
}

const exitStatus = { done: 0, notFound: 3 };

/** Docker's manager tells of changes in its own way: without versions, or by its log. */
async function testSwarmctl(): Promise<void> {
  const words = ["--socket", world.manager.controlSocketPath, "--timeout", "20s"];
  const swarmctl = (...command: readonly string[]) =>
    run(process.execPath, ["packages/swarmctl/dist/swarmctl.cjs", ...words, ...command]);
  const job = ["--name", "job", "--image", images[0], "--mode", "replicated-job"];
  const place = ["--constraint", "node.hostname==ours", "--command", "true"];
  const created = await swarmctl("service", "create", ...job, "--replicas", "2", ...place);
  expect(created).toMatchObject({ status: 0 });
  expect(created.stderr).toMatch(/^job.1 completed on ours$/m);
  expect(created.stderr).toMatch(/^job: 2\/2 tasks completed$/m);
  // Docker's manager forgets the job; before version 26 it keeps its tasks.
  const tasks = (await swarmctl("service", "ps", "job", "--quiet")).stdout.trim().split("\n");
  expect(await swarmctl("service", "rm", "job")).toMatchObject({ status: 0, stdout: "job\n" });
  const removed = await swarmctl("task", "rm", ...tasks);
  expect([exitStatus.done, exitStatus.notFound]).toContain(removed.status);
}

async function testWorkerKilled(): Promise<void> {
  await world.create("lasting", "--replicas", "2");
  const before = await world.untilRunning("lasting", 2);
  const { certificate } = world;
  await world.ours.stop("SIGKILL");
  world.startAhead(aheadMs);
  await world.until("a new certificate", async () =>
    world.certificate === certificate ? undefined : true,
  );
  await world.docker("service", "scale", "--detach", "lasting=1");
  const after = await world.untilRunning("lasting", 1);
  expect(before.map(instance)).toEqual(expect.arrayContaining(after.map(instance)));
}

async function testRotation(): Promise<void> {
  await world.create("lasting");
  const before = await world.untilRunning("lasting", 1);
  // It ends when every node has followed.
  await world.docker("swarm", "ca", "--rotate", "--quiet");
  const root = await world.docker("swarm", "ca");
  await world.until("the new trust root", async () =>
    world.readCertificate("swarm-root-ca.crt").trim() === root.trim() ? true : undefined,
  );
  await world.docker("service", "scale", "--detach", "lasting=2");
  const after = await world.untilRunning("lasting", 2);
  expect(after.map(instance)).toEqual(expect.arrayContaining(before.map(instance)));
}

async function testRemoval(): Promise<void> {
  await world.ours.stop();
  await world.untilNode("down");
  await world.docker("node", "rm", "ours");
  expect(await world.docker("node", "ls", "--format", "{{.Hostname}}")).toBe("docker-manager\n");
}

/** Differs between any two starts. */
function instance({ Id, State }: ContainerInfo): string {
  return `${Id} since ${State.StartedAt}`;
}
