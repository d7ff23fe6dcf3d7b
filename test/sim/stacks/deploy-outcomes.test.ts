// How `stack deploy` ends when tasks crash, when it is interrupted, and when another deployment runs beside it.
import { describe, expect, test } from "vitest";
import { stackRecords } from "../../../packages/spec/src/releases/index.ts";
import { listRecords } from "../../../packages/swarmd/src/core/records/records.ts";
import { type Command, DeployWorld } from "./deploy-world.ts";

function deploy(services: string, flags = "", more: Command["files"] = {}): Command {
  const files = { "compose.yaml": `services: ${services}`, ...more };
  return { line: `stack deploy ${flags} shop`, files };
}

function listRunning({ view }: DeployWorld): readonly string[] {
  return view
    .find("task", { by: "task-state", state: "RUNNING" })
    .map(({ serviceAnnotations, spec }) => `${serviceAnnotations.name} ${spec.container?.image}`)
    .sort();
}

const crashing = "image: box:2, command: ['false']";

describe("a crash loop", () => {
  test("ends the wait with the task's last log lines, each time", async () => {
    const world = new DeployWorld();
    for (let attempt = 1; attempt <= 3; attempt += 1) {
      const { exitCode, stderr, elapsedMs } = await world.run(deploy(`{web: {${crashing}}}`));
      expect([exitCode, elapsedMs < 45_000]).toEqual([7, true]);
      expect(stderr).toMatch(
        /^Error: .*\n {2}Last log lines of shop_web .*\n {4}cannot open \?\[2Jconfig\n/m,
      );
      expect(stderr).toContain("Error: service shop_web is down, and keeps crashing");
    }
  });

  test("is seen while another service still waits for a node", async () => {
    const stuck = "a: {image: box, deploy: {placement: {constraints: [node.labels.x==y]}}}";
    const { exitCode } = await new DeployWorld().run(deploy(`{${stuck}, web: {${crashing}}}`));
    expect(exitCode).toBe(7);
  });

  test("is tolerated while another service is starting", async () => {
    const world = new DeployWorld();
    const startMs = world.swarm.now;
    const setAiling = (names: readonly string[]) => {
      for (const agent of world.swarm.agents.values()) agent.conduct.ailing = new Set(names);
    };
    setAiling(["shop_db"]);
    world.onStep = () => {
      if (world.swarm.now - startMs < 120_000) return;
      setAiling([]);
      world.isCauseFixed = true;
    };
    const { exitCode, stderr } = await world.run(deploy(`{db: {image: db}, web: {${crashing}}}`));
    expect(exitCode, stderr).toBe(0);
  });
});

describe("a paused update", () => {
  const three = (service: string) =>
    deploy(`{web: {${service}, deploy: {replicas: 3, update_config: {delay: 5s}}}}`);

  test("fails again without costing another replica, and resumes when its cause is fixed", async () => {
    const world = new DeployWorld();
    await world.run(three("image: box:1"));
    expect((await world.run(three(crashing))).exitCode).toBe(7);
    for (let attempt = 1; attempt <= 8; attempt += 1) {
      world.advance(1000);
      expect(await world.run(three(crashing))).toMatchObject({ exitCode: 7, writes: [] });
    }
    expect(listRunning(world).filter((task) => task.endsWith("box:1"))).toHaveLength(2);
    world.isCauseFixed = true;
    world.advance(20_000);
    const { exitCode, stdout } = await world.run(three(crashing));
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining("resumes the paused update")]);
    expect(listRunning(world)).toEqual(Array(3).fill("shop_web box:2"));
  });

  test("of a stack rollback resumes with the next one, once its cause is fixed", async () => {
    const world = new DeployWorld();
    world.isCauseFixed = true;
    for (const service of [crashing, "image: box:3"]) await world.run(three(service));
    world.isCauseFixed = false;
    const rollback = { line: "stack rollback shop", files: {} };
    for (let attempt = 1; attempt <= 3; attempt += 1)
      expect((await world.run(rollback)).exitCode).toBe(7);
    expect(listRunning(world).filter((task) => task.endsWith("box:3"))).toHaveLength(2);
    world.isCauseFixed = true;
    world.advance(60_000);
    const { exitCode, stderr } = await world.run(rollback);
    expect(exitCode, stderr).toBe(0);
    expect(listRunning(world)).toEqual(Array(3).fill("shop_web box:2"));
  });
});

