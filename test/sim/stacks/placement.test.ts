// Placement as users steer and preview it: the real swarmctl against a real leader.
import { describe, expect, test } from "vitest";
import { crashingCommand } from "./deploy-world.ts";
import { Swarm } from "./user-swarm.ts";

const resources = { nanoCpus: 2e9, memoryBytes: 2 ** 30 };
const byZone = "--placement-pref spread=node.labels.zone";

/** One node for each letter, which is its zone. */
function aSwarm(zones: string): Swarm {
  return new Swarm(
    1,
    [...zones].map((zone, at) => ({ id: `node-${at + 1}`, labels: { zone }, resources })),
  );
}

function join(swarm: Swarm, number: number, zone = "a"): void {
  swarm.addNode({ id: `node-${number}`, labels: { zone }, resources });
  swarm.advance(10_000);
}

describe("a strategy", () => {
  test("binpack fills one node before the next, and reports when it cannot", async () => {
    const swarm = aSwarm("aaa");
    await swarm.ctl(
      "service create --name web --replicas 5 --strategy binpack --reserve-cpu 0.5 web:1",
    );
    expect(swarm.nodes("web")).toBe("1 1 1 1 2");
    expect(
      await swarm.ctl("service create --name db --replicas 3 --strategy binpack db:1"),
    ).toContain("binpack needs --reserve-cpu");
    expect(swarm.nodes("db")).toBe("3 2 1");
  });

  test("of the swarm applies to the services that set none", async () => {
    const swarm = aSwarm("aaa");
    await swarm.ctl("cluster update --strategy binpack");
    await swarm.ctl("service create --name web --replicas 2 --reserve-memory 100m web:1");
    await swarm.ctl(
      "service create --name db --replicas 2 --reserve-memory 100m --strategy spread db:1",
    );
    expect([swarm.nodes("web"), swarm.nodes("db")]).toEqual(["1 1", "2 3"]);
  });

  test("random uses every node, unevenly", async () => {
    const swarm = aSwarm("aaaa");
    await swarm.ctl("service create --name web --replicas 200 --strategy random web:1");
    const counts = [...Map.groupBy(swarm.nodes("web").split(" "), String).values()].map(
      ({ length }) => length,
    );
    expect(counts.filter((count) => count > 25 && count < 75)).toHaveLength(4);
    expect(new Set(counts).size).toBeGreaterThan(1);
  });
});

describe("an affinity", () => {
  test.each([
    ["service==db", "2 2"],
    ["service!=d*", "1 3"],
    ["image==/^postgres:1[67]$/", "2 2"],
    ["image!=postgres", "1 3"],
    ["image==docker.io/library/postgres", "2 2"],
    ["node.labels.zone==b", "3 3"],
    ["node.hostname!=/[12]$/", "3 3"],
    ["service==~absent", "1 3"],
    ["service==~db,node.labels.zone==~b", "2 2"],
    ["node.labels.zone==~b,service==~db", "3 3"],
  ])("%s puts two tasks on the nodes %s", async (rule, nodes) => {
    const swarm = aSwarm("aab");
    await swarm.ctl("service create --name db --constraint node.id==node-2 postgres:17");
    await swarm.ctl(`service create --name web --replicas 2 --affinity ${rule} web:1`);
    expect(swarm.nodes("web")).toBe(nodes);
  });

  test("that is hard leaves a task waiting, explains why, and holds in both directions", async () => {
    const swarm = aSwarm("aa");
    await swarm.ctl(
      "service create -d --name web --replicas 3 --affinity service!=web,service!=db web:1",
    );
    await swarm.ctl("service create -d --name db db:1");
    swarm.advance(5000);
    expect(await swarm.ctl("task why web")).toMatch(
      /affinity rules not satisfied on 2 nodes: 2 failing service!=web.*--affinity/s,
    );
    expect(await swarm.ctl("task why db")).toContain("with web, which has service!=db");
    await swarm.ctl("service scale web=1");
    expect([swarm.nodes("web"), swarm.nodes("db")]).toEqual(["1", "2"]);
  });

  test("uses a stack's short names, and follows a service that starts later", async () => {
    const swarm = aSwarm("abb");
    const compose = `services:
  app: {image: 'a:1', deploy: {replicas: 2, labels: {swarmkit.ts.affinity: 'service==cache per node.labels.zone'}}}
  cache: {image: 'c:1', deploy: {placement: {constraints: [node.id==node-3]}}}`;
    await swarm.ctl("stack deploy", { "compose.yaml": compose });
    expect(swarm.nodes("shop_app")).toBe("2 3");
  });

  test("against itself does not block an update that starts tasks first", async () => {
    const swarm = aSwarm("aa");
    await swarm.ctl(
      "service create --name web --replicas 2 --affinity service!=web --update-order start-first web:1",
    );
    await swarm.ctl("service update web --image web:2");
    expect([swarm.images("web"), swarm.nodes("web")]).toEqual(["web:2 web:2", "1 2"]);
  });
});

