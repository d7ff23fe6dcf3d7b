// A file that works under Compose keeps its meaning, or the output names an edit. Each test makes that edit.
import { describe, expect, test } from "vitest";
import { expandContainer } from "../../../packages/swarmd/src/core/container/expand-container.ts";
import { DeployWorld } from "./deploy-world.ts";

function deploy(world: DeployWorld, services: string, rest = "", flags = "shop") {
  const files = { "compose.yaml": `services: {${services}}\n${rest}` };
  return world.run({ line: `stack deploy ${flags}`, files });
}

async function deployCleanly(...given: Parameters<typeof deploy>): Promise<void> {
  const { exitCode, stderr } = await deploy(...given);
  expect(exitCode, stderr).toBe(0);
  expect(stderr).not.toMatch(/^(Warning|Note)/m);
}

async function expectAdvice(world: DeployWorld, service: string, key: string): Promise<void> {
  for (const line of [`task why ${service}`, "status"])
    expect((await world.run({ line })).stdout.replace(/\s+/g, " "), line).toContain(key);
}

/** Tasks of the image `seed` exit with 0. Returns the start time of each run. */
function finishSeeds(world: DeployWorld, lifeMsOf: (run: number) => number): Map<string, number> {
  const starts = new Map<string, number>();
  world.onStep = () => {
    for (const agent of world.swarm.agents.values())
      for (const [id, { state, task }] of agent.tasks) {
        if (state !== "RUNNING" || !task.spec.container?.image.startsWith("seed")) continue;
        const start = starts.get(id) ?? world.swarm.now;
        starts.set(id, start);
        if (world.swarm.now - start >= lifeMsOf(starts.size)) agent.exit(id, "COMPLETE");
      }
  };
  return starts;
}

const box = "image: box, restart: always";
const listTasks = ({ view }: DeployWorld) => view.find("task", { by: "all" });

describe("a command that runs once", () => {
  const cases = [0, 2, 8, 90].flatMap((life) =>
    ["no", "on-failure"].map((it) => [life, it] as const),
  );
  test.each(cases)("for %is is reported until it has restart: %s", async (life, restart) => {
    const world = new DeployWorld(life);
    const runs = finishSeeds(world, () => life * 1000);
    for (const kind of ["Note", "Warning"]) {
      const { exitCode, stderr } = await deploy(world, "a: {image: seed}");
      expect(stderr).toMatch(new RegExp(`^${kind}: .*(?:\n  Fix: .*)?restart: "no"`, "m"));
      expect(exitCode).toBe(life < 5 ? 7 : 0);
      world.advance(100_000);
    }
    const before = runs.size;
    for (const version of [1, 1, 2]) {
      await deployCleanly(world, `a: {image: "seed:${version}", restart: "${restart}"}`);
      world.swarm.changeLeader();
      world.advance(100_000);
      expect(runs.size).toBe(before + version);
    }
  });

  test("does not succeed because one exit is reported late", async () => {
    const world = new DeployWorld();
    finishSeeds(world, (run) => (run === 3 ? 8000 : 0));
    const { stderr } = await deploy(world, "a: {image: seed}");
    expect(stderr).toMatch(
      /^Error: .* keeps rerunning its command.*\n(?: {2}Last .*\n {4}.*\n)? {2}Fix: .*restart: "no"/m,
    );
    await expectAdvice(world, "shop_a", 'restart: "no"');
  });

  test("may be confirmed to repeat", async () => {
    const world = new DeployWorld();
    finishSeeds(world, () => 60_000);
    await deploy(world, "a: {image: seed}");
    world.advance(100_000);
    await deployCleanly(world, "a: {image: seed, restart: always}");
  });

  test.each(["no", "on-failure"])("does not replace servers with restart: %s", async (restart) => {
    const world = new DeployWorld();
    finishSeeds(world, () => 0);
    await deployCleanly(world, `a: {image: box, restart: "${restart}"}`);
    expect((await deploy(world, `a: {image: seed, restart: "${restart}"}`)).exitCode).toBe(7);
  });
});