test("a permanently failed task runs again", async () => {
  const world = new DeployWorld();
  const once = deploy(`{web: {${crashing}, restart: "no"}}`);
  expect((await world.run(once)).exitCode).toBe(7);
  expect((await world.run(once)).exitCode).toBe(7);
  world.isCauseFixed = true;
  expect((await world.run(once)).exitCode).toBe(0);
});

test.each(["global", "replicated"])(
  "a drained node does not count as a failure of a %s service",
  async (mode) => {
    const world = new DeployWorld();
    const command = deploy(`{web: {image: box, restart: on-failure, deploy: {mode: ${mode}}}}`);
    await world.run(command);
    for (const node of ["node-1", "node-2"]) {
      await world.run({ line: `node update --availability drain ${node}` });
      world.advance(20_000);
      const { exitCode, stderr } = await world.run(command);
      expect(exitCode, stderr).toBe(0);
      expect(listRunning(world)).toEqual(["shop_web box"]);
      await world.run({ line: `node update --availability active ${node}` });
    }
  },
);

test("a service that waits for its next scheduled run is ready", async () => {
  const world = new DeployWorld();
  const command = deploy("{backup: {image: box, deploy: {restart_policy: {delay: 24h}}}}");
  await world.run(command);
  for (const agent of world.swarm.agents.values()) {
    for (const id of agent.tasks.keys()) agent.exit(id, "COMPLETE");
  }
  world.advance(10_000);
  expect(await world.run(command)).toMatchObject({ exitCode: 0, writes: [] });
});

test("more services than fit in one watch are awaited, and removed", async () => {
  const world = new DeployWorld();
  const services = Array.from({ length: 110 }, (_, index) => `s${index}: {image: box}`);
  expect((await world.run(deploy(`{${services}}`))).exitCode).toBe(0);
  expect(listRunning(world)).toHaveLength(110);
  const { exitCode, stderr } = await world.run({ line: "stack rm shop" });
  expect([exitCode, stderr, world.view.count("task")]).toEqual([0, "", 0]);
});

test("an unchanged dependency that is not running blocks its dependents", async () => {
  const world = new DeployWorld();
  await world.run(deploy(`{db: {${crashing}}}`, "-d"));
  const web = "web: {image: box, depends_on: {db: {condition: service_healthy}}}";
  const { exitCode, writes } = await world.run(deploy(`{db: {${crashing}}, ${web}}`));
  expect([exitCode, writes.includes("CreateService")]).toEqual([7, false]);
});

test("an optional dependency that fails blocks nothing, but fails the deployment", async () => {
  const world = new DeployWorld();
  const web = "web: {image: box, depends_on: {db: {condition: service_healthy, required: false}}}";
  const { exitCode } = await world.run(deploy(`{db: {${crashing}}, ${web}}`));
  expect([exitCode, listRunning(world)]).toEqual([7, ["shop_web box"]]);
});

test("--timeout applies to the whole deployment", async () => {
  const after = (name: string) =>
    `{image: box, depends_on: {${name}: {condition: service_healthy}}}`;
  const chain = `{a: {image: box}, b: ${after("a")}, c: ${after("b")}, d: ${after("c")}}`;
  const { exitCode, elapsedMs } = await new DeployWorld().run(deploy(chain, "--timeout 12s"));
  expect(exitCode).toBe(9);
  expect(elapsedMs).toBeLessThanOrEqual(13_000);
});

test("a deployment without changes does not wait for tasks that have long been running", async () => {
  const world = new DeployWorld();
  await world.run(deploy("{web: {image: box}}"));
  expect(await world.run(deploy("{web: {image: box}}"))).toMatchObject({
    exitCode: 0,
    elapsedMs: 0,
  });
});

test("a restart left pending by an interrupted deployment runs once, in the next", async () => {
  const web = "web: {image: box, depends_on: {db: {condition: service_healthy, restart: true}}}";
  const withDb = (image: string) => deploy(`{db: {image: '${image}'}, ${web}}`);
  const world = new DeployWorld();
  await world.run(withDb("db:1"));
  const isKilled: Command["isKilled"] = (writes) => writes.includes("UpdateService");
  expect((await world.run({ ...withDb("db:2"), isKilled })).exitCode).toBeUndefined();
  const { exitCode, stdout } = await world.run(withDb("db:2"));
  expect([exitCode, stdout]).toEqual([
    0,
    expect.stringContaining("shop_web  forced restart; replaces tasks"),
  ]);
  expect((await world.run(withDb("db:2"))).writes).toEqual([]);
  const { stdout: config } = await world.run({ line: "stack config shop" });
  expect(config).not.toContain("swarmkit.ts");
});

