// Tests the policies for local data in a swarm with a Docker manager, and then a Docker worker. The tests run in order.
import { beforeAll, describe, expect, test } from "vitest";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";
import { SwarmApi } from "../../scripts/lib/swarm/swarm-api.ts";

const what = "local data in a mixed swarm";
const isPossible = hasGoEngine("stateful-mixed.test.ts") && hasNetworkLabFor(what);
const create = "service create --no-resolve-image --name db --volume data:/data";
const image = "swarmkit-test:latest";

let hosts: ContainerHosts;
let ours: LocalNode;
const ctl = (line: string) => hosts.local.ctlOn(ours, ...line.split(" "));
const mustCtl = (line: string) => hosts.local.mustCtlOn(ours, ...line.split(" "));
const findContainer = (name: string) => hosts.engine(name).docker("ps", "-q", "-f", "name=^db");
const api = new SwarmApi(() => [ours.controlSocket]);
const untilExplained = (wanted: RegExp) =>
  api.watch(
    `task why to print ${wanted}`,
    async () => wanted.test(await mustCtl("task why db")) || undefined,
  );

/** Waits until our manager reports exactly these managers, all reachable, and one of them as the leader. */
async function untilManagers(...names: readonly string[]): Promise<void> {
  const list = async (): Promise<string> => {
    const managers = await hosts.local.listManagers(ours);
    if (!managers.some(({ isLeader }) => isLeader)) return "no leader";
    return managers
      .map(({ hostname, isReachable }) => (isReachable ? hostname : "unreachable"))
      .sort()
      .join();
  };
  await hosts.until("the managers", list, new RegExp(`^${names.join()}$`));
}

describe.runIf(isPossible)(what, () => {
  beforeAll(async () => {
    hosts = await ContainerHosts.startDocker("sm", ["docker"]);
    ours = await hosts.joinDocker("ours", "manager");
    await untilManagers("docker", "ours");
    return () => hosts.destroy();
  });

  test("sticky volumes are rejected under a Docker leader until mixed managers are allowed", async () => {
    const line = `${create} --sticky-volumes --constraint node.hostname==docker ${image}`;
    expect((await ctl(line)).stderr).toMatch(/would be ignored .*: docker\n {2}Fix: /);
    await mustCtl("cluster update --allow-mixed-managers");
    await mustCtl(line);
    await mustCtl("service update db --constraint-rm node.hostname==docker");
    expect((await ctl("doctor")).stdout).toContain("not every manager supports sticky volumes");
    expect((await ctl("service move db ours")).stderr).toContain("do not support moves: docker");
  });

  test("a swarmd leader accepts unknown labels that a Docker leader has stored", async () => {
    const label = ["--label-add", "swarmkit.ts.from-the-future=1"];
    await hosts.engine("docker").docker("service", "update", "--detach", ...label, "db");
    await mustCtl("node demote docker");
    await untilManagers("ours");
    await mustCtl("service update db --label-add tier=data");
  });

  test("a slot stays on the Docker worker that has its data", async () => {
    await mustCtl("node drain docker --wait");
    expect(await mustCtl("task why db")).toContain("waits for node docker, which has its data");
    expect(await findContainer("ours")).toBe("");
    await mustCtl("node activate docker");
    await hosts.until("the task", () => findContainer("docker"), /./);
  });

  test("a move of its volumes fails without stopping the task", async () => {
    await untilExplained(/is running/);
    const container = await findContainer("docker");
    expect(await ctl("service move db ours")).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("docker"),
    });
    expect(await findContainer("docker")).toBe(container);
  });

  test("the binding survives a period in which only Docker manages the swarm", async () => {
    await mustCtl("service scale db=0");
    await mustCtl("node promote docker");
    await untilManagers("docker", "ours");
    const docker = hosts.engine("docker");
    const roles = () => docker.docker("node", "ls", "--format", "{{.Hostname}}:{{.ManagerStatus}}");
    await mustCtl("node demote ours");
    await hosts.until("Docker to be the only manager", roles, /^docker:Leader\nours:\n$/);
    await docker.docker("node", "promote", "ours");
    await untilManagers("docker", "ours");
    await mustCtl("node demote docker");
    await untilManagers("ours");
    await mustCtl("node pause docker");
    await mustCtl("service scale --detach db=1");
    await untilExplained(/waits for node docker/);
  });
});