test.each([
  ["a crash loop", "", "shop"],
  ["a timeout", "", "--timeout 15s shop"],
  ["a paused update", "pause", "shop"],
  ["a rollback", "rollback", "shop"],
])("a slow starter is told about start_period after %s", async (_, action, flags) => {
  const world = new DeployWorld();
  for (const agent of world.swarm.agents.values())
    agent.enter = ({ spec }, state) =>
      state === "RUNNING" && spec.container?.healthcheck?.startPeriod?.seconds === 0
        ? "unhealthy container"
        : undefined;
  const base = `${box}, deploy: {update_config: {failure_action: ${action || "pause"}}}`;
  if (action) await deployCleanly(world, `a: {${base}}`);
  const { stderr } = await deploy(world, `a: {${base}, healthcheck: {test: up}}`, "", flags);
  expect(stderr).toMatch(/^Error: .*(?:\n .*)*start_period/m);
  await expectAdvice(world, "shop_a", "start_period");
  await deployCleanly(world, `a: {${base}, healthcheck: {test: up, start_period: 1m}}`);
});

describe("names", () => {
  test.each(["a.b", "A.b.c", ".a", "a.", "a..b", "a_", "v1.2"])("can all be %s", async (name) => {
    const world = new DeployWorld(1, [{ id: "one" }]);
    const services = `${name}: {${box}, container_name: my.box, networks: {${name}: {aliases: [x.y]}},
      volumes: [{type: volume, source: ${name}, target: /v}], secrets: [${name}], configs: [${name}]}`;
    const data = `{${name}: {file: compose.yaml}}`;
    const rest = `networks: {${name}: {}}\nvolumes: {${name}: {}}\nsecrets: ${data}\nconfigs: ${data}`;
    await deployCleanly(world, services, rest);
    await deployCleanly(world, services, rest);
    const [task, ...others] = listTasks(world);
    expect(others).toEqual([]);
    const names = [name, "my.box", "x.y"].flatMap((it) => [it, `${it}.shop_${name}`]);
    expect(task.networks[0].aliases.toSorted()).toEqual(names.sort());
    expect(task.spec.container?.mounts[0].source).toBe(`shop_${name}`);
  });

  test.each([
    [`a.b: {${box}}, a-b: {${box}}`, ""],
    [`a: {${box}, networks: [a.b]}, b: {${box}, networks: [a-b]}`, "networks: {a.b: {}, a-b: {}}"],
  ])("are never merged: %s", async (services, rest) => {
    const { stderr, writes } = await deploy(new DeployWorld(), services, rest);
    expect(stderr).toContain("shop_a-b, is also that of");
    expect(writes).toEqual([]);
  });

  test("of a shared network work in both stacks, and a common alias is reported once", async () => {
    const world = new DeployWorld();
    await deployCleanly(world, `a: {${box}}`, "networks: {default: {name: a.net}}", "blog");
    const rest = "networks: {default: {name: a.net, external: true}}";
    expect((await deploy(world, `a: {${box}}`, rest)).stderr).toContain("resolves to two services");
    await deployCleanly(world, `a: {${box}}`, rest);
  });
});

test.each(["80:80", "127.0.0.1:80:80"])("port %s on the bridge network", async (port) => {
  const world = new DeployWorld(1, [{ id: "one" }]);
  const on = (ports: string) => `a: {${box}, network_mode: bridge, ports: [${ports}]}`;
  const portsOf = (name: string) =>
    world.view.find("service", { by: "name", name })[0].spec.endpoint?.ports;
  await deployCleanly(world, on(""));
  expect((await deploy(world, on(`"${port}"`))).stderr).toMatch(/^Warning: .*mode: host/m);
  expect(listTasks(world)).toHaveLength(1);
  await deployCleanly(world, on("{target: 80, published: 81, mode: host}"));
  await deployCleanly(world, on(`"${port}"`), "", "--detach blog");
  for (const name of ["shop_a", "blog_a"])
    expect(portsOf(name)).toMatchObject([{ publishMode: "HOST" }]);
});

