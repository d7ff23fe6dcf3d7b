// Where canaries, hooks and the replacements of followed services run: the real swarmctl against a real leader.
import { describe, expect, test } from "vitest";
import { Swarm } from "./user-swarm.ts";

const generic = [{ discreteResourceSpec: { kind: "gpu", value: 1 } }];
const resources = { nanoCpus: 2e9, memoryBytes: 2 ** 30, generic };

/** Each node is a zone of its own. */
function aSwarm(size: number): Swarm {
  const ids = Array.from({ length: size }, (_, at) => `node-${at + 1}`);
  return new Swarm(
    1,
    ids.map((id) => ({ id, labels: { zone: id }, resources })),
  );
}

function running(swarm: Swarm, name: string): string {
  return swarm
    .tasksOf(name)
    .map(({ spec, status }) => (status.state === "RUNNING" ? spec.container?.env[0] : "-"))
    .join(" ");
}

function hookOf(swarm: Swarm) {
  const name = swarm.names("service").findLast((one) => one.includes("pre-deploy"));
  return swarm.tasksOf(name ?? "")[0];
}

/** Each of these lets a node take only one task of `web`. */
const limits = [
  "--replicas-max-per-node 1",
  "--zone-max 1 --placement-pref spread=node.labels.zone",
  "--affinity service!=web",
  "--reserve-cpu 1.5",
  "--generic-resource gpu=1",
  "--publish mode=host,published=80,target=80",
];

describe("a canary", () => {
  const create = "service create -d --name web --update-canary 1 -e V=1";
  const update = "service update web --timeout 1m --env-add V=2";

  test.each(limits)("gets the capacity that its slot frees under %s", async (limit) => {
    const swarm = aSwarm(2);
    await swarm.ctl(`${create} --replicas 3 ${limit} web:1`);
    await swarm.ctl(update);
    expect(running(swarm, "web")).toBe("V=2 V=1 -");
    // A new image is pulled before the old task stops.
    await swarm.ctl(`${update} --env-add V=3 --image web:3`);
    expect(running(swarm, "web")).toBe("V=3 V=1 -");
    const [canary] = swarm.tasksOf("web");
    swarm.swarm.agents.get(canary?.nodeId ?? "")?.exit(canary?.id ?? "", "FAILED");
    swarm.advance(10_000);
    expect(running(swarm, "web")).toBe("V=3 V=1 -");
  });

  test.each([
    ["", "--reserve-cpu 1.5", "--reserve-cpu 1.5"],
    ["--mode global", "--reserve-cpu 1.5", "--reserve-cpu 1.5"],
    ["", "--reserve-cpu 1.5", "--affinity service!=web"],
  ])("keeps its reserved capacity from another service: %s %s, %s", async (mode, own, other) => {
    const swarm = aSwarm(1);
    await swarm.ctl(`${create} ${mode} ${own} web:1`.replace(/ +/g, " "));
    await swarm.ctl(`service create -d --name batch ${other} batch:1`);
    swarm.advance(1000);
    await swarm.ctl(update);
    expect([running(swarm, "web"), swarm.nodes("batch")]).toEqual(["V=2", "-"]);
  });

  test("that fits on no node keeps its capacity for a fix, and frees it on rollback", async () => {
    const swarm = aSwarm(2);
    await swarm.ctl(`${create} --replicas 3 ${limits[0]} --pre-deploy migrate web:1`);
    const takenPort = "--publish-add mode=host,published=80,target=80";
    await swarm.ctl(`service create --name proxy --mode global ${limits[5]} proxy:1`);
    await swarm.ctl(`${update} -d ${takenPort}`);
    swarm.advance(5000);
    swarm.swarm.changeLeader();
    swarm.advance(15_000);
    expect(running(swarm, "web")).toBe("- V=1 -");
    await swarm.ctl(`${update} --env-add V=3 --publish-rm 80`);
    expect(running(swarm, "web")).toBe("V=3 V=1 -");
    await swarm.ctl(`${update} -d ${takenPort}`);
    swarm.advance(5000);
    await swarm.ctl("service rollback -d web");
    swarm.advance(10_000);
    expect(running(swarm, "web").split(" ").sort()).toEqual(["-", "V=1", "V=1"]);
  });

  test("is not chosen among the replicas that have no node", async () => {
    const swarm = aSwarm(1);
    await swarm.ctl(`${create} --replicas 3 ${limits[0]} web:1`);
    await swarm.ctl(`${update} --update-canary 50%`);
    await swarm.ctl("service promote -d web");
  });
});

