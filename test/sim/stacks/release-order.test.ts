// A stack is released as a whole: what its hooks need, then the hooks, then everything else.
import { describe, expect, test } from "vitest";
import { isWanted } from "../../../packages/spec/src/index.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { Swarm } from "./user-swarm.ts";

const toFiles = (services) => ({ "compose.yaml": JSON.stringify({ services }) });
const hook = (command) => ({ "x-pre_deploy": { command: [command] } });
const canary = { deploy: { replicas: 2, labels: { "swarmkit.ts.update-canary": "1" } } };

class StackSwarm extends Swarm {
  /** Tasks in the order of their creation, as `web app:1` or `web-hook app:1`. */
  started = [];
  isOlder = false;
  #seen = new Set();

  onStep = () => {
    for (const { id, serviceAnnotations, spec } of this.view.find("task", { by: "all" })) {
      const name = serviceAnnotations.name.replace("shop_", "").replace(/-pre-deploy.*/, "-hook");
      if (!this.#seen.has(id)) this.started.push(`${name} ${spec.container.image}`);
      this.#seen.add(id);
    }
  };

  async deploy(services, exitCode = 0, flags = "") {
    this.started = [];
    const output = await this.ctl(`stack deploy ${flags} shop`, toFiles(services), exitCode);
    this.advance(30_000);
    return output;
  }

  service(name) {
    return this.view.find("service", { by: "name", name: `shop_${name}` })[0];
  }

  ports(name) {
    return this.service(name).endpoint?.ports.map(({ publishedPort }) => publishedPort) ?? [];
  }

  extendHandlers(handlers) {
    const refuse = () => {
      throw new RpcError("UNIMPLEMENTED", "unknown method");
    };
    const promoteOne = (request) => handlers.PromoteUpdate({ ...request, otherServiceIds: [] });
    return this.isOlder
      ? { ...handlers, StageService: refuse, PromoteUpdate: promoteOne }
      : handlers;
  }
}

const shop = (version, webHook = "migrate", apiHook = "migrate") => ({
  worker: { image: `app:${version}`, depends_on: ["db"] },
  queue: { image: `app:${version}` },
  web: { image: `app:${version}`, depends_on: ["db", "queue"], ...hook(webHook) },
  api: { image: `api:${version}`, depends_on: ["web"], ...hook(apiHook) },
  db: { image: `db:${version}` },
});

describe.each(["", "-d"])("stack deploy %s", (flags) => {
  test("updates what the hooks need, runs them in order, and then updates the rest", async () => {
    const swarm = new StackSwarm();
    await swarm.deploy(shop(1), 0, flags);
    expect(swarm.started.at(-1)).toMatch(/^(worker|api) /);
    await swarm.deploy(shop(2), 0, flags);
    expect(swarm.started.slice(0, 3)).toEqual(["db db:2", "web-hook app:2", "api-hook api:2"]);
    expect(swarm.started.slice(3).sort()).toEqual([
      "api api:2",
      "queue app:2",
      "web app:2",
      "worker app:2",
    ]);
  });

  test("changes no service if the last hook fails, and a rollback succeeds", async () => {
    const swarm = new StackSwarm();
    await swarm.deploy(shop(1));
    const output = await swarm.deploy(shop(2, "migrate", "false"), 7, flags);
    expect(output).toContain("'swarmctl stack rollback shop'");
    expect(output).not.toContain("service rollback");
    expect(swarm.started).toEqual(["db db:2", "web-hook app:2", "api-hook api:2"]);
    await swarm.ctl("stack rollback shop");
    expect(swarm.started.slice(3)).toEqual(["db db:1"]);
  });
});

test("a fix runs only the hook that has failed", async () => {
  const swarm = new StackSwarm();
  await swarm.deploy(shop(1));
  await swarm.deploy(shop(2, "migrate", "false"), 7);
  await swarm.deploy(shop(2));
  expect(swarm.started.filter((it) => it.includes("hook"))).toEqual(["api-hook api:2"]);
  expect(swarm.images("shop_web")).toBe("app:2");
});

test.each([1, 2, 3, 4, 5, 6, 7])(
  "a deployment that is killed after %i service writes can be finished",
  async (count) => {
    const swarm = new StackSwarm();
    await swarm.deploy(shop(1));
    swarm.started = [];
    const isKilled = (writes) => writes.filter((it) => /Service$|Update$/.test(it)).length >= count;
    await swarm.run({ line: "stack deploy shop", files: toFiles(shop(2)), isKilled });
    swarm.advance(60_000);
    const first = swarm.started;
    await swarm.deploy(shop(2));
    const all = [...first, ...swarm.started];
    expect(all.slice(0, 3)).toEqual(["db db:2", "web-hook app:2", "api-hook api:2"]);
    expect(all).toHaveLength(7);
  },
);

test("a service that a hook must run beside is deployed before the hook", async () => {
  const swarm = new StackSwarm();
  const deploy = { labels: { "swarmkit.ts.affinity": "service==cache" } };
  const api = { image: "api:1", depends_on: ["web"], ...hook("migrate") };
  await swarm.deploy({
    web: { image: "app:1", deploy, ...hook("migrate") },
    api,
    cache: { image: "cache:1" },
  });
  expect(swarm.nodes("shop_web")).toBe(swarm.nodes("shop_cache"));
});

test("a renamed service keeps its port until its successor's hook has passed", async () => {
  const swarm = new StackSwarm();
  await swarm.deploy({ web: { image: "app:1", ports: ["80:80"] } });
  const next = (command) => ({ site: { image: "app:2", ports: ["80:80"], ...hook(command) } });
  await swarm.deploy(next("false"), 7, "--prune");
  expect([swarm.ports("web"), swarm.images("shop_web")]).toEqual([[80], "app:1"]);
  await swarm.deploy(next("migrate"), 0, "--prune");
  expect([swarm.ports("site"), swarm.service("web")]).toEqual([[80], undefined]);
  expect(swarm.started).toEqual(["site-hook app:2", "site app:2"]);
});

test("a port moves from a service with a hook only after the hook has passed", async () => {
  const swarm = new StackSwarm();
  await swarm.deploy({ web: { image: "app:1", ports: ["80:80"] } });
  const proxy = { image: "proxy:1", ports: ["80:80"] };
  await swarm.deploy({ web: { image: "app:2", ...hook("false") }, proxy }, 7);
  expect(swarm.ports("web")).toEqual([80]);
  await swarm.deploy({ web: { image: "app:2", ...hook("migrate") }, proxy });
  expect([swarm.ports("web"), swarm.ports("proxy")]).toEqual([[], [80]]);
});

test.each(["", "-d"])("a rename and its rollback %s never run two writers", async (flag) => {
  const swarm = new StackSwarm();
  const deploy = (name) => {
    const services = { [name]: { image: "db:1", volumes: ["data:/data"] } };
    const files = { "compose.yaml": JSON.stringify({ services, volumes: { data: {} } }) };
    return swarm.ctl(`stack deploy ${flag} --prune shop`, files);
  };
  const counts = new Set();
  swarm.onStep = () => counts.add(swarm.view.find("task", { by: "all" }).length);
  for (const name of ["db", "pg"]) {
    await deploy(name);
    swarm.advance(30_000);
  }
  await swarm.ctl(`stack rollback ${flag} -y shop`);
  swarm.advance(30_000);
  expect([Math.max(...counts), swarm.images("shop_db")]).toEqual([1, "db:1"]);
});

test.each([0, 60_000])("a rollback that timed out %i ms ago can be repeated", async (elapsedMs) => {
  const swarm = new StackSwarm();
  const deploy = { replicas: 2, rollback_config: { delay: "10s" } };
  for (const image of ["app:1", "app:2"]) await swarm.deploy({ web: { image, deploy } });
  await swarm.ctl("stack rollback --timeout 3s shop", {}, 9);
  swarm.advance(elapsedMs);
  await swarm.ctl("stack rollback shop");
  expect(swarm.images("shop_web")).toBe("app:1 app:1");
});

test("a change of mode does not remove a service before its hook", async () => {
  const swarm = new StackSwarm();
  await swarm.deploy({ web: { image: "app:1" } });
  const web = { image: "app:2", deploy: { mode: "global" }, ...hook("false") };
  expect(await swarm.deploy({ web }, 1)).toContain("removed before its pre-deploy hook has run");
  expect(swarm.images("shop_web")).toBe("app:1");
});

test("a dependency that shares its code with a hook's service waits for the hook", async () => {
  const swarm = new StackSwarm();
  const pair = (VERSION, command) => ({
    worker: { image: "app:1", environment: { VERSION } },
    web: { image: "app:1", environment: { VERSION }, depends_on: ["worker"], ...hook(command) },
  });
  await swarm.deploy(pair("1", "migrate"));
  await swarm.deploy(pair("2", "false"), 7);
  expect(swarm.started).toEqual(["web-hook app:1"]);
});

test.each(["resume shop_web", "update shop_web --limit-memory 64M"])(
  "service %s does not release a part of a failed deployment",
  async (command) => {
    const swarm = new StackSwarm();
    await swarm.deploy(shop(1));
    await swarm.deploy(shop(2, "migrate", "false"), 7);
    expect(await swarm.ctl(`service ${command}`, {}, 1)).toContain("stack rollback shop");
    await swarm.ctl("service scale shop_web=2 shop_api=2");
    expect([swarm.images("shop_web"), swarm.images("shop_api")]).toEqual([
      "app:1 app:1",
      "api:1 api:1",
    ]);
  },
);

test("a timeout during a hook says that the deployment is unfinished", async () => {
  const swarm = new StackSwarm();
  await swarm.deploy(shop(1));
  expect(await swarm.deploy(shop(2), 9, "--timeout 1s")).toContain("run the same command");
});

describe("the old version keeps its peers", () => {
  async function deployOn(swarm, name, web, exitCode) {
    const services = { db: { image: "db:1" }, web: { image: "app:1", depends_on: ["db"], ...web } };
    const text = JSON.stringify({ services, networks: { default: { name } } });
    const output = await swarm.ctl("stack deploy shop", { "compose.yaml": text }, exitCode);
    const { networks } = swarm.service("db").spec.task;
    const names = networks.map(({ target }) => swarm.view.get("network", target));
    return { output, networks: names.map(({ spec }) => spec.annotations.name) };
  }

  test("on their old network until the hook has passed", async () => {
    const swarm = new StackSwarm();
    await deployOn(swarm, "old", {}, 0);
    for (const _ of [1, 2])
      expect((await deployOn(swarm, "new", hook("false"), 7)).networks).toEqual(["new", "old"]);
    expect((await deployOn(swarm, "new", hook("migrate"), 0)).networks).toEqual(["new"]);
  });

  test("during a canary, or the deployment is rejected", async () => {
    const swarm = new StackSwarm();
    await deployOn(swarm, "old", canary, 0);
    expect(await deployOn(swarm, "new", canary, 1)).toEqual({
      output: expect.stringContaining("attach shop_db to both networks"),
      networks: ["old"],
    });
  });

  test("that are renamed, or the deployment is rejected", async () => {
    const swarm = new StackSwarm();
    const pair = (name, more = {}) => ({
      [name]: { image: "db:1", ports: ["5432:5432"], ...more },
      web: { image: `app:${name}`, depends_on: [name], ...hook("migrate") },
    });
    await swarm.deploy(pair("db"));
    expect(await swarm.deploy(pair("pg"), 1, "--prune")).toContain("the network alias db");
    await swarm.deploy(pair("pg", { networks: { default: { aliases: ["db"] } } }), 0, "--prune");
  });

  test("that are pruned, until the canaries are promoted", async () => {
    const swarm = new StackSwarm();
    await swarm.deploy({ web: { image: "app:1", ...canary }, cache: { image: "cache:1" } });
    const next = { web: { image: "app:2", ...canary } };
    expect(await swarm.deploy(next, 0, "--prune")).toContain("shop_cache is kept");
    await swarm.ctl("stack promote shop");
    expect(swarm.images("shop_cache")).toBe("cache:1");
    await swarm.deploy(next, 0, "--prune");
    expect(swarm.service("cache")).toBeUndefined();
    await swarm.ctl("stack rollback shop");
    expect([swarm.images("shop_web"), swarm.images("shop_cache")]).toEqual([
      "app:1 app:1",
      "cache:1",
    ]);
  });
});

test("under an older manager, the other services still wait for the hooks", async () => {
  const swarm = Object.assign(new StackSwarm(), { isOlder: true });
  await swarm.deploy(shop(1));
  await swarm.deploy(shop(2, "false"), 7);
  expect(swarm.started).toEqual(["db db:2", "web-hook app:2"]);
});

describe("stack promote", () => {
  const pair = (version, more = {}) => ({
    web: { image: `web:${version}`, ...canary },
    api: { image: `api:${version}`, ...canary, ...more },
  });

  test.each([false, true])("promotes all canaries (older manager: %s)", async (isOlder) => {
    const swarm = Object.assign(new StackSwarm(), { isOlder });
    await swarm.deploy(pair(1));
    expect(await swarm.deploy(pair(2))).toContain(
      "run 'swarmctl stack promote shop' or 'swarmctl stack rollback shop'",
    );
    await swarm.ctl("stack promote shop");
    expect([swarm.images("shop_web"), swarm.images("shop_api")]).toEqual([
      "web:2 web:2",
      "api:2 api:2",
    ]);
    expect(await swarm.ctl("stack promote shop", {}, 1)).toContain(
      "none of its services has canaries",
    );
  });

  test("promotes none if one has been rolled back", async () => {
    const swarm = new StackSwarm();
    await swarm.deploy(pair(1));
    await swarm.deploy(pair(2));
    await swarm.ctl("service rollback shop_api");
    expect(await swarm.ctl("stack promote shop", {}, 1)).toContain("was rolled back");
    expect(swarm.images("shop_web")).toContain("web:1");
    await swarm.ctl("stack promote --force shop");
    expect(swarm.images("shop_web")).toBe("web:2 web:2");
  });

  test("promotes none if one has failed", async () => {
    const swarm = new StackSwarm();
    await swarm.deploy(pair(1));
    await swarm.deploy(pair(2, { command: ["false"] }), 7);
    expect(await swarm.ctl("stack promote shop", {}, 1)).toContain("shop_api has a failed canary");
    swarm.advance(30_000);
    expect(swarm.images("shop_web")).toContain("web:1");
  });
});

describe("while an update is held", () => {
  async function hold(flags, exitCode) {
    const swarm = new Swarm();
    await swarm.ctl("service create --name web --replicas 4 web:1");
    await swarm.ctl(`service update web --image web:2 --replicas 2 ${flags}`, {}, exitCode);
    const count = () =>
      swarm.view.find("task", { by: "all" }).filter((it) => isWanted(it) && it.slot > 0).length;
    return { swarm, count };
  }

  test.each([
    ["--pre-deploy false", 7],
    ["--update-canary 1", 0],
  ])("by %s, only scaling changes the count, and a rollback keeps it", async (flags, exitCode) => {
    const { swarm, count } = await hold(flags, exitCode);
    expect(count()).toBe(4);
    for (const replicas of [2, 5]) {
      await swarm.ctl(`service scale -d web=${replicas}`);
      swarm.advance(10_000);
      expect(count()).toBe(replicas);
    }
    await swarm.ctl("service rollback web");
    expect(swarm.images("web")).toBe("web:1 web:1 web:1 web:1 web:1");
  });

  test("by a failed task, a new label does not resume it", async () => {
    const { swarm } = await hold("--args false", 7);
    const stateOf = () => swarm.view.find("service", { by: "all" })[0].updateStatus;
    const paused = stateOf();
    await swarm.ctl("service update -d web --label-add team=shop");
    expect(stateOf()).toEqual({ ...paused, state: "PAUSED" });
  });
});

test("a rolling update keeps the old network's virtual IP until it is complete", async () => {
  const swarm = new Swarm();
  for (const name of ["front", "back"]) await swarm.ctl(`network create --driver overlay ${name}`);
  await swarm.ctl(
    "service create --name web --replicas 2 --network front --update-delay 20s web:1",
  );
  const addresses = () => swarm.view.find("service", { by: "all" })[0].endpoint.virtualIps;
  const [old] = addresses();
  await swarm.ctl("service update -d web --network-rm front --network-add back");
  swarm.advance(10_000);
  expect(addresses()).toEqual([old, expect.anything()]);
  swarm.advance(60_000);
  expect(addresses()).toEqual([expect.not.objectContaining(old)]);
});

test.each(["app:1", "other:1"])(
  "a fenced service never exists beside its successor with %s",
  async (image) => {
    const swarm = new StackSwarm();
    const counts = [];
    const count = () => counts.push(swarm.view.find("service", { by: "all" }).length);
    swarm.extendHandlers = (handlers) =>
      Object.fromEntries(
        Object.entries(handlers).map(([name, handle]) => [
          name,
          (...values) => {
            count();
            return handle(...values);
          },
        ]),
      );
    const old = { image: "app:1", deploy: { labels: { "swarmkit.ts.stop-after": "20s" } } };
    await swarm.deploy({ old }, 0, "-d");
    expect(await swarm.deploy({ next: old }, 1, "-d")).toContain(
      "does not keep two services apart",
    );
    await swarm.deploy({ next: { ...old, image } }, 0, "-d --prune");
    expect(Math.max(...counts)).toBe(1);
    expect(swarm.service("next")).toBeDefined();
  },
);