test("a migration that is still running is waited for, and not started again", async () => {
  const world = new DeployWorld();
  const web =
    "web: {image: box, depends_on: {migrate: {condition: service_completed_successfully}}}";
  const command = deploy(`{migrate: {image: box}, ${web}}`);
  await world.run(command);
  const agents = [...world.swarm.agents.values()];
  for (const { conduct } of agents) conduct.ailing = new Set(["shop_migrate"]);
  await world.run({ ...command, isKilled: (writes) => writes.includes("UpdateService") });
  world.onStep = () => {
    for (const { conduct } of agents) conduct.ailing = new Set();
  };
  expect(await world.run(command)).toMatchObject({ exitCode: 0, writes: [] });
  expect((await world.run(command)).writes).toEqual(["UpdateService", "CreateResource"]);
});

describe("--prune", () => {
  test("keeps a renamed service until its successor runs", async () => {
    const world = new DeployWorld();
    await world.run(deploy("{web: {image: box:1}}"));
    expect((await world.run(deploy(`{www: {${crashing}}}`, "--prune"))).exitCode).toBe(7);
    expect(listRunning(world)).toContain("shop_web box:1");
  });

  test("keeps one with a reservation while a migration fails", async () => {
    const world = new DeployWorld();
    const reserving = "image: box:1, deploy: {resources: {reservations: {cpus: '0.001'}}}";
    await world.run(deploy(`{old: {${reserving}}}`));
    const worker = `worker: {${reserving}, depends_on: {db: {condition: service_healthy}}}`;
    expect((await world.run(deploy(`{db: {${crashing}}, ${worker}}`, "--prune"))).exitCode).toBe(7);
    expect(listRunning(world)).toContain("shop_old box:1");
  });

  test("removes it first when both would write to one volume", async () => {
    const world = new DeployWorld();
    const using = (key: string) => `{${key}: {image: db, volumes: ['data:/d']}}\nvolumes: {data: }`;
    await world.run(deploy(using("db")));
    const { writes } = await world.run(deploy(using("postgres"), "--prune"));
    expect(writes.slice(-3, -1)).toEqual(["RemoveService", "CreateService"]);
  });
});

describe("a published port", () => {
  const on = (port: number) => `{image: box, ports: ['${port}:80']}`;

  test("moves to another service with one update of each", async () => {
    const world = new DeployWorld();
    await world.run(deploy(`{app: ${on(8080)}, web: ${on(8081)}}`));
    const { exitCode, writes } = await world.run(deploy(`{app: ${on(8081)}, web: {image: box}}`));
    expect([exitCode, writes.filter((one) => one === "UpdateService").length]).toEqual([0, 2]);
  });

  test("is swapped", async () => {
    const world = new DeployWorld();
    await world.run(deploy(`{app: ${on(8080)}, web: ${on(8081)}}`));
    const { exitCode, stderr } = await world.run(deploy(`{app: ${on(8081)}, web: ${on(8080)}}`));
    expect(exitCode, stderr).toBe(0);
    const [app] = world.view.find("service", { by: "name", name: "shop_app" });
    expect(app?.endpoint?.ports).toMatchObject([{ publishedPort: 8081 }]);
  });
});

describe("a secret", () => {
  const using = (password: string) =>
    deploy("{web: {image: box, secrets: [key]}}\nsecrets: {key: {file: key}}", "", {
      key: password,
    });
  const listData = ({ view }: DeployWorld) =>
    view
      .find("secret", { by: "all" })
      .map(({ spec }) => Buffer.from(spec.data).toString())
      .sort();

  test("keeps only the versions of the last three deployments", async () => {
    const world = new DeployWorld();
    for (const password of ["0", "1", "2"]) await world.run(using(password));
    expect((await world.run(using("3"))).stdout).toMatch(/^- secret +shop_key +old version$/m);
    expect(listData(world)).toEqual(["1", "2", "3"]);
    expect((await world.run(using("3"))).writes).toEqual([]);
  });

  test.each([false, true])(
    "from Docker's client is compared (older manager: %s)",
    async (lacksDryRun) => {
      const world = new DeployWorld();
      // The requests of `docker stack deploy`.
      const { call } = world.connect();
      const labels = { "com.docker.stack.namespace": "shop" };
      const { secret } = await call("CreateSecret", {
        spec: { annotations: { name: "shop_key", labels }, data: Buffer.from("1") },
      });
      const file = { name: "key", uid: "0", gid: "0" };
      const secrets = [{ secretId: secret.id, secretName: "shop_key", file }];
      const { service } = await call("CreateService", {
        spec: {
          annotations: { name: "shop_web", labels },
          task: { container: { image: "box", secrets } },
          replicated: { replicas: 1 },
        },
      });
      await call("RemoveService", { serviceId: service.id });
      const { exitCode, stdout, stderr } = await world.run({ ...using("2"), lacksDryRun });
      expect(exitCode, stderr).toBe(0);
      expect(`${stdout}${stderr}`).toContain(lacksDryRun ? "may have changed" : "new version");
      expect(listData(world)).toEqual(["2"]);
    },
  );
});

