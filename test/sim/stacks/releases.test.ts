// Releases as users drive them: the real swarmctl against a real leader.
import { describe, expect, test } from "vitest";
import { crashingCommand } from "./deploy-world.ts";
import { Swarm } from "./user-swarm.ts";

const template = (fields: string) => `--format ${fields.replace(/\w+/g, "{{.$&}}")}`;

test.each(["replicated-job", "global-job"])("a failed %s shows its log", async (mode) => {
  const swarm = new Swarm();
  for (const agent of swarm.swarm.agents.values()) agent.isJobBroken = () => true;
  const log = /^ {2}Last log lines of \w+ .*\n {4}cannot open/m;
  const flags = `--name once --mode ${mode} --restart-condition none`;
  expect(await swarm.ctl(`service create ${flags} web:1`, {}, 7)).toMatch(log);
  expect(await swarm.ctl("job wait once", {}, 7)).toMatch(log);
  const compose = `services: {once: {image: 'web:1', deploy: {mode: ${mode}, restart_policy: {condition: none}}}}`;
  expect(await swarm.ctl("stack deploy shop", { "compose.yaml": compose }, 7)).toMatch(log);
});

describe("a service", () => {
  test("is held at its canary with exit code 0, and names the next commands", async () => {
    const swarm = new Swarm();
    await swarm.ctl("service create --name web --replicas 3 --update-canary 1 web:1");
    const output = await swarm.ctl("service update web --image web:2");
    expect(output).toContain(
      "run 'swarmctl service promote web' or 'swarmctl service rollback web'",
    );
    expect(output).toContain("web: 1/3 tasks running the new version");
    await swarm.ctl("service scale web=4");
    expect(swarm.images("web")).toBe("web:2 web:1 web:1 web:1");
    expect(await swarm.ctl("service ps web")).toContain(
      "update held until the canaries are promoted",
    );
    await swarm.ctl("service promote web");
    await swarm.ctl("service update web --image web:3 --update-promote-after 2m");
    expect(swarm.images("web")).toBe("web:3 web:3 web:3 web:3");
  });

  test("shows a failed hook's log, and keeps its old version", async () => {
    const swarm = new Swarm();
    await swarm.ctl("service create --name web --pre-deploy migrate web:1");
    const output = await swarm.ctl(
      `service update web --image web:2 --pre-deploy ${crashingCommand}`,
      {},
      7,
    );
    expect(output).toMatch(/Last log lines of web-pre-deploy-.*\n {4}cannot open/);
    expect(output).toContain("the pre-deploy hook failed");
    expect(swarm.images("web")).toBe("web:1");
    await swarm.ctl("service rollback web");
  });

  test("masks its environment values in a failed hook's log", async () => {
    const line = `service create --name web --env PW=open --pre-deploy ${crashingCommand} web:1`;
    expect(await new Swarm().ctl(line, {}, 7)).toContain("\n    cannot *** ");
  });

  test("has a bounded history, and returns to a revision without its gates", async () => {
    const swarm = new Swarm();
    await swarm.ctl(
      "service create --name web --update-canary 1 --update-failure-action rollback web:1",
    );
    await swarm.ctl("service scale web=3");
    await swarm.ctl(`service update web --args ${crashingCommand}`, {}, 8);
    await swarm.ctl("service update web --image web:2 --env-add PASSWORD=hush");
    await swarm.ctl("service promote web");
    await swarm.ctl("service scale web=2");
    await swarm.ctl("service rollback web --to 1");
    expect(swarm.images("web")).toBe("web:1 web:1");
    expect(
      await swarm.ctl(`service history web ${template("Revision|Cause|Outcome|Changes")}`),
    ).toMatchInlineSnapshot(`
      "1|initial|deployed|image web:1
      2|update|rolled back|command
      3|automatic rollback|deployed|command
      4|update|rolled back|image web:1 → web:2, environment (PASSWORD)
      5|rollback to 1|deployed|environment (PASSWORD), image web:2 → web:1
      "
    `);
    for (let count = 0; count < 12; count += 1)
      await swarm.ctl(`service update web -d --label-add n=${count}`);
    expect(
      (await swarm.ctl(`service history web ${template("Revision")}`)).split("\n"),
    ).toHaveLength(11);
    expect(await swarm.ctl("service rollback web --to 1", {}, 3)).toContain(
      "its history has 8, 9,",
    );
  });

  test("shows its true crash count and the next attempt", async () => {
    const swarm = new Swarm();
    await swarm.ctl(`service create -d --name web --restart-max-delay 5m web:1 ${crashingCommand}`);
    swarm.advance(480_000);
    for (const line of ["service ps web", "task why web"]) {
      expect(await swarm.ctl(line)).toMatch(
        /has crashed 8 times in a row.*\(next attempt in \d+ \w+\)/,
      );
    }
  });
});

