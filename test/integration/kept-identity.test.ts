// Tests that a replica's hostname and overlay address pass from task to task on real engines, as every host sees it.
import { beforeAll, describe, expect, test } from "vitest";
import { ContainerHosts, productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const isPossible = hasGoEngine("kept-identity.test.ts") && hasNetworkLabFor("kept identities");
const image = "swarmkit-test:latest";
const names = ["one", "two", "three"];
const common = "--no-resolve-image --network back --restart-delay 0s --update-monitor 1s";
/** The pings make an outdated container announce its MAC address to every host for as long as it runs. */
const program = `for n in $(seq 2 10); do ping -q -i 0.2 $(hostname -i | cut -d. -f1-3).$n & done; exec nc -ll -p 80 -e sh -c 'echo $TASK $(hostname) $(hostname -i)'`;

let hosts: ContainerHosts;
const ctl = (line: string, ...more: string[]) => hosts.local.mustCtl(...line.split(" "), ...more);

async function create(name: string, flags: string): Promise<void> {
  const line = `service create --name ${name} ${common} --constraint node.role==worker --env TASK={{.Task.ID}} ${flags} ${image}`;
  await ctl(line, "sh", "-c", program);
}

/** Waits for a task other than `earlier`, which the clients on `from` must all reach. */
async function reach(service: string, earlier = "", from = names) {
  const { host, taskId } = await hosts.local.api.until("a new task", ({ nodes, tasks }) => {
    const task = tasks.find(
      ({ desiredState, id, serviceAnnotations, status }) =>
        serviceAnnotations.name === service &&
        id !== earlier &&
        [desiredState, status.state].every((it) => it === "RUNNING"),
    );
    const node = nodes.find(({ id }) => id === task?.nodeId);
    return task && { taskId: task.id, host: node.description.hostname };
  });
  const replies = new Set<string>();
  for (const engine of from.map((name) => hosts.engine(name))) {
    const ask = async () => {
      const client = await engine.docker("ps", "-qf", "name=^client");
      return await engine.docker("exec", client.trim(), "nc", "-w", "1", `${service}-1`, "80");
    };
    replies.add((await hosts.until(`${service} to answer`, ask, new RegExp(taskId))).trim());
  }
  expect(replies.size).toBe(1);
  return { host, taskId, identity: [...replies][0].replace(`${taskId} `, "") };
}

describe.runIf(isPossible)("a replica's identity", () => {
  beforeAll(async () => {
    hosts = await ContainerHosts.start("id", names, productionHeartbeat);
    await ctl("cluster update --defaults safe");
    await ctl("network create --driver overlay back");
    await ctl(`service create --name client --mode global ${common} ${image} sleep 9999`);
    return () => hosts.destroy();
  }, 300_000);

  test("survives an update, a crash and a move, and a one-off command has its hostname", async () => {
    await create("db", "--stop-grace-period 1s --mount type=volume,source=db,target=/data");
    let last = await reach("db");
    const { identity } = last;
    expect(identity).toMatch(/^db-1 10\./);
    const crash = async () => {
      const engine = hosts.engine(last.host);
      await engine.docker("kill", (await engine.docker("ps", "-qf", "name=^db.1")).trim());
    };
    const move = () => ctl(`service move db.1 ${last.host === "two" ? "three" : "two"}`);
    for (const change of [() => ctl("service update --force db"), crash, move]) {
      await change();
      last = await reach("db", last.taskId);
      expect(last.identity).toBe(identity);
    }
    expect((await ctl("service run db hostname")).trim()).toBe("db-1");
  });

  test("stays with the replacement when a disconnected node returns with the old task", async () => {
    await create("ring", "--keep-identity --stop-grace-period 5s");
    const old = await reach("ring");
    await hosts.runOn(old.host, "ip", "link", "set", "eth0", "down");
    const others = names.filter((name) => name !== old.host);
    expect((await reach("ring", old.taskId, others)).identity).toBe(old.identity);
    await hosts.runOn(old.host, "ip", "link", "set", "eth0", "up");
    await hosts.until("the old task to stop", () => hosts.countContainers("ring"), /^1$/);
    expect((await reach("ring", old.taskId)).identity).toBe(old.identity);
  });
});