test("new registry credentials are stored without replacing tasks", async () => {
  const world = new DeployWorld();
  const withLogin = (token: string, replicas: number): Command => ({
    ...deploy(
      `{web: {image: r.example/box, deploy: {replicas: ${replicas}}}}`,
      "--with-registry-auth",
    ),
    logins: { "r.example": token },
  });
  await world.run(withLogin("first", 1));
  for (const [token, replicas] of [
    ["second", 1],
    ["third", 2],
  ] as const) {
    const { exitCode, stderr } = await world.run(withLogin(token, replicas));
    expect(exitCode, stderr).toBe(0);
    const [service] = world.view.find("service", { by: "all" });
    expect(service?.spec.task.container?.pullOptions?.registryAuth).toBe(token);
    expect(world.view.count("task")).toBe(replicas);
  }
});

test("network_mode: host puts the task on the host network", async () => {
  const world = new DeployWorld();
  const command = deploy("{web: {image: box, network_mode: host}}");
  expect((await world.run(command)).exitCode).toBe(0);
  const [task] = world.view.find("task", { by: "all" });
  expect(task?.networks[0]?.network?.spec.annotations.name).toBe("host");
  expect((await world.run(command)).writes).toEqual([]);
});

describe.each(["", "-d"])("two deployments at once %s", (flags) => {
  const file = (version: number) =>
    deploy(
      `{a: {image: 'box:${version}', configs: [site]}, b: {image: 'box:${version}'}}\n` +
        `configs: {site: {content: '${version}'}}`,
      flags,
    );
  const seeds = Array.from({ length: 8 }, (_, index) => index);

  test.each(seeds)("of the same files both succeed (seed %i)", async (seed) => {
    const results = await new DeployWorld(seed).runTogether([file(1), file(1)]);
    expect(results.map(({ exitCode }) => exitCode)).toEqual([0, 0]);
  });

  test.each(seeds)("of different files leave one of them (seed %i)", async (seed) => {
    const world = new DeployWorld(seed);
    await world.run(file(1));
    const results = await world.runTogether([file(2), file(3)]);
    world.advance(60_000);
    const states = results.flatMap(({ exitCode, stderr }, index) => {
      if (exitCode === 0) return [[`shop_a box:${index + 2}`, `shop_b box:${index + 2}`]];
      expect([exitCode, stderr]).toEqual([5, expect.stringContaining("another deployment")]);
      return [];
    });
    expect(states).toContainEqual(listRunning(world));
  });
});

test("`stack rm` stops a deployment in progress", async () => {
  const world = new DeployWorld();
  const web = "web: {image: box, depends_on: {db: {condition: service_healthy}}}";
  await world.run(deploy("{db: {image: db}}", "-d"));
  const [deployed] = await world.runTogether([
    deploy(`{db: {image: db}, ${web}}`),
    { line: "stack rm shop", startsAfterMs: 2000 },
  ]);
  expect([deployed?.exitCode, listRunning(world)]).toEqual([5, []]);
  expect(world.view.find("resource", { by: "all" })).toMatchObject([
    { id: "swarmkit.ts.deployment.shop" },
    { id: "swarmkit.ts.ownership/service/shop_db/shop" },
  ]);
});

test("a global service's crash on a node that is then drained does not fail a detached deployment", async () => {
  const world = new DeployWorld();
  await world.run(deploy(`{web: {${crashing}, deploy: {mode: global}}}`, "--detach"));
  world.advance(4000);
  expect(world.view.find("task", { by: "task-state", state: "FAILED" })).toHaveLength(2);
  world.isCauseFixed = true;
  await world.run({ line: "node update --availability drain node-2" });
  world.advance(120_000);
  const revisions = [...listRecords(world.view, stackRecords).values()];
  expect(revisions.map(({ outcome }) => outcome)).toEqual(["deployed"]);
});