describe("a held service", () => {
  test.each([
    ["requested", "--image web:2", 0],
    ["automatic", `--args ${crashingCommand} --update-failure-action rollback`, 8],
  ])("keeps its new canary setting through a %s rollback", async (_, flags, exitCode) => {
    const swarm = new Swarm();
    await swarm.ctl("service create --name web --replicas 3 web:1");
    await swarm.ctl(`service update web --update-canary 1 ${flags}`, {}, exitCode);
    if (exitCode === 0) await swarm.ctl("service rollback web");
    await swarm.ctl("service update web --image web:3");
    expect(swarm.images("web")).toBe("web:3 web:1 web:1");
  });

  test("keeps its running revision through any number of attempts", async () => {
    const swarm = new Swarm();
    await swarm.ctl("service create --name web --replicas 3 --update-canary 1 web:1");
    for (let number = 2; number < 14; number += 1)
      await swarm.ctl(`service update web -d --image web:${number}`);
    await swarm.ctl("service update web -d --update-canary-weight 5%");
    expect(await swarm.ctl(`service history web ${template("Revision")}`)).toBe(
      "1\n5\n6\n7\n8\n9\n10\n11\n12\n13\n",
    );
  });

  test("is named when a rotation is repeated, and a rollback says that it restores the secret", async () => {
    const swarm = new Swarm();
    await swarm.ctl("secret create key /shop/key", { key: "one" });
    await swarm.ctl("service create --name web --replicas 2 --update-canary 1 --secret key web:1");
    await swarm.ctl("secret update key /shop/key", { key: "two" });
    expect(await swarm.ctl("secret update key /shop/key", { key: "two" })).toContain(
      "its update is held",
    );
    expect(await swarm.ctl("service rollback web")).toContain("Rolling back: secrets");
  });
});

describe("a cron job", () => {
  test("rolls back to its previous version, and shows why a run cannot start", async () => {
    const swarm = new Swarm();
    await swarm.ctl(
      "service create --name dump --cron @daily --constraint node.labels.disk==ssd db:1",
    );
    for (const image of ["db:2", "db:3"]) await swarm.ctl(`service update dump --image ${image}`);
    expect(await swarm.ctl("service rollback dump")).toContain("image db:3 → db:2");
    await swarm.ctl("job run -d dump");
    expect(await swarm.ctl(`job ls ${template("Error")}`)).toContain("no suitable node");
  });

  test("shows its last result and next run, and can be run and awaited", async () => {
    const swarm = new Swarm();
    expect(
      await swarm.ctl("service create --name dump --cron @hourly --cron-zone Asia/Kolkata db:1"),
    ).toMatch(/next run at .*:00:00 Asia\/Kolkata/);
    expect(await swarm.ctl("job wait dump", {}, 3)).toContain("it has not run yet");
    expect(await swarm.ctl("job run dump")).toMatch(/dump-\d{8}-\d{6} succeeded/);
    await swarm.ctl(`service update dump --args ${crashingCommand}`);
    expect(await swarm.ctl("job wait dump --next", {}, 7)).toContain("Last log lines of dump-");
    expect(await swarm.ctl("job ls")).toMatch(
      /dump +@hourly \(Asia\/Kolkata\) .* failed +in 59 minutes/,
    );
    expect(await swarm.ctl(`job ls dump ${template("Trigger,Result")}`)).toBe(
      "manual,succeeded\nschedule,failed\n",
    );
    expect(await swarm.ctl("service scale dump=1", {}, 1)).toContain(
      "a cron job must have 0 replicas",
    );
  });

  test("is not started by a deployment, and leaves nothing behind with its stack", async () => {
    const swarm = new Swarm();
    const compose = `services: {dump: {image: 'db:1', secrets: [key], deploy: {mode: replicated-job, replicas: 2, labels: {swarmkit.ts.cron: '@daily'}}}}
secrets: {key: {file: key}}`;
    const files = { "compose.yaml": compose, key: "hush" };
    await swarm.ctl("stack deploy", files);
    expect(swarm.view.count("task")).toBe(0);
    await swarm.ctl("job run shop_dump");
    expect(swarm.view.count("task")).toBe(2);
    expect(await swarm.ctl("stack deploy --prune", files)).toContain("is up to date");
    await swarm.ctl("job run -d shop_dump");
    await swarm.ctl("stack rm shop");
    expect([swarm.names("service"), swarm.names("secret")]).toEqual([[], []]);
    expect(swarm.view.find("resource", { by: "all" })).toMatchObject([
      { id: "swarmkit.ts.deployment.shop" },
      { id: "swarmkit.ts.ownership/service/shop_dump/shop" },
    ]);
  });
});