describe("a hook", () => {
  test.each(limits)("runs beside its service's task under %s", async (limit) => {
    const swarm = aSwarm(1);
    await swarm.ctl(`service create --name web --pre-deploy migrate -e V=1 ${limit} web:1`);
    await swarm.ctl("service update web --timeout 1m --env-add V=2");
    expect(running(swarm, "web")).toBe("V=2");
  });

  test.each([
    [1, "node-1", 0.25e9],
    [2, "node-2", 1.75e9],
  ])("borrows only what it cannot reserve, on %i nodes", async (size, nodeId, nanoCpus) => {
    const swarm = aSwarm(size);
    await swarm.ctl("service create --name web --reserve-cpu 1.5 --reserve-memory 8m web:1");
    await swarm.ctl("service update web --image web:2 --reserve-cpu 1.75 --pre-deploy migrate");
    expect(hookOf(swarm)).toMatchObject({
      nodeId,
      spec: { resources: { reservations: { nanoCpus, memoryBytes: 2 ** 23 } } },
    });
  });

  test.each([
    ["service==cache", "node-2"],
    ["image==redis", "node-2"],
    ["service!=db", "node-2"],
    ["service!=/^(db|web)$/", "node-2"],
    ["image!=/^(web|postgres)$/", "node-2"],
    ["service==web,service==cache", "node-2"],
  ])("obeys %s", async (rule, nodeId) => {
    const swarm = aSwarm(2);
    await swarm.ctl("service create -d --name db --constraint node.id==node-1 postgres");
    await swarm.ctl(
      "service create -d --name cache --replicas 3 --constraint node.id==node-2 redis",
    );
    const flags = `--timeout 1m --pre-deploy migrate --affinity ${rule}`;
    await swarm.ctl(`service create --name web ${flags} web:1`);
    expect(hookOf(swarm)?.nodeId).toBe(nodeId);
    await swarm.ctl("service update web --timeout 1m --image web:2");
    expect(hookOf(swarm)?.nodeId).toBe(nodeId);
  });

  test("does not keep its service's tasks off its node", async () => {
    const swarm = aSwarm(1);
    await swarm.ctl("service create --name web --affinity service!=web -e V=1 web:1");
    const agent = swarm.swarm.agents.get("node-1");
    Object.assign(agent?.conduct ?? {}, { ailing: { has: (name: string) => name !== "web" } });
    await swarm.ctl("service update -d web --env-add V=2 --pre-deploy migrate");
    swarm.advance(1000);
    agent?.exit(swarm.tasksOf("web")[0]?.id ?? "", "FAILED");
    swarm.advance(10_000);
    expect([running(swarm, "web"), hookOf(swarm)?.status.state]).toEqual(["V=1", "STARTING"]);
  });
});

describe("a hook without a node", () => {
  const reason = "insufficient resources on 1 node";
  const slow = "--pre-deploy migrate --pre-deploy-timeout 20s --reserve-cpu 3";
  const compose = `services:
  web:
    image: web:1
    x-pre_deploy: {command: [migrate], timeout: 20s}
    deploy: {resources: {reservations: {cpus: "3"}}}`;

  test.each([
    ["web", `service update web --image web:2 ${slow}`],
    ["api", `service create --name api ${slow} api:1`],
    ["shop_web", "stack deploy"],
  ])("shows the reason and no log: %s, %s", async (name, line) => {
    const swarm = aSwarm(1);
    await swarm.ctl("service create --name web web:1");
    const questions = ["job ls", "service ps", "task why"].map((verb) => `${verb} ${name}`);
    const ask = (startsAfterMs: number) => questions.map((one) => ({ line: one, startsAfterMs }));
    const results = await swarm.runTogether([
      { line, files: { "compose.yaml": compose } },
      ...ask(3000),
      ...ask(30_000),
    ]);
    const outputs = results.map(({ stdout, stderr }) => (stdout + stderr).replace(/\s+/g, " "));
    expect(outputs[0]).toContain(`hook, which cannot start: no suitable node (${reason}`);
    for (const output of outputs) {
      expect(output).toContain(reason);
      expect(output).not.toContain("job logs");
    }
  });

  test("is canceled by a fix or a rollback", async () => {
    const swarm = aSwarm(1);
    await swarm.ctl("service create --name web web:1");
    const update = "service update web --pre-deploy migrate";
    await swarm.ctl(`${update} -d --image web:2 --reserve-cpu 3`);
    await swarm.ctl(`${update} --timeout 1m --image web:3 --reserve-cpu 1`);
    await swarm.ctl(`${update} -d --image web:4 --reserve-cpu 3`);
    await swarm.ctl("service rollback web");
    expect(await swarm.ctl("job ls web --format {{.Result}}")).toBe("replaced\n");
  });
});

describe("a service that others follow", () => {
  async function aFollowedCache(flags = "-e V=1"): Promise<Swarm> {
    const swarm = aSwarm(2);
    await swarm.ctl(`service create --name cache ${flags} redis:1`);
    await swarm.ctl("service create --name web --replicas 2 --affinity service==cache web:1");
    return swarm;
  }

  test.each([
    "-e V=1",
    "--update-order start-first",
    "--reserve-cpu 1.5",
    "--publish mode=host,published=80,target=80",
  ])("stays on its node in an update, with %s", async (flags) => {
    const swarm = await aFollowedCache(flags);
    for (const change of ["--env-add A=1", "--image redis:2"]) {
      await swarm.ctl(`service update cache --timeout 1m ${change}`);
      expect([swarm.nodes("cache"), swarm.nodes("web")]).toEqual(["1", "1 1"]);
    }
    expect(await swarm.ctl("service ps web")).not.toContain("service==cache");
  });

  test.each([
    ["-e V=1", "--constraint-add node.id==node-2"],
    ["--update-order start-first --reserve-cpu 1.5", "--image redis:2"],
  ])("leaves if it must, and its followers are reported: %s, %s", async (flags, change) => {
    const swarm = await aFollowedCache(flags);
    await swarm.ctl(`service update cache --timeout 1m ${change}`);
    const questions = ["service ps web", "task why web", "task why web.2"];
    for (const line of questions) {
      expect(await swarm.ctl(line)).toMatch(/node-1.*service==cache.*service rebalance web/s);
    }
    await swarm.ctl("service rebalance web");
    for (const line of questions) expect(await swarm.ctl(line)).not.toContain("service==cache");
  });
});
