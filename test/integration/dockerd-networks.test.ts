// Tests our managers' network allocation with two stock dockerd workers that share an overlay network. Our manager
// provides the subnet, the addresses, the VXLAN ID and the information that the engines use to find each other.
//
// The tests connect by task name, because a service name resolves to a VIP, which requires IPVS in the kernel.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Task } from "../../packages/proto/gen/types.ts";
import { GoEngine, hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor, NetworkLab } from "../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { processWorkload } from "../lib/swarm/workload.ts";

const title = "stock dockerd workers on an overlay network that swarmd allocates";
const isPossible = hasGoEngine("dockerd-networks.test.ts") && hasNetworkLabFor(title);
const image = "swarmkit-test:latest";

let lab: NetworkLab;
let engines: readonly GoEngine[] = [];
let swarm: TestSwarm;
/** One on each engine. */
let tasks: readonly Task[];

describe.runIf(isPossible)(title, () => {
  beforeAll(async () => {
    lab = await NetworkLab.create("dn");
    const place = (name: string) => lab.add(name);
    swarm = await TestSwarm.startMany(processWorkload, { workers: 0, place });
    engines = [
      new GoEngine({ name: "docker-1", place: await place("docker-1") }),
      new GoEngine({ name: "docker-2", place: await place("docker-2") }),
    ];
    const token = await swarm.local.joinToken("worker");
    await Promise.all(
      engines.map(async (engine) => {
        await engine.start();
        await ensureTestImage(engine.socketPath, image);
        await engine.joinSwarm(swarm.local.managerAddress, token);
      }),
    );
    tasks = await startTasks();
  });
  afterAll(async () => {
    await swarm?.destroy();
    await Promise.all(engines.map((engine) => engine.destroy()));
    await lab?.destroy();
  });

  test("tasks on two hosts reach each other by name", async () => {
    const [one, two] = tasks as [Task, Task];
    expect(await ping(["exec", nameOf(one)], two)).toContain(addressOf(two));
    expect(await ping(["exec", nameOf(two)], one)).toContain(addressOf(one));
  });

  test("a standalone container reaches a task by name, and releases its attachment", async () => {
    const [one] = tasks as [Task];
    const run = ["run", "--rm", "--network", "back", image];
    expect(await ping(run, one)).toContain(addressOf(one));
    await swarm.untilState(
      "its attachment to be released",
      (state) => state.tasks.every(({ serviceId }) => serviceId !== "") || undefined,
    );
  });
});

async function startTasks(): Promise<readonly Task[]> {
  const { local } = swarm;
  await local.mustCtl("network", "create", "--name", "back", "--attachable");
  const flags = ["--name", "web", "--replicas", "2", "--replicas-max-per-node", "1"];
  const task = ["--image", image, "--network", "back", "--command", "sleep,1000"];
  await local.mustCtl("service", "create", "--detach", ...flags, ...task);
  return await swarm.untilState("two tasks to run", (state) => {
    const running = state.tasks.filter(({ status }) => status.state === "RUNNING");
    return running.length === 2 ? running : undefined;
  });
}

/** What `ping` says in a container of either engine; the engines tell each other of names after tasks run. */
async function ping(container: readonly string[], to: Task): Promise<string> {
  const words = [...container, "ping", "-c", "1", "-W", "1", nameOf(to)];
  return await swarm.until(`${words.join(" ")} to be answered`, async () => {
    const tries = engines.map((engine) => engine.docker(...words).catch(() => undefined));
    return (await Promise.all(tries)).find((output) => output !== undefined);
  });
}

function nameOf({ id, slot }: Task): string {
  return `web.${slot}.${id}`;
}

function addressOf({ networks }: Task): string {
  return networks[0]?.addresses[0]?.split("/")[0] ?? "none";
}
