// The commands that know their project: the real swarmctl in a project's directory, against a real leader.
import { describe, expect, test } from "vitest";
import type { Service } from "../../../packages/proto/gen/types.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { addLeader } from "./add-leader.ts";
import { DatabaseHosts } from "./database-hosts.ts";
import { crashingCommand } from "./deploy-world.ts";
import { Swarm } from "./user-swarm.ts";

const labeled = (labels: object, more: object = {}) => ({ deploy: { labels, ...more } });
const reservations = { cpus: "0.1" };
const everyKind = {
  db: { image: "db:1" },
  web: { image: "web:1", depends_on: ["db"], scale: 2 },
  agent: { image: "agent:1", restart: "no", deploy: { mode: "global" } },
  api: {
    image: "api:1",
    ...labeled({ "swarmkit.ts.autoscale": "min=2,max=6,cpu=50" }, { resources: { reservations } }),
  },
  report: { image: "report:1", ...labeled({ "swarmkit.ts.cron": "*/20 * * * * *" }) },
  seed: { image: "seed:1", deploy: { mode: "replicated-job" } },
};

class Project extends Swarm {
  files: Record<string, string> = {};

  constructor() {
    super();
    addLeader(this.swarm);
  }

  write(services: object, more: object = {}): void {
    this.files["compose.yaml"] = JSON.stringify({ services, ...more });
  }

  type(line: string, exitCode = 0): Promise<string> {
    return this.ctl(line, this.files, exitCode);
  }

  service(key: string): Service {
    return this.view.find("service", { by: "name", name: `shop_${key}` })[0] as Service;
  }

  /** All that a stop and a start must leave as it was. */
  snapshot(keys: readonly string[]): object {
    return keys.map((key) => {
      const { jobStatus, previousSpec, spec } = this.service(key);
      return { jobStatus, previousSpec, spec, images: this.images(`shop_${key}`) };
    });
  }

  async histories(): Promise<string> {
    const lines = ["stack history", "service history web", "service history agent"];
    let text = "";
    for (const line of lines) text += await this.type(`${line} --format json`);
    return text;
  }
}

async function deployed(services: object, more: object = {}): Promise<Project> {
  const project = new Project();
  project.write(services, more);
  await project.type("deploy");
  return project;
}

describe("stop", () => {
  test("stops every kind of service without a problem, and start brings back exactly what ran", async () => {
    const project = await deployed(everyKind);
    project.write({ ...everyKind, web: { ...everyKind.web, image: "web:2" } });
    await project.type("deploy");
    await project.type("service scale web=3");
    await project.type("service update -d shop_api --autoscale min=4,max=6,cpu=50");
    await project.type("service update shop_api --autoscale min=2,max=6,cpu=50");
    const keys = Object.keys(everyKind);
    const [before, histories] = [project.snapshot(keys), await project.histories()];
    expect(project.tasksOf("shop_api")).toHaveLength(4);

    expect(await project.type("stop")).toMatch(/service shop_web\n.*service shop_db\n/s);
    const runs = project.names("service");
    project.swarm.changeLeader();
    project.addNode({ id: "node-3" });
    project.advance(90_000);
    for (const key of keys) expect(project.images(`shop_${key}`), key).not.toMatch(/^(?!seed)./);
    expect(project.names("service")).toEqual(runs);
    expect(await project.type("status")).not.toContain("shop_");
    expect((await project.type("ps")).match(/Stopped/g)).toHaveLength(5);
    expect(await project.type("stop")).toContain("No service is running");
    expect(await project.histories()).toBe(histories);

    await project.type("node update node-3 --availability pause");
    expect(await project.type("start")).toMatch(/service shop_db\n.*service shop_web\n/s);
    expect(project.snapshot(keys)).toEqual(before);
    expect(await project.histories()).toBe(histories);
    project.advance(25_000);
    expect(project.names("service")).not.toEqual(runs);
  });

  test.each(["deploy", "stack deploy", "restart", "start web agent api"])(
    "is undone by %s, which makes no revision",
    async (line) => {
      const { agent, api, db, web } = everyKind;
      const project = await deployed({ agent, api, db, web });
      const keys = ["agent", "api", "db", "web"];
      const [before, histories] = [project.snapshot(keys), await project.histories()];
      await project.type("stop");
      await project.type(line);
      expect(project.snapshot(keys)).toEqual(before);
      expect(await project.histories()).toBe(histories);
    },
  );
});

