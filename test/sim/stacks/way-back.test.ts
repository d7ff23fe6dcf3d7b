// Follows the advice after a failed release literally, beside a database whose new image migrates its files.
import { describe, expect, test } from "vitest";
import { listStackRevisions } from "../../../packages/spec/src/deployments/index.ts";
import { OutageWorld } from "./outage-world.ts";

const consent = "--accept-risk downgrade:shop_db:/data";
const pauses = "deploy: {update_config: {failure_action: pause}}";
const hook = "depends_on: [db], deploy: {labels: {swarmkit.ts.pre-deploy: migrate}}";
const canary = "deploy: {replicas: 3, labels: {swarmkit.ts.update-canary: '1'}}";

async function start({ defaults = "safe", db: dbKeys = "", web: webKeys = "" } = {}) {
  const world = new OutageWorld(1, 1);
  /** The images that cannot read the files any more. */
  const outdated = new Set<string>();
  world.onSecond = () => {
    for (const agent of world.swarm.agents.values())
      for (const [id, { state, task }] of agent.tasks) {
        const image = state === "RUNNING" ? task.spec.container.image : "";
        if (image === "db:good-2") outdated.add("db:good-1");
        if (outdated.has(image)) agent.exit(id, "FAILED");
      }
  };
  const run = async (line: string, exitCode = 0, more = {}) => {
    const result = await world.run({ line, ...more });
    const output = result.stdout + result.stderr;
    expect(result.exitCode, output).toBe(exitCode);
    if (result.writes.length > 0 && !line.startsWith("cluster")) world.advance(120_000);
    return output;
  };
  const toFiles = (db: string, web: string) => ({
    "compose.yaml": `
services:
  db: {image: "db:${db}", volumes: ["data:/data"], ${dbKeys}}
  web: {image: "web:${web}", ports: ["80:80"], ${web === "good-1" && webKeys === hook ? "" : webKeys}}
volumes: {data: {}}`,
  });
  const deploy = (db: string, web: string, exitCode = 0) =>
    run("stack deploy shop", exitCode, { files: toFiles(db, web) });
  const problemOf = (service: string) =>
    world.listProblems().find(({ name }) => name === `shop_${service}`);
  const listImages = () =>
    [...world.swarm.agents.values()]
      .flatMap(({ tasks }) => [...tasks.values()])
      .flatMap(({ state, task }) => (state === "RUNNING" ? task.spec.container.image : []));
  /** Runs the first rollback that the text names, and returns the images that run then. */
  const follow = async (text: string) => {
    const [, line, flag = ""] = /'swarmctl (\w+ rollback [^']*)'(?: with (\S+ [^\s;]+))?/.exec(
      text,
    );
    await run(`${line} ${flag}`.trim());
    return [...new Set(listImages())].sort();
  };
  const listOutcomes = () => listStackRevisions(world.view, "shop").map(({ outcome }) => outcome);
  await run(`cluster update --defaults ${defaults}`, 0, { answer: true });
  await deploy("good-1", "good-1");
  return { deploy, follow, listOutcomes, outdated, problemOf, run, toFiles, world };
}

