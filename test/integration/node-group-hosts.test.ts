// A node group of real hosts heals, follows an autoscaled service, and keeps data.
import { availableParallelism } from "node:os";
import { beforeAll, describe, expect, test } from "vitest";
import type { Task } from "../../packages/proto/gen/types.ts";
import { ContainerHosts, productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import type { SwarmState } from "../../scripts/lib/swarm/swarm-api.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";
import { SteadyCaller } from "../lib/apps/steady-caller.ts";
import { LabProvider } from "../lib/hosts/lab-provider.ts";

const isPossible = hasGoEngine("node-group-hosts.test.ts") && hasNetworkLabFor("node groups");
const image = "swarmkit-test:latest";
const inGroup = "--constraint node.labels.swarmkit.ts.node-group==pool";
const oneReady = /^stable\n\S+ ready .*$/;
const waitMs = 300_000;

let hosts: ContainerHosts;
let provider: LabProvider;
const ctl = (line: string) => hosts.local.mustCtl(...line.split(" "));

/** Waits for the group's state, followed by a line for each machine. The text is empty if there is no group. */
function untilGroup(wanted: RegExp): Promise<string> {
  const describeGroup = async (): Promise<string> => {
    const [group] = (await hosts.local.api.use((it) => it.call("ListNodeGroups", {}))).groups;
    if (group === undefined) return "";
    const machines = group.machines.map(({ name, state, note }) => `${name} ${state} ${note}`);
    return [group.state, ...machines].join("\n");
  };
  return hosts.until("the node group", describeGroup, wanted, waitMs);
}

function untilRunning(count: number): Promise<true> {
  const isRunning = (task: Task) =>
    task.desiredState === "RUNNING" && task.status.state === "RUNNING";
  const check = ({ tasks }: SwarmState) => tasks.filter(isRunning).length === count || undefined;
  return hosts.local.api.until(`${count} running tasks`, check, waitMs);
}

beforeAll(async () => {
  if (!isPossible) return;
  const dir = makeTestDir();
  hosts = await ContainerHosts.start("ng", ["manager"], {
    ...productionHeartbeat,
    flags: ["--provider-dir", dir.path],
  });
  provider = new LabProvider(hosts);
  await provider.install(dir.path);
  await ctl(
    "node-group create pool --provider lab --size 1 --replace-after 10s --shrink-after 10s",
  );
  // Two replicas fit on a node.
  const resources = `--reserve-cpu ${(0.4 * availableParallelism()).toFixed(1)} --reserve-memory 20M`;
  await ctl(
    `service create --name web --replicas 2 --publish 8080:80 ${inGroup} ${resources} ${image}`,
  );
  return async () => {
    await provider.close();
    await hosts.destroy();
    dir.remove();
  };
});

describe.runIf(isPossible)("a node group", { timeout: 2 * waitMs }, () => {
  test("replaces a worker that is destroyed", async () => {
    const [victim] = provider.machines;
    await provider.destroy(victim);
    await untilGroup(new RegExp(`^(?!${victim})pool-\\S+ ready`, "m"));
    await hosts.until("the tasks to return", () => hosts.countContainers("web"), /^2$/);
    await untilRunning(2);
    expect(await ctl("node ls")).not.toContain(victim);
    expect(provider.machines.size).toBe(1);
  });

  test("grows and shrinks with an autoscaled service, and no request fails", async ({
    annotate,
  }) => {
    const url = `http://${hosts.engine("manager").address}:8080/`;
    await hosts.until(
      "the route",
      () => hosts.runOutside("curl", "-fsw", "%{http_code}", url),
      /200$/,
    );
    const caller = new SteadyCaller(await hosts.launcherOutside(), [url], { everyMs: 100 });
    await ctl("node-group scale pool --min 1 --max 4");
    await ctl("service update web --autoscale min=2,max=5,memory=50,stabilization=1m,warmup=30s");
    await hosts.exec("web.1", "dd", "if=/dev/zero", "of=/dev/shm/load", "bs=1M", "count=60");
    await untilRunning(5);
    expect(provider.machines.size).toBe(3);

    await hosts.exec("web.1", "rm", "/dev/shm/load");
    await untilGroup(oneReady);
    const { done, failures } = await caller.stop();
    expect(failures).toEqual([]);
    expect(done).toBeGreaterThan(500);
    expect(provider.machines.size).toBe(1);
    expect(await hosts.countContainers("web")).toBe("2");
    await annotate(`${done} requests`);
  });

  test("cancels an optional drain if the tasks cannot start elsewhere", async () => {
    await ctl("service rm web");
    const [name] = provider.machines;
    await hosts.engine(name).docker("tag", image, "only-here");
    await ctl("node pause manager");
    await ctl("service create --name rare --pull never --update-order start-first only-here");
    await ctl("node activate manager");
    await ctl("node-group scale pool --min 0 --max 1");
    await hosts.local.api.until(
      "a rejected task",
      ({ tasks }) => tasks.find(({ status }) => status.state === "REJECTED"),
      waitMs,
    );
    await untilGroup(oneReady);
    expect(await ctl("node-group ls --format json")).toContain("does not shrink for an hour");
    const resumed = await hosts.local.ctl("node-group", "scale", "pool", "--size", "1", "--quiet");
    expect(resumed).toMatchObject({ status: 0, stderr: "" });
    await ctl("service rm rare");
  });
});

describe.runIf(isPossible)("a node group that must shrink", () => {
  test("keeps the host directory of a removed service with sticky volumes", async () => {
    const [name] = provider.machines;
    const mounts = `--sticky-volumes --bind ${hosts.local.directory}:/host --volume mixed:/v`;
    await ctl(`service create --name files ${inGroup} ${mounts} ${image}`);
    await expect(ctl("service move files manager")).rejects.toThrow(
      "would leave volume mixed behind",
    );
    await expect(ctl("node-group scale pool --size 0")).rejects.toThrow("has the data");
    await ctl("service rm files");
    await hosts.until(
      "the volume to be unused",
      () => ctl(`volume rm --force --node ${name} mixed`),
      /^mixed/,
    );
    await untilGroup(/ready .*files has written to/);
    await ctl("node-group scale pool --size 1");
    await ctl(`node update --label-rm swarmkit.ts.keep ${name}`);
  });

  test("keeps a machine with data, even if its node has not reported that yet", async () => {
    const [name] = provider.machines;
    const engine = hosts.engine(name);
    await engine.docker("run", "-d", "--name", "writer", "-v", "notes:/notes", image);
    await engine.docker("exec", "writer", "touch", "/notes/only-copy");
    const refused = await hosts.local.ctl("node-group", "rm", "pool");
    expect(refused).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("has the data of volume notes"),
    });
    await engine.docker("rm", "--force", "writer");
    await engine.docker("volume", "rm", "notes");
    await untilGroup(/^$/);
    expect(provider.machines.size).toBe(0);
  });
});