describe("a stop", () => {
  test("is undone by scaling, and by no other update", async () => {
    const project = await deployed({ web: { image: "web:1", scale: 2 } });
    await project.type("stop");
    await project.type("service update shop_web --env-add A=1");
    expect(project.images("shop_web")).toBe("");
    await project.type("service scale web=1");
    expect(await project.type("start")).toContain("No service is stopped");
    expect(project.service("web").spec.annotations.labels["swarmkit.ts.stopped"]).toBeUndefined();
  });

  test.each(["rollback", "rollback web", "rollback web --to 1"])(
    "is no version that %s returns to",
    async (line) => {
      const project = await deployed({ web: { image: "web:1", scale: 2 } });
      await project.type("stop");
      project.write({ web: { image: "web:2", scale: 2 } });
      expect(await project.type("deploy")).toContain("starts again");
      await project.type(line);
      expect(project.images("shop_web")).toBe("web:1 web:1");
    },
  );

  test("outlasts a deployment whose hook fails, and ends with one whose hook succeeds", async () => {
    const web = (tag: number, hook: string) => ({
      web: { image: `web:${tag}`, ...labeled({ "swarmkit.ts.pre-deploy": hook }, { replicas: 2 }) },
    });
    const project = await deployed(web(1, "migrate"));
    await project.type("stop");
    project.write(web(2, crashingCommand));
    await project.type("deploy", 7);
    expect(project.images("shop_web")).toBe("");
    await project.type("rollback web");
    await project.type("start");
    expect(project.images("shop_web")).toBe("web:1 web:1");
    await project.type("stop");
    project.write(web(3, "migrate"));
    await project.type("deploy");
    expect(project.images("shop_web")).toBe("web:3 web:3");
  });
});