describe("after the database has migrated its files", () => {
  const serving = ["db:good-2", "web:good-1"];

  test.each(["stack deploy", "status", "task why shop_web", "service ps shop_web"])(
    "%s leads back from a held canary",
    async (line) => {
      const { deploy, follow, problemOf, run } = await start({ web: canary });
      const output = await deploy("good-2", "good-2");
      const { reasons, title } = problemOf("web");
      expect(title).toBe("shop_web is serving, but its update is paused");
      const text = { "stack deploy": output, status: reasons[0].remedy }[line] ?? (await run(line));
      expect(text).not.toContain("stack rollback");
      expect(await follow(text)).toEqual(serving);
    },
  );

  test("an earlier revision's files need the same consent as a rollback", async () => {
    const { deploy, run } = await start();
    await deploy("good-2", "good-1");
    await deploy("good-2", "good-2");
    expect(await run("stack deploy --revision 1 shop", 1)).toContain(consent);
    await run("stack deploy --revision 2 shop");
    await run(`stack deploy -d --revision 1 shop ${consent}`);
  });

  test("stack promote leads back from a failed hook", async () => {
    const { deploy, follow, run } = await start({ web: hook });
    await deploy("good-2", "exit-1", 7);
    expect(await follow(await run("stack promote shop", 1))).toEqual(serving);
  });

  test("an interrupted deployment is not offered a rollback of the stack", async () => {
    const { toFiles, world } = await start({ web: "depends_on: [db]" });
    const isKilled = (writes) => writes.includes("UpdateService");
    await world.run({ line: "stack deploy shop", files: toFiles("good-2", "good-2"), isKilled });
    world.advance(120_000);
    const [{ code, reasons }] = world.listProblems().filter(({ name }) => name === "shop");
    expect(code).toBe("deployment-interrupted");
    expect(reasons[0].remedy).not.toContain("stack rollback");
  });

  test("a rollback of the stack needs consent, and offers the failed service alone", async () => {
    const { deploy, follow, run } = await start({ web: pauses });
    await deploy("good-2", "exit-1", 7);
    const refusal = await run("stack rollback shop", 1);
    expect(refusal).toContain(consent);
    expect(await follow(refusal)).toEqual(serving);
  });

  test("the refusal says that the failed service is back already", async () => {
    const { deploy, run } = await start();
    await deploy("good-2", "exit-1", 8);
    expect(await run("stack rollback shop", 1)).toContain("shop_web has already been rolled back");
  });

  test("a later image that never started does not hide the one that has run", async () => {
    const { deploy, run } = await start();
    await deploy("good-2", "exit-1", 8);
    await deploy("missing-0", "good-1", 7);
    expect(await run("stack rollback shop", 1)).toContain("db:good-2 has run");
  });

  test("a rename does not hide the later image", async () => {
    const { run, toFiles } = await start();
    const renamed = toFiles("good-2", "good-1")["compose.yaml"].replace("  db:", "  pg:");
    await run("stack deploy --prune --yes shop", 0, { files: { "compose.yaml": renamed } });
    expect(await run("stack rollback --yes shop", 1)).toContain("downgrade:shop_pg:/data");
  });

  test.each([
    ["exit-1", 8, `stack rollback shop ${consent}`],
    ["good-2", 0, `stack rollback shop ${consent}`],
    ["good-2", 0, "service rollback shop_db"],
  ])("with web %s (%i), one action undoes a failed %s", async (web, exitCode, line) => {
    const { deploy, follow, problemOf, run } = await start();
    await deploy("good-2", web, exitCode);
    expect(await run(line, 7)).toContain("Error: service shop_db is down");
    const { reasons, title } = problemOf("db");
    expect(title).toBe("shop_db is down: its rollback failed");
    expect(reasons).toMatchObject([{ why: expect.stringMatching(/^the restored/), action: {} }]);
    expect(await follow(reasons[0].remedy)).toContain("db:good-2");
    expect(problemOf("db")).toBeUndefined();
  });
});

describe("a return to the database's earlier image", () => {
  test.each(["db", "db --to 1"])("rollback %s needs consent", async (words) => {
    const { deploy, run, world } = await start();
    await deploy("good-2", "good-2");
    const line = `rollback -p shop ${words}`;
    const refused = await world.run({ line });
    expect(refused).toMatchObject({ exitCode: 1, writes: [] });
    expect(refused.stderr).toContain(consent);
    expect(await run(`${line} --dry-run`)).toContain(consent);
    await run(`${line} -d ${consent}`);
  });

  test.each(["stack rollback -d shop", "rollback -d -p shop db"])(
    "with Docker's defaults, %s only warns",
    async (line) => {
      const { deploy, run } = await start({ defaults: "docker" });
      await deploy("good-2", "good-1");
      expect(await run(line)).toMatch(/Warning: service shop_db would return/);
    },
  );
});

