// A command that updates a service as a side effect must not release the service's unfinished update.
import { describe, expect, test } from "vitest";
import { pauseUpdate } from "../../../packages/swarmd/src/core/control/releases.ts";
import { crashingCommand } from "./deploy-world.ts";
import { Swarm } from "./user-swarm.ts";

const rotate = "config update site /shop/site";

async function aSwarm(flags = ""): Promise<Swarm> {
  const swarm = new Swarm();
  await swarm.ctl("config create site /shop/site", { site: "one" });
  await swarm.ctl(
    `service create -d --name web --replicas 3 --update-delay 20s --config site ${flags} web:1`,
  );
  swarm.advance(10_000);
  return swarm;
}

const findWeb = (swarm: Swarm) => swarm.view.find("service", { by: "name", name: "web" })[0];

describe("a rotation", () => {
  test.each([
    ["paused by the user", "", "service pause web"],
    ["paused by a failure", `--args ${crashingCommand}`],
    ["hook has failed", `--pre-deploy ${crashingCommand}`],
    ["canary of its update has failed", `--update-canary 1 --args ${crashingCommand}`],
    ["held at its canaries", "--update-canary 1", "service update -d web --update-canary 0"],
  ])("skips a service and says: %s", async (reason, flags, then = "") => {
    const swarm = await aSwarm();
    await swarm.ctl("service create -d --name other --config site other:1");
    await swarm.ctl(`service update -d web --image web:2 ${flags}`);
    swarm.advance(15_000);
    if (then !== "") await swarm.ctl(then);
    const before = findWeb(swarm);
    expect(await swarm.ctl(`${rotate} -q`, { site: "two" }, 7)).toMatch(
      new RegExp(`skipped web .*${reason}.*repeat this command`, "s"),
    );
    expect([findWeb(swarm), swarm.configOf("other")]).toEqual([before, "two"]);
    await swarm.ctl("service rollback web");
    await swarm.ctl(rotate, { site: "two" });
    expect([swarm.images("web"), swarm.configOf("web")]).toEqual(["web:1 web:1 web:1", "two"]);
  });

  test("skips a service that waits for its hook", async () => {
    const swarm = await aSwarm();
    await swarm.ctl(
      "service update -d web --image web:2 --pre-deploy migrate --constraint-add node.labels.none==1",
    );
    expect(await swarm.ctl(`${rotate} -d`, { site: "two" }, 7)).toContain(
      "waiting for the pre-deploy hook",
    );
  });

  test.each([false, true])(
    "skips a service that is paused after the plan was made (older manager: %s)",
    async (lacksTransactions) => {
      const swarm = await aSwarm();
      await swarm.ctl("service update -d web --image web:2");
      const observe = (name): void => {
        const web = findWeb(swarm);
        if (web === undefined || name !== "CheckChanges") return;
        const { swarm: world } = swarm;
        world.write((tx) => pauseUpdate({ serviceId: web.id }, tx, world.controlContext()));
        world.settle();
      };
      const { exitCode, writes } = await swarm.run({
        line: rotate,
        files: { site: "two" },
        observe,
        lacksTransactions,
      });
      expect([exitCode, writes]).toEqual([7, ["CreateConfig"]]);
    },
  );

  test("replaces an earlier rotation that has failed, but does not repeat it", async () => {
    const swarm = await aSwarm();
    swarm.isCauseFixed = true;
    await swarm.ctl(`service update web --pre-deploy ${crashingCommand}`);
    swarm.isCauseFixed = false;
    await swarm.ctl(rotate, { site: "bad" }, 7);
    swarm.isCauseFixed = true;
    expect(await swarm.ctl(rotate, { site: "bad" }, 7)).toContain("skipped web");
    await swarm.ctl(rotate, { site: "good" });
    expect(swarm.configOf("web")).toBe("good");
  });

  test.each(["--pin site", "--update-canary 1"])(
    "names a service with %s even with --quiet",
    async (flags) => {
      const swarm = await aSwarm(flags);
      expect(await swarm.ctl(`${rotate} -q`, { site: "two" })).toContain(
        "Warning: service web has not switched",
      );
    },
  );
});

test("the restart of a paused service waits for the end of its pause", async () => {
  const files = (db: number, web: number) => ({
    "compose.yaml": `services:
  db: {image: 'db:${db}'}
  web:
    image: 'web:${web}'
    depends_on: {db: {condition: service_started, restart: true}}
    deploy: {replicas: 2, update_config: {delay: 20s}}`,
  });
  const swarm = new Swarm();
  await swarm.ctl("stack deploy", files(1, 1));
  await swarm.ctl("stack deploy -d", files(1, 2));
  await swarm.ctl("service pause shop_web");
  await swarm.ctl("stack deploy -d", files(2, 2));
  swarm.advance(40_000);
  expect(swarm.images("shop_web")).toContain("web:1");
  expect(await swarm.ctl("stack diff", files(2, 3))).toContain(
    "ends the pause of service shop_web",
  );
  await swarm.ctl("service resume shop_web");
  expect(await swarm.ctl("stack diff", files(2, 2))).toContain("forced restart");
});