test.each(["{{x}}", "{{", "{{ .a }}-{{b}}"])("a variable can have the value %s", async (value) => {
  const world = new DeployWorld();
  await deployCleanly(world, `a: {${box}, environment: ["T=${value}"]}`);
  const [task] = listTasks(world);
  const node = world.view.get("node", task.nodeId).description;
  expect(expandContainer(task, task.spec.container, node)).toMatchObject({
    value: { env: [`T=${value}`] },
  });
});

const sidecar = "}, b: {image: box, network_mode: 'service:a',";

// «before|after» marks the edit that the remedy asks for.
test.each([
  ["set pull_policy: missing", "build: .«|, pull_policy: missing»"],
  ["remove one of the two", "«deploy: {restart_policy: {}}|»"],
  ["already open there; remove it", "network_mode: host, «ports: [80]|»"],
  ["nothing can reach their ports; remove it", "network_mode: none, «ports: [80]|»"],
  ["move the labels", "«|deploy: {»labels: [caddy=a.test]«|}»"],
  ["remove the variant", "platform: linux/arm«/v7|»"],
  [
    "per_replica: true",
    "scale: 2, volumes: ['/v:/v'], pre_start: [{command: x«|, per_replica: true»}]",
  ],
  ["otherwise restart: always", `${sidecar} «|restart: always»`],
  ["otherwise to any", `${sidecar} deploy: {restart_policy: {condition: «on-failure|any»}}`],
  ["move the attempts", `${sidecar} deploy: {restart_policy: {«delay: 1s|»}}`],
  ["literal dollar sign", "command: '«|$»$UNSET'"],
  ["in quotes", "environment: {A: «&x |'&x'»}"],
  [
    "fix the constraints",
    "deploy: {mode: global, placement: {constraints: [node.id==node-«9|1»]}}",
  ],
  ["remove the address", "ports: [{target: 80, «host_ip: 10.0.0.1|mode: host»}]"],
  ["remove it, and include", "«domainname: b|hostname: a.b»"],
  ["use 0440", "configs: [{source: c, mode: «|0»440}]", "configs: {c: {content: x}}"],
  ["remove driver", "", "networks: {default: {«driver: bridge|»}}"],
  ["remove it", "", "networks: {default: {driver_opts: {«com.docker.network.bridge.name: b|»}}}"],
  ["add external: true", "", "networks: {default: {name: made«|, external: true»}}"],
  [
    "remove this setting",
    "",
    "networks: {default: {name: made, external: true«, internal: true|»}}",
  ],
  ["move it directly", "«|x-pre_deploy: {command: x}»", "«x-pre_deploy: {command: x}|»"],
  [
    "its own volume",
    `volumes: ['v:/v']}, b: {${box}, volumes: ['«v|w»:/v']`,
    "volumes: {v: {}, w: {}}",
  ],
])("the warning ends after its remedy: %s", async (remedy, keys, rest = "") => {
  const world = new DeployWorld(1, [{ id: "node-1" }]);
  await world.run({ line: "network create --driver overlay --name made" });
  const warningsOf = async (side: string) => {
    const pick = (text: string) => text.replace(/«(.*?)\|(.*?)»/g, side);
    const { exitCode, stderr } = await deploy(
      world,
      pick(`a: {${box}, ${keys}}`),
      pick(rest),
      "--detach --lenient shop",
    );
    expect(exitCode, stderr).toBe(0);
    return stderr.split("\n").filter((line) => line.startsWith("Warning"));
  };
  expect(await warningsOf("$1")).toContainEqual(expect.stringContaining(remedy));
  expect(await warningsOf("$2")).not.toContainEqual(expect.stringContaining(remedy));
  expect(await warningsOf("$2")).toEqual([]);
});