describe("if the database's own update fails", () => {
  const serving = ["db:good-1", "web:good-1"];

  test("the advised rollback works as it is printed, also after a second failure", async () => {
    const { deploy, follow, run } = await start();
    await deploy("exit-1", "good-1", 7);
    const output = await deploy("exit-2", "good-1", 7);
    await run("stack rollback shop", 1);
    expect(output).toContain("decide whether");
    expect(await follow(output)).toEqual(serving);
  });

  test.each([
    ["exit-1", "service rollback shop_db"],
    ["missing-0", "stack rollback shop"],
  ])("%s needs no consent for %s", async (tag, line) => {
    const { deploy, follow } = await start();
    await deploy(tag, "good-1", 7);
    expect(await follow(`'swarmctl ${line}'`)).toEqual(serving);
  });

  test("a stated automatic rollback needs no consent", async () => {
    const { deploy, follow } = await start({ db: pauses.replace("pause", "rollback") });
    expect(await follow(await deploy("exit-1", "good-1", 8))).toEqual(serving);
  });

  test.each([`stack rollback shop ${consent}`, "service rollback shop_db"])(
    "nothing advises the version to which %s could not return",
    async (line) => {
      const { deploy, outdated, problemOf, run } = await start();
      await deploy("exit-1", "good-1", 7);
      outdated.add("db:good-1");
      const texts = [await run(line, 7), await run("task why shop_db")];
      const { reasons, title } = problemOf("db");
      expect(title).toBe("shop_db is down: its rollback failed");
      expect([...texts, reasons[0].remedy].join()).not.toMatch(/swarmctl \w+ rollback/);
    },
  );
});

describe("after an automatic rollback", () => {
  test.each(["stack rollback shop", "stack deploy shop"])(
    "%s leaves the failed revision failed",
    async (line) => {
      const { deploy, listOutcomes, run, toFiles } = await start();
      await deploy("good-1", "exit-1", 8);
      await run(line, 0, { files: toFiles("good-1", "good-1") });
      expect(listOutcomes()).toEqual(["deployed", "failed", "deployed"]);
    },
  );

  test.each([
    ["stack deploy shop", "good-1"],
    ["stack deploy shop", "good-2"],
    ["stack rollback --to 1 shop", ""],
  ])("%s with db %s ends the problem, however the update began", async (line, db) => {
    const { problemOf, run, toFiles, world } = await start();
    await run("service update --image web:exit-1 shop_web", 8);
    expect(world.listOpen()).toMatchObject([{ name: "shop_web" }]);
    await run(line, 0, { files: toFiles(db, "good-1") });
    world.advance(180_000);
    expect([problemOf("web"), world.listOpen()]).toEqual([undefined, []]);
  });

  test("a failed deployment of another service leaves the problem", async () => {
    const { deploy, problemOf, run } = await start();
    await run("service update --image web:exit-1 shop_web", 8);
    await deploy("exit-1", "good-1", 7);
    expect(problemOf("web")?.code).toBe("update-failed");
  });

  test("the reports say whether that version's hook has run", async () => {
    const { deploy, problemOf, run, world } = await start({ web: hook });
    const note = "its pre-deploy hook has already run";
    for (const agent of world.swarm.agents.values()) agent.isJobBroken = () => false;
    expect(await deploy("good-1", "exit-1", 8)).toContain(note);
    expect(problemOf("web").reasons[0].why).toContain(note);
    expect(await run("service update --image web:exit-2 shop_web", 8)).not.toContain(note);
  });

  test("stack promote says that the canary has failed", async () => {
    const { deploy, run } = await start({ web: canary });
    await deploy("good-1", "exit-1", 8);
    expect(await run("stack promote shop", 1)).toContain("shop_web has failed and was rolled back");
  });

  test("service rollback says why it changes nothing", async () => {
    const { deploy, run, world } = await start();
    await deploy("good-1", "exit-1", 8);
    expect(await run("service rollback shop_web", 1)).toContain("already been rolled back");
    expect(world.listServing("shop_web")).toMatchObject([{ isSound: true }]);
  });
});

