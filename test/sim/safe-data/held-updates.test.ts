// An update that is held or paused leaves tasks with mounts that it removes once it continues.
import { expect, test } from "vitest";
import { Scenario } from "./scenario.ts";

async function start(steps: string) {
  const scenario = new Scenario(1);
  const { world } = scenario;
  const run = async (more: string): Promise<void> => {
    for (const step of more.split("; ")) await scenario.do(step);
  };
  const listRunning = () =>
    world.hosts
      .flatMap((it) => it.listRunning())
      .filter(({ slot }) => slot > 0)
      .map(({ slot, spec }) => `${slot} ${spec.container?.mounts[0]?.source}`)
      .toSorted();
  await run(`safe; ${steps}`);
  return { listRunning, run, world };
}

const waiting = "ctl script node pause h2; flags script solo /a=part host=h2 replicas=2";
const activate = "ctl script node activate h2; wait 8";

test.each([
  ["promote", ["1 /srv/{{.Task.Slot}}", "2 /srv/{{.Task.Slot}}"]],
  ["rollback", ["1 shop_part-{{.Task.Slot}}", "2 shop_part-{{.Task.Slot}}"]],
])("a task that a canary leaves waiting starts only after a %s", async (verb, expected) => {
  const { listRunning, run, world } = await start(`${waiting} canary=1`);
  await run(`flags script solo /a=/srv/{{.Task.Slot}}; ${activate}`);
  expect(listRunning()).toEqual(["1 /srv/{{.Task.Slot}}"]);
  expect((await world.run({ line: "task why solo" })).stdout).toContain("roll it back");
  await run(`ctl accept service ${verb} -d solo; wait 30`);
  expect(listRunning()).toEqual(expected);
});

test("a waiting task does not start while the update is paused at its hook", async () => {
  const { listRunning, run } = await start(`${waiting} replicas=1`);
  await run(`flags script solo /a=spare hook=ok; ctl script service pause solo; ${activate}`);
  expect(listRunning()).toEqual([]);
  await run("ctl script service resume -d solo; wait 30");
  expect(listRunning()).toEqual(["1 shop_spare"]);
});

test("a replica that is added during a hold gets no mount that the update removes", async () => {
  const { listRunning, run } = await start("flags script solo /a=own replicas=0");
  await run("flags script solo /a=spare hook=fail; flags script solo replicas=1; wait 10");
  expect(listRunning()).toEqual([]);
});

test("a replica whose empty mount the user has given up still restarts during a hold", async () => {
  const { listRunning, run } = await start("flags script solo /c=own; wait 8");
  await run("flags accept solo /c=spare hook=fail; wait 8; crash solo; wait 8");
  expect(listRunning()).toEqual(["1 shop_own"]);
});

test.each([
  ["/c=/srv/photos", "/c=none", "/c=./data", "drop:shop_db:/c"],
  ["/a=own", "/c=part", "version=2", "share:shop_db:/c"],
])(
  "the plan names the risks of a release after %s and an unproven %s",
  async (proven, unproven, last, risk) => {
    const { run, world } = await start(
      `file accept db ${proven} host=h1; file accept web /c=part host=h1; wait 12`,
    );
    // The deployment also changes web, so db is staged.
    await run(`file accept db ${unproven}`);
    await run(`flags script web order=start-first; file accept db hook=ok ${last}`);
    expect(world.log.at(-1)).toContain(`--accept-risk ${risk} `);
    expect(world.log.at(-1)).toMatch(/exit 0$/);
  },
);

test("a renamed service waits for the tasks that a held update has left on its volume", async () => {
  const held = "flags yes db hook=ok /c=./data";
  const { world } = await start(
    `file accept db /c=own mode=global; ${held}; file accept db rename=store; wait 8`,
  );
  const names = world.hosts
    .flatMap((it) => it.listRunning())
    .map((it) => it.serviceAnnotations.name);
  expect(names).toEqual(["shop_store", "shop_store", "shop_store"]);
});