describe("a zone limit", () => {
  test("is not lifted by a zone that is unavailable", async () => {
    const swarm = aSwarm("aab");
    await swarm.ctl(`service create --name web --replicas 4 --zone-max 50% ${byZone} web:1`);
    await swarm.ctl("node drain --now node-3");
    swarm.advance(60_000);
    expect(swarm.nodes("web")).toBe("1 - 2 -");
    expect(await swarm.ctl("task why web")).toContain("zone limit reached on 2 nodes");
    join(swarm, 4, "c");
    expect(swarm.nodes("web")).toBe("1 4 2 4");
  });

  test("needs zones", async () => {
    expect(await aSwarm("a").ctl("service create --name web --zone-max 1 web:1", {}, 1)).toContain(
      "add --placement-pref",
    );
  });
});

describe("a rebalance", () => {
  test("makes the fewest moves within the budget, leaves the spec alone, and then has nothing to do", async () => {
    const swarm = aSwarm("aa");
    await swarm.ctl("service create --name web --replicas 6 web:1");
    await swarm.ctl("service create --name db --replicas 4 --mount source=data,target=/data db:1");
    join(swarm, 3);
    const services = swarm.view.find("service", { by: "all" });
    let runningMin = 6;
    const observe = () => {
      const running = swarm.tasksOf("web").filter(({ status }) => status.state === "RUNNING");
      runningMin = Math.min(runningMin, running.length);
    };
    swarm.onStep = observe;
    expect(await swarm.ctl("service rebalance --all -q")).toBe(
      "db: skipped, because it has local volumes\nweb: moved 2 tasks\n",
    );
    expect([swarm.nodes("web"), runningMin >= 5]).toEqual(["1 2 1 2 3 3", true]);
    expect(swarm.view.find("service", { by: "all" })).toEqual(services);
    expect(await swarm.ctl("service rebalance web")).toBe("web: already balanced\n");
    expect(await swarm.ctl("service rebalance db", {}, 1)).toContain("it has local volumes");
    expect(await swarm.ctl("service rebalance", {}, 2)).toContain("either service names or --all");
  });

  test("applies a rule that was added later", async () => {
    const swarm = aSwarm("ab");
    await swarm.ctl("service create --name web --replicas 2 web:1");
    await swarm.ctl("service update web --affinity node.labels.zone==b");
    expect(swarm.nodes("web")).toBe("1 2");
    await swarm.ctl("service rebalance web");
    expect(swarm.nodes("web")).toBe("2 2");
    await swarm.ctl("service update web --affinity node.labels.zone==nowhere");
    expect(await swarm.ctl("service rebalance web", {}, 7)).toContain(
      "no node can take the 2 tasks that break",
    );
  });

  test("is planned and done for a service whose dependency's node has just been labeled", async () => {
    const swarm = aSwarm("a");
    const compose = `services:
  web: {image: 'w:1', depends_on: [db], deploy: {replicas: 2}}
  db: {image: 'd:1', volumes: ['data:/data']}
volumes: {data: }`;
    await swarm.ctl("stack deploy", { "compose.yaml": compose });
    join(swarm, 2);
    const plan = await swarm.ctl("service rebalance --all --dry-run");
    expect(plan).toContain(
      "Tasks: 1 to move\nshop_db: not rebalanced, because it has local volumes\n",
    );
    await swarm.ctl("service rebalance shop_db --dry-run", {}, 1);
    await swarm.ctl("node update node-1 --label-add rack=1");
    expect(await swarm.ctl("service rebalance -q shop_web")).toBe("shop_web: moved 1 task\n");
  });

  test("stops when a moved task fails, and keeps the old one", async () => {
    const swarm = aSwarm("a");
    await swarm.ctl("service create --name web --replicas 2 --update-order start-first web:1");
    const before = swarm.tasksOf("web");
    join(swarm, 2);
    Object.assign(swarm.swarm.agents.get("node-2")?.conduct ?? {}, { failureShare: 1 });
    expect(await swarm.ctl("service rebalance web", {}, 7)).toContain("the move of web.2 failed");
    expect(swarm.tasksOf("web")).toEqual(before);
  });

  test("is automatic once a new node has been available for five minutes", async () => {
    const swarm = aSwarm("a");
    await swarm.ctl("service create --name web --replicas 4 --auto-rebalance web:1");
    await swarm.ctl("service create --name api --replicas 4 api:1");
    swarm.advance(600_000);
    join(swarm, 2);
    swarm.advance(240_000);
    expect(swarm.nodes("web")).toBe("1 1 1 1");
    swarm.advance(120_000);
    expect([swarm.nodes("web"), swarm.nodes("api")]).toEqual(["1 1 2 2", "1 1 1 1"]);
  });
});