describe("a failed deployment accounts for its other services", () => {
  const slowly = "replicas: 3, update_config: {delay: 20s";
  const paused = `${slowly}, failure_action: pause}`;
  const blocked = "placement: {constraints: [node.id==none]}";

  test.each([
    ["exit-1", "good-2", `${slowly}}`, 8, "web", ["updated: shop_worker"]],
    ["exit-1", "slow-60", "", 8, "web", ["updated: shop_worker"]],
    ["exit-1", "exit-1", "", 8, "web", ["rolled back: shop_worker"]],
    [
      "exit-1",
      "exit-25",
      `${paused.slice(0, -1)}, monitor: 40s}`,
      7,
      "worker",
      ["rolled back: shop_web"],
    ],
    ["exit-1", "good-2", blocked, 8, "web", ["still updating: shop_worker"]],
    ["slow-60", "exit-1", paused, 7, "worker", ["still updating: shop_web"]],
  ])("web %s, worker %s with {%s}", async (web, worker, keys, exitCode, blamed, lines) => {
    const world = new OutageWorld(1, 1);
    const deploy = (tags: readonly string[], more: string) => {
      const yaml = `
services:
  web: {image: "web:${tags[0]}", ports: ["80:80"]}
  worker: {image: "worker:${tags[1]}", deploy: {${more}}}
  proxy: {image: "proxy:${tags[2]}", depends_on: {web: {condition: service_healthy}}}`;
      return world.run({ line: "stack deploy --lenient shop", files: { "compose.yaml": yaml } });
    };
    await world.run({ line: "cluster update --defaults safe", answer: true });
    await deploy(["good-1", "good-1", "good-1"], keys === blocked ? "" : keys);
    const { stderr, ...result } = await deploy([web, worker, "good-2"], keys);
    expect(result.exitCode, stderr).toBe(exitCode);
    expect(stderr).toContain(`Error: service shop_${blamed} `);
    const account = ["Other services:", ...lines, "not changed: shop_proxy"].join("\n    ");
    expect(stderr).toContain(`${account}\n  Fix`);
  });
});

test("status and notifications quote a failed hook", async () => {
  const { deploy, run, world } = await start({ web: hook });
  await deploy("good-1", "exit-1", 7);
  const [{ taskId }] = world.listOpen();
  expect(world.view.get("task", taskId)?.serviceAnnotations.name).toContain("pre-deploy");
  expect(await run("status", 1)).toMatch(/hook failed.*\nLog +: cannot open/);
});

test.each([1, 3])("the plan says whether one canary is all of %i replicas", async (count) => {
  const { deploy } = await start({ web: canary.replace("3", String(count)) });
  expect((await deploy("good-1", "good-2")).includes("takes all traffic")).toBe(count === 1);
});

test("stack rollback avoids a version that a service was rolled back from", async () => {
  const { deploy, follow, run } = await start();
  await deploy("good-1", "exit-60");
  await run("service rollback shop_web");
  expect(await follow("'swarmctl stack rollback shop'")).toEqual(["db:good-1", "web:good-1"]);
  await deploy("good-1", "exit-60");
  await deploy("good-1", "good-2");
  expect(await run("stack rollback --dry-run shop")).toContain("web:good-2 → web:exit-60");
});

test("an automatic rollback names the services that keep the new version", async () => {
  const { follow, problemOf, run } = await start();
  const deploy = (web: string, worker: string, exitCode: number) => {
    const services = { web: { image: `web:${web}` }, worker: { image: `worker:${worker}` } };
    const files = { "compose.yaml": JSON.stringify({ services }) };
    return run("stack deploy shop", exitCode, { files });
  };
  await deploy("good-1", "good-1", 0);
  await deploy("exit-1", "good-2", 8);
  const [{ action, remedy, why }] = problemOf("web").reasons;
  expect(why).toContain("shop_worker keeps the new version");
  expect(action).toMatchObject({ kind: "rollback-stack" });
  expect(await follow(remedy)).toEqual(["db:good-1", "web:good-1", "worker:good-1"]);
});

test("a failed update after a successful deployment names no other service", async () => {
  const { deploy, problemOf, run } = await start();
  await deploy("good-2", "good-2");
  await run("service update --image web:exit-1 shop_web", 8);
  expect(problemOf("web").reasons[0].why).not.toContain("shop_db");
});

test("a stack that has never worked is offered no rollback", async () => {
  const { deploy, run } = await start();
  await run("stack rm --yes shop");
  await deploy("good-1", "exit-1", 7);
  const output = await deploy("good-1", "exit-2", 7);
  expect(output).toContain("Error: service shop_web is down");
  expect(output).not.toMatch(/swarmctl \w+ rollback/);
});