function release(number: number, web = "", others = "") {
  const compose = `services:
  web: {image: 'web:${number}', configs: [site], deploy: {replicas: 2}${web}}
  db: {image: 'db:1'}
${others}
configs: {site: {file: site}}`;
  return { "compose.yaml": compose, site: `site ${number}` };
}

const history = `stack history shop ${template("Revision|Cause|Outcome|Changes")}`;

describe("a stack", () => {
  test("returns with its services and configs to the previous deployment", async () => {
    const swarm = new Swarm();
    await swarm.ctl(
      "stack deploy",
      release(1, ", x-pre_deploy: {command: migrate}", "  old: {image: 'old:1', ports: ['80:80']}"),
    );
    expect(await swarm.ctl("stack rollback shop", {}, 1)).toContain(
      "no earlier successful deployment",
    );
    const [database] = swarm.tasksOf("shop_db");
    await swarm.ctl(
      "stack deploy --prune",
      release(2, ", x-pre_deploy: {command: migrate}", "  new: {image: 'new:1', ports: ['80:80']}"),
    );
    const hooks = await swarm.ctl("job ls shop_web -q");
    await swarm.ctl("stack rollback shop");
    expect([swarm.images("shop_web"), swarm.configOf("shop_web")]).toEqual([
      "web:1 web:1",
      "site 1",
    ]);
    expect([swarm.images("shop_old"), swarm.images("shop_new"), swarm.tasksOf("shop_db")]).toEqual([
      "old:1",
      "",
      [database],
    ]);
    expect(await swarm.ctl("job ls shop_web -q")).toBe(hooks);
    expect(await swarm.ctl(history)).toMatchInlineSnapshot(`
      "1|deploy|deployed|shop_db: created; shop_old: created; shop_web: created
      2|deploy|deployed|shop_new: created; shop_old: removed; shop_web: image web:1 → web:2, configs
      3|rollback to 1|deployed|shop_new: removed; shop_old: created; shop_web: image web:2 → web:1, configs
      "
    `);
    await swarm.ctl("stack rollback shop");
    expect(swarm.images("shop_web")).toBe("web:2 web:2");
  });

  test("refuses before any change if a config of that deployment is gone", async () => {
    const swarm = new Swarm();
    for (let number = 1; number <= 4; number += 1)
      await swarm.ctl("stack deploy", release(number, "", `  side: {image: 'side:${number}'}`));
    const { exitCode, stderr, writes } = await swarm.run({ line: "stack rollback shop --to 1" });
    expect([exitCode, writes]).toEqual([1, []]);
    expect(stderr).toContain("nothing was changed: shop_web: config not found: shop_site");
    await swarm.ctl("stack rollback shop --to 2");
    expect(swarm.configOf("shop_web")).toBe("site 2");
  });
});