describe("a plan", () => {
  test("names the permission that the nodes lack", async () => {
    const line = "service create --dry-run --name web --device /dev/null:/dev/x web:1";
    expect(await aSwarm("aa").ctl(line)).toContain("'swarmctl up node-1 --setting allow=device'");
  });

  test("reports which tasks do not fit, and by how much", async () => {
    const swarm = aSwarm("aa");
    const line =
      "service create --dry-run --exit-code --name web --replicas 3 --reserve-memory 768m web:1";
    expect(await swarm.ctl(line, {}, 7)).toMatchInlineSnapshot(`
      "Action  Task   From  To
      ------  ----   ----  --
      wait    web.3
      start   web.1        node-1
      start   web.2        node-2
      Tasks: 2 to start, 1 without a node
      web: no suitable node (insufficient resources on 2 nodes: 2 without 768 MiB of memory); node-1 comes closest, and lacks 512 MiB of memory
      "
    `);
    expect(swarm.names("service")).toEqual([]);
  });

  test.each([
    ["service update web --image web:2", "Tasks: 4 to replace"],
    [
      "service update web --image web:2 --update-canary 1",
      "Tasks: 1 to replace\nweb: the update would be held",
    ],
    [
      `service update web --image web:2 --pre-deploy ${crashingCommand}`,
      "Tasks: 1 to start, 4 to replace",
    ],
    ["service update web --rollback", "Tasks: 4 to replace"],
    ["service scale web=1", "Tasks: 3 to stop"],
    ["service rollback web", "Tasks: 4 to replace"],
    ["service rollback web --to 1", "Tasks: 4 to replace"],
    ["service rebalance --all", "Tasks: 1 to move"],
    ["node drain node-1 node-2", "Tasks: 4 to move"],
    ["node remove --force node-1", "Tasks: 2 to move"],
    ["stack deploy", "Tasks: 1 to start"],
  ])("of '%s' changes nothing", async (command, summary) => {
    const swarm = aSwarm("aa");
    await swarm.ctl("service create --name web --replicas 4 web:0");
    await swarm.ctl("service update web --image web:1");
    join(swarm, 3);
    await swarm.ctl("node pause node-3");
    const files = { "compose.yaml": "services: {app: {image: 'a:1'}}" };
    if (!/update|rollback/.test(command)) await swarm.ctl("node activate node-3");
    const { exitCode, stdout, writes } = await swarm.run({
      line: `${command} --dry-run --exit-code`,
      files,
    });
    expect(stdout).toContain(summary);
    expect([exitCode, writes]).toEqual([10, []]);
    expect(await swarm.run({ line: `${command} --exit-code`, files })).toMatchObject({
      exitCode: 2,
      writes: [],
    });
  });

  test("that changes no task exits with 0, and an older leader changes nothing", async () => {
    const swarm = aSwarm("a");
    await swarm.ctl("service create --name web web:1");
    expect(await swarm.ctl("service update web --label-add a=b --dry-run --exit-code")).toBe(
      "No task would start, stop or move\n",
    );
    const old = await swarm.run({ line: "service scale web=2 --dry-run", lacksDryRun: true });
    expect(old).toMatchObject({
      exitCode: 1,
      writes: [],
      stderr: expect.stringContaining("upgrade the managers"),
    });
  });
});

describe("a plan in a swarm that has not converged", () => {
  test("lists tasks that are already pending, even for an up-to-date stack", async () => {
    const swarm = aSwarm("a");
    const files = {
      "compose.yaml":
        "services: {db: {image: 'd:1', deploy: {replicas: 2, labels: {swarmkit.ts.affinity: 'service!=db'}}}}",
    };
    await swarm.ctl("stack deploy -d", files);
    expect(await swarm.ctl("stack deploy --dry-run --exit-code", files, 7)).toMatch(
      /is up to date.*wait +shop_db\.2/s,
    );
    expect(await swarm.ctl("service scale shop_db=3 --dry-run")).toContain(
      "Tasks: 2 without a node",
    );
  });

  test("leaves out another service's automatic rebalance", async () => {
    const swarm = aSwarm("a");
    await swarm.ctl("service create --name api --replicas 4 --auto-rebalance api:1");
    await swarm.ctl("service create --name web web:1");
    join(swarm, 2);
    expect(await swarm.ctl("service scale web=1 --dry-run --exit-code")).toContain("No task would");
  });
});
