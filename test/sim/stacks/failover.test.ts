// Dependencies order a start, but not a failover: the real swarmctl against a real leader.
import { describe, expect, test } from "vitest";
import { Swarm } from "./user-swarm.ts";

/** `site` and its dependency run on node-1, which the dependency cannot leave. `other` runs on node-2. */
async function aSite(condition: string): Promise<Swarm> {
  const swarm = new Swarm();
  const on = (node: string) => `deploy: {placement: {constraints: [node.id==${node}]}}`;
  const compose = `services:
  cache: {image: 'c:1', ${on("node-1")}}
  other: {image: 'o:1', ${on("node-2")}}
  site:
    image: s:1
    depends_on: {cache: {condition: ${condition}}}
    deploy: {labels: {swarmkit.ts.affinity: node.id==~node-1}}`;
  await swarm.ctl("stack deploy", { "compose.yaml": compose });
  expect(swarm.nodes("shop_site")).toBe("1");
  return swarm;
}

function setPower(swarm: Swarm, isOn: boolean, nodeId: string): void {
  const agent = swarm.swarm.agents.get(nodeId);
  if (agent === undefined) throw new Error(`there is no ${nodeId}`);
  agent.isCutOff = !isOn;
  if (!isOn) agent.loseAll();
}

function stateOfSite(swarm: Swarm): string {
  return `${swarm.tasksOf("shop_site")[0]?.status.state} ${swarm.nodes("shop_site")}`;
}

describe.each(["service_started", "service_healthy"])("with %s, a task", (condition) => {
  test.each<[string, (swarm: Swarm) => unknown]>([
    ["a worker", () => undefined],
    ["the leader", (swarm) => swarm.swarm.changeLeader()],
    [
      "the leader, and the other node is idle",
      async (swarm) => {
        await swarm.ctl("service scale -d shop_other=0");
        swarm.swarm.changeLeader();
      },
    ],
    ["removed", (swarm) => swarm.ctl("node remove --force node-1")],
  ])("fails over without its dependency if its lost node is %s", async (_, act) => {
    const swarm = await aSite(condition);
    setPower(swarm, false, "node-1");
    await act(swarm);
    swarm.advance(45_000);
    expect(stateOfSite(swarm)).toBe("RUNNING 2");
  });

  test("that was evicted starts once there is room, also under a new leader", async () => {
    const swarm = await aSite(condition);
    await swarm.ctl("node pause node-2");
    await swarm.ctl("node drain --now node-1");
    swarm.advance(5000);
    swarm.swarm.changeLeader();
    swarm.advance(10_000);
    await swarm.ctl("node activate node-2");
    swarm.advance(15_000);
    expect(stateOfSite(swarm)).toBe("RUNNING 2");
  });
});

describe.each([
  ["all hosts", true],
  ["all workers", false],
])("after a power failure of %s, the task of a late node", (_, isLeaderLost) => {
  async function aRestartedSwarm(): Promise<Swarm> {
    const swarm = await aSite("service_healthy");
    for (const nodeId of ["node-2", "node-1"]) {
      setPower(swarm, false, nodeId);
      if (!isLeaderLost) swarm.advance(30_000);
    }
    if (isLeaderLost) swarm.swarm.changeLeader();
    setPower(swarm, true, "node-2");
    swarm.advance(90_000);
    expect(swarm.tasksOf("shop_site")[0]?.status.err).toContain("waits for shop_cache");
    return swarm;
  }

  test("waits for its dependency, and fails over as usual afterward", async () => {
    const swarm = await aRestartedSwarm();
    setPower(swarm, true, "node-1");
    swarm.advance(30_000);
    expect(stateOfSite(swarm)).toBe("RUNNING 1");
    setPower(swarm, false, "node-1");
    swarm.advance(30_000);
    expect(stateOfSite(swarm)).toBe("RUNNING 2");
  });

  test("waits for at most five minutes", async () => {
    const swarm = await aRestartedSwarm();
    swarm.advance(225_000);
    expect(stateOfSite(swarm)).toBe("RUNNING 2");
  });
});