describe("stopping", () => {
  test("changes nothing while any service is being updated", async () => {
    const web = {
      image: "web:1",
      ...labeled({ "swarmkit.ts.update-canary": "1" }, { replicas: 2 }),
    };
    const project = await deployed({ app: { image: "app:1" }, web });
    await project.type("service update shop_web --image web:2");
    const output = await project.type("stop", 1);
    expect(output).toContain("cannot be stopped during its update");
    expect(output).not.toContain("Warning");
    expect(project.images("shop_app")).toBe("app:1");
  });

  test("ends an outage", async () => {
    const project = new Project();
    const broken = { image: "web:1", command: crashingCommand };
    project.write({ web: broken, agent: { ...broken, deploy: { mode: "global" } } });
    await project.type("deploy", 7);
    expect(await project.type("status", 1)).toContain("shop_agent is down");
    await project.type("stop");
    expect(await project.type("status")).not.toContain("shop_");
  });

  test("is open to the stack's deployer", async () => {
    const project = await deployed({ web: { image: "web:1" } });
    const run = (line: string, stack: string) =>
      project.run({ line, files: project.files, user: aUser({ stacks: [stack] }) });
    expect((await run("stop", "blog")).writes).toEqual([]);
    for (const line of ["stop", "start"])
      expect(await run(line, "shop")).toMatchObject({ exitCode: 0, writes: ["UpdateService"] });
  });

  test.each(["stop", "restart"])(
    "%s discards no anonymous volume without consent",
    async (line) => {
      class WithVolume extends Project {
        protected override extendHandlers(handlers: Handlers): Handlers {
          const Mounts = [{ Name: "ab".repeat(32), Destination: "/data" }];
          return {
            ...handlers,
            ListTasks: (request) => ({
              tasks: handlers.ListTasks(request).tasks.map((task) => ({
                ...task,
                status: { ...task.status, container: { containerId: "c" } },
              })),
            }),
            callEngine: () => ({ status: 200, body: [{ Id: "c", Names: [], Mounts }] }),
          };
        }
      }
      const project = new WithVolume();
      project.write({ redis: { image: "redis:8" } });
      await project.type("deploy -d");
      project.advance(10_000);
      const [task] = project.tasksOf("shop_redis");
      const [flag] = /--accept-risk [^\s,;']+/.exec(await project.type(line, 1)) ?? [];
      expect(project.tasksOf("shop_redis")).toEqual([task]);
      await project.type(`${line} ${flag}`);
      expect(project.tasksOf("shop_redis")[0]?.id).not.toBe(task?.id);
    },
  );
});

const version = (tag: number) => ({
  db: { image: `db:${tag}`, configs: ["tuning"] },
  web: {
    image: `web:${tag}`,
    configs: ["site"],
    depends_on: { db: { condition: "service_healthy" } },
  },
  worker: {
    image: `worker:${tag}`,
    configs: ["site"],
    depends_on: { web: { condition: "service_started", restart: true } },
  },
});
const configs = (text: string) => ({
  configs: { site: { content: text }, tuning: { content: text } },
});

describe("deploying one service", () => {
  test("leaves all other objects alone, and the history says so", async () => {
    const project = await deployed({ ...version(1), old: { image: "old:1" } }, configs("a"));
    const others = () => ["db", "worker", "old"].map((key) => project.service(key));
    const before = others();
    project.write({ ...version(2), added: { image: "added:1" } }, configs("b"));
    await project.type("deploy web");
    expect([project.images("shop_web"), project.configOf("shop_web")]).toEqual(["web:2", "b"]);
    expect(others()).toEqual(before);
    expect(project.names("service")).not.toContain("shop_added");
    expect(project.names("config")).toHaveLength(3);
    const history = await project.type("stack history");
    expect(history).toContain("Only web");
    expect(history).not.toMatch(/other changes|db:2|removed/);
    await project.type("rollback");
    expect(project.images("shop_web")).toBe("web:1");
    expect(others()).toEqual(before);
  });

  test.each([
    ["deploy web", ["shop_db", "shop_web"]],
    ["deploy --no-deps web", ["shop_web"]],
    ["deploy worker", ["shop_db", "shop_web", "shop_worker"]],
  ])("%s creates %j", async (line, names) => {
    const project = new Project();
    project.write(version(1), configs("a"));
    await project.type(line);
    expect(project.names("service")).toEqual(names);
  });

  test.each(["pause", "rollback"])(
    "does not turn another service's failure into a success, with failure_action %s",
    async (action) => {
      const worker = { image: "worker:1", deploy: { update_config: { failure_action: action } } };
      const project = await deployed({ web: { image: "web:1" }, worker });
      const broken = { ...worker, command: crashingCommand };
      project.write({ web: { image: "web:1" }, worker: broken });
      await project.type("deploy", action === "pause" ? 7 : 8);
      const outcomes = async () =>
        (await project.type("stack history --format {{.Outcome}}")).trim().split("\n");
      await project.type("deploy web");
      expect(await outcomes()).toEqual(["deployed", "failed"]);
      project.write({ web: { image: "web:2" }, worker: broken });
      await project.type("deploy web");
      expect((await outcomes())[2]).toBe(action === "pause" ? "failed" : "deployed");
    },
  );

  test("keeps the others stopped, but not in the history", async () => {
    const project = await deployed(version(1), configs("a"));
    await project.type("stop");
    project.write(version(2), configs("a"));
    expect(await project.type("deploy web")).toContain("swarmctl start -p shop db");
    expect(["web", "db"].map((key) => project.images(`shop_${key}`))).toEqual(["web:2", ""]);
    await project.type("deploy");
    await project.type("rollback");
    expect(["web", "db"].map((key) => project.images(`shop_${key}`))).toEqual(["web:2", "db:1"]);
  });

  test.each([
    ["deploy web --prune", 2, "affects the other services"],
    ["deploy web --remove-orphans", 2, "affects the other services"],
    ["deploy wbe", 3, "did you mean web?"],
    ["deploy debug", 3, "add --profile tools"],
  ])("%s is refused", async (line, exitCode, text) => {
    const project = new Project();
    project.write({ web: { image: "web:1" }, debug: { image: "sh:1", profiles: ["tools"] } });
    expect(await project.type(line, exitCode)).toContain(text);
    expect(project.names("service")).toEqual([]);
  });
});

test("run says how to deploy a service that has a profile", async () => {
  const tool = { image: "sh:1", profiles: ["t"] };
  const project = await deployed({ web: { image: "web:1" }, tool });
  const line = "deploy --profile t tool";
  expect(await project.type("run --rm tool", 3)).toContain(
    `'scale: 0', and run 'swarmctl ${line}'`,
  );
  project.write({ web: { image: "web:1" }, tool: { ...tool, scale: 0 } });
  await project.type(line);
  expect(project.tasksOf("shop_tool")).toEqual([]);
  expect(await project.type("run --rm tool", 2)).toContain("the command is missing");
});

test("restart replaces the tasks of the named services, and runs no job", async () => {
  const project = await deployed(everyKind);
  const ids = () => ["db", "web", "seed"].map((key) => project.service(key).specVersion?.index);
  const [[db, web, seed], [task]] = [ids(), project.tasksOf("shop_web")];
  await project.type("restart web");
  expect(project.tasksOf("shop_web")[0]?.id).not.toBe(task?.id);
  expect(ids()).toEqual([db, expect.not.toBeOneOf([web]), seed]);
  await project.type("restart");
  expect(ids()).toEqual([expect.not.toBeOneOf([db]), expect.anything(), seed]);
  expect(await project.type("restart report", 2)).toContain("swarmctl job run shop_report");
});

test("restart does not release the version of a paused update to the other replicas", async () => {
  const web = { image: "web:1", deploy: { replicas: 3, update_config: { delay: "20s" } } };
  const project = await deployed({ web });
  project.write({ web: { ...web, image: "web:2", command: crashingCommand } });
  await project.type("deploy", 7);
  const { spec } = project.service("web");
  expect(await project.type("restart", 1)).toContain("swarmctl service rollback shop_web");
  expect(project.service("web").spec).toEqual(spec);
});

test.each([
  ["rollback", "web:1"],
  ["resume", "web:2"],
])("a service that was stopped in a paused update starts after a %s", async (verb, image) => {
  const web = { image: "web:1", deploy: { replicas: 3, update_config: { delay: "20s" } } };
  const project = await deployed({ web });
  project.write({ web: { ...web, image: "web:2", command: crashingCommand } });
  await project.type("deploy", 7);
  await project.type("stop");
  for (const line of ["start", "restart"])
    expect(await project.type(line, 1)).toContain(`swarmctl service ${verb} shop_web`);
  expect(project.service("web").spec.replicated?.replicas).toBe(0);
  await project.type(`service ${verb} shop_web`);
  await project.type("start --detach");
  const { replicated, task } = project.service("web").spec;
  expect([replicated?.replicas, task.container?.image]).toEqual([
    3,
    expect.stringContaining(image),
  ]);
});

describe("rolling back one service", () => {
  async function released(...tags: readonly number[]): Promise<Project> {
    const project = new Project();
    for (const tag of tags) {
      project.write({ web: { image: `web:${tag}` } });
      await project.type("deploy");
    }
    return project;
  }

  test("skips restarts", async () => {
    const project = await released(1, 2, 3);
    for (const line of ["restart web", "restart"]) await project.type(line);
    const output = await project.type("rollback web");
    expect(project.images("shop_web")).toBe("web:2");
    expect(output).toContain(
      "shop_web to its own revision 2 (see 'swarmctl service history shop_web'): image web:3 → web:2",
    );
    expect(output).not.toContain(project.service("web").id);
  });

  test("does not print the service's ID", async () => {
    const project = await released(1, 2);
    expect(await project.type("rollback web")).not.toContain(project.service("web").id);
  });

  test("says so if it only undoes scaling", async () => {
    const project = await released(1, 2);
    await project.type("service scale web=2");
    const output = await project.type("rollback web");
    expect(output).toMatch(/keeps its version.*add --to 1, its own revision \(see /);
    expect(output).not.toContain(project.service("web").id);
    expect(project.images("shop_web")).toBe("web:2");
  });

  test.each(["ps", "restart"])("fails without an earlier version, after %s", async (line) => {
    const project = await released(1);
    await project.type(line);
    expect(await project.type("rollback web", 1)).toMatch(/shop_web: .*no earlier version/);
  });
});

test("a failure that its node has not explained has no empty cause", async () => {
  const project = await deployed({ web: { image: "web:1" } });
  project.write({ web: { image: "web:1", command: crashingCommand } });
  const output = await project.type("deploy", 7);
  expect(output).toMatch(
    /^shop_web.1 failed on node-\d\n.*is paused: task \w+ failed without an error message\n/ms,
  );
});

test("start fails if a service keeps crashing", async () => {
  const project = new Project();
  project.write({ web: { image: "web:1", command: crashingCommand } });
  await project.type("deploy -d");
  await project.type("stop");
  expect(await project.type("start --timeout 5m", 7)).toContain("keeps crashing");
  project.advance(30_000);
  expect(await project.type("start --timeout 5m", 7)).toContain("shop_web");
});

test("start names the command that runs a job", async () => {
  const project = await deployed({ seed: everyKind.seed });
  expect(await project.type("start seed", 2)).toContain("swarmctl job run shop_seed");
});

test("ps says that an update is held, and stop names the ways to end it", async () => {
  const web = { image: "web:1", ...labeled({ "swarmkit.ts.update-canary": "1" }, { replicas: 2 }) };
  const project = await deployed({ web });
  await project.type("restart");
  expect(await project.type("ps")).toMatch(/Note: the update of web .*canar/);
  expect(await project.type("stop", 1)).toMatch(/Fix: .*'swarmctl service promote shop_web'/s);
});

test("start and restart are refused while a failed restore keeps a service stopped", async () => {
  const hosts = new DatabaseHosts();
  addLeader(hosts.swarm);
  await hosts.enableBackups();
  hosts.fill(["/srv/x"], "saved");
  await hosts.deploy(["/srv/x:/x"], { "backup-method": "live", "protect-data": "true" });
  await hosts.backUp();
  hosts.host.copyError = "input/output error";
  expect(await hosts.fail("backup restore shop_app")).toContain("stays stopped");
  for (const verb of ["start", "restart"])
    expect(await hosts.fail(`${verb} -p shop`)).toContain("'swarmctl backup restore shop_app'");
});

test.each([
  ["live", 0, "Saved shop_app"],
  ["mysql", 1, "shop_app is stopped"],
])("a stopped service with %s backups can be restored and started", async (method, code, text) => {
  const hosts = new DatabaseHosts();
  addLeader(hosts.swarm);
  await hosts.enableBackups();
  hosts.fill(["shop_a"], "saved");
  await hosts.deploy(["a:/var/lib/mysql"], { "backup-method": method, "protect-data": "true" });
  await hosts.backUp();
  await hosts.ctl("stop -p shop");
  expect(await hosts.ctl("backup run shop_app", "", undefined, code)).toContain(text);
  const files = { "compose.yaml": "services: {app: {image: app}}" };
  const short = await hosts.run({ line: "backup run app", files });
  expect(short.stdout + short.stderr).toContain(text);
  hosts.fill(["shop_a"], "later");
  await hosts.ctl("backup restore shop_app");
  expect(await hosts.ctl("ps -p shop")).toContain("Stopped");
  await hosts.ctl("start -p shop");
  expect(hosts.host.read("shop_a")).toEqual({ file: "saved" });
});