describe("a stack with a failed release", () => {
  test("skips failed deployments and abandoned canaries, and replaces only their tasks", async () => {
    const swarm = new Swarm();
    const withCanary = (number: number, web = "") => {
      const files = release(number, web);
      return {
        ...files,
        "compose.yaml": files["compose.yaml"].replace(
          "replicas: 2",
          "replicas: 2, labels: {swarmkit.ts.update-canary: '1'}",
        ),
      };
    };
    await swarm.ctl("stack deploy", withCanary(1));
    const untouched = swarm.tasksOf("shop_web")[1];
    await swarm.ctl("stack deploy", withCanary(2));
    expect(await swarm.ctl("stack deploy", withCanary(2))).toContain("stack promote shop");
    for (let attempt = 0; attempt < 2; attempt += 1)
      await swarm.ctl("stack deploy", withCanary(3, `, command: '${crashingCommand}'`), 7);
    await swarm.ctl("stack rollback shop");
    expect([swarm.images("shop_web"), swarm.tasksOf("shop_web")[1]]).toEqual([
      "web:1 web:1",
      untouched,
    ]);
    expect(await swarm.ctl(`stack history shop ${template("Outcome")}`)).toBe(
      "deployed\nsuperseded\nfailed\nfailed\ndeployed\n",
    );
  });

  test("never returns to the mixed state left by one service's rollback", async () => {
    const swarm = new Swarm();
    const deploy = (number: number) =>
      swarm.ctl("stack deploy", {
        "compose.yaml": `services:
  web: {image: 'web:${number}', deploy: {replicas: 2, labels: {swarmkit.ts.update-canary: '1'}}}
  side: {image: 'side:${number}'}`,
      });
    await deploy(1);
    await deploy(2);
    await swarm.ctl("service rollback shop_web");
    expect(await swarm.ctl(`stack history shop ${template("Outcome")}`)).toContain(
      "deployed\nrolled back\n",
    );
    await deploy(3);
    await swarm.ctl("stack rollback shop");
    expect([swarm.images("shop_web"), swarm.images("shop_side")]).toEqual([
      "web:1 web:1",
      "side:1",
    ]);
  });

  test("is refused if its hook's key is misspelled", async () => {
    const files = release(1, ", x-pre-deploy: {command: migrate}");
    expect(await new Swarm().ctl("stack deploy", files, 1)).toContain("rename it to x-pre_deploy");
  });

  test("runs a failed hook again with the next deployment, and records changes made by hand", async () => {
    const swarm = new Swarm();
    await swarm.ctl("stack deploy", release(1));
    await swarm.ctl("service update shop_db --image db:2");
    const files = release(2, `, x-pre_deploy: {command: ['${crashingCommand}'], timeout: 1m}`);
    expect(await swarm.ctl("stack deploy", files, 7)).toContain(
      "Last log lines of shop_web-pre-deploy-",
    );
    swarm.isCauseFixed = true;
    await swarm.ctl("stack deploy", files);
    expect(await swarm.ctl(history)).toContain(
      "2|other changes|deployed|shop_db: image db:1 → db:2",
    );
  });
});

describe("a config or secret", () => {
  test("gets a new version, which its users switch to unless they are pinned or jobs", async () => {
    const swarm = new Swarm();
    const update = (text: string, flags = "") =>
      swarm.ctl(`config update site /shop/site${flags}`, { site: text });
    await swarm.ctl("config create site /shop/site", { site: "one" });
    await swarm.ctl(
      "service create --name web --config source=site,target=/etc/site,mode=0400 web:1",
    );
    await swarm.ctl("service create --name old --config site --pin site web:1");
    await swarm.ctl("service create --name once --config site --mode replicated-job web:1");
    const plan = await update("two", " --dry-run");
    expect(
      plan
        .replace(/-\w{12}/, "-DIGEST______")
        .split("\n")
        .sort(),
    ).toMatchInlineSnapshot(`
      [
        "",
        "+ config  site-DIGEST______  new version",
        "= service old                pinned",
        "= service once               a job, which an update would run again",
        "~ service web                switches to this version",
      ]
    `);
    expect(await update("two")).toContain(plan);
    expect([swarm.configOf("web"), swarm.configOf("old")]).toEqual(["two", "one"]);
    expect(swarm.tasksOf("web")[0]?.spec.container?.configs[0]?.file).toMatchObject({
      name: "/etc/site",
      mode: 0o400,
    });
    expect(
      (await swarm.run({ line: "config update site /shop/site", files: { site: "two" } })).writes,
    ).toEqual([]);
    for (const text of ["three", "four", "five", "one", "six"]) await update(text);
    expect([swarm.configOf("web"), swarm.names("config").length]).toEqual(["six", 3]);
    await swarm.ctl("service create --name late --config site web:1");
    await swarm.ctl("stack deploy", {
      "compose.yaml":
        "services: {app: {image: 'a:1', configs: [site]}}\nconfigs: {site: {external: true}}",
    });
    expect([swarm.configOf("late"), swarm.configOf("shop_app")]).toEqual(["six", "six"]);
    await swarm.ctl("service update late --config-rm site");
    expect(swarm.configOf("late")).toBe("");
  });

  test("is compared without being read, and its data is never shown", async () => {
    const swarm = new Swarm();
    await swarm.ctl("secret create key /shop/key", { key: "hush" });
    await swarm.ctl("service create --name web --secret key web:1");
    expect(
      (await swarm.run({ line: "secret update key /shop/key", files: { key: "hush" } })).writes,
    ).toEqual([]);
    expect(await swarm.ctl("secret update key /shop/key", { key: "whisper" })).not.toContain(
      "whisper",
    );
    expect(swarm.tasksOf("web")[0]?.spec.container?.secrets).toMatchObject([
      { secretName: expect.stringMatching(/^key-/), file: { name: "key" } },
    ]);
    expect(await swarm.ctl("secret update key /shop/key", { key: "" }, 1)).toContain(
      "the new data is empty",
    );
  });
});
