// Services that have had separate directories at one path are not brought together unasked.
import { expect, test } from "vitest";
import { keepData, recover } from "./recovery.ts";
import { Scenario } from "./scenario.ts";

async function play(steps: string): Promise<Scenario> {
  const scenario = new Scenario(1);
  for (const step of steps.split("; ")) await scenario.do(step);
  return scenario;
}

function hostsOf({ world }: Scenario, service: string): readonly string[] {
  return world.hosts
    .filter((host) => host.listRunning().some((it) => it.serviceAnnotations.name === service))
    .map(({ name }) => name);
}

test.each([
  ["/srv/photos", []],
  ["/srv", []],
  ["/srv/photos:ro", [expect.any(String)]],
])("beside a global service with %s, an unused directory fails over to %j", async (path, hosts) => {
  const scenario = await play(
    `flags accept solo /c=${path} mode=global host=h1; wait 3; file accept web /c=/srv/photos; wait 3; safe`,
  );
  expect(hostsOf(scenario, "shop_web")).toEqual(["h2"]);
  for (const step of ["power-off h2", "wait 60"]) await scenario.do(step);
  expect(hostsOf(scenario, "shop_web")).toEqual(hosts);
  await scenario.finish();
});

test.each([
  ["/srv/files", "backup restore shop_web --cancel"],
  ["/srv/files", "volume choose /srv/files --node h3"],
  ["/srv/files/sub", "backup restore shop_web --cancel"],
])("after a recovery, a reader of %s keeps its own files through '%s'", async (path, line) => {
  const scenario = await play(
    `safe; files h1 ${path}; file accept db /b=${path}:ro; wait 6; file accept web /a=/srv/files method=pause host=h3; wait 10`,
  );
  const { world } = scenario;
  await recover(world, "", true);
  await keepData(world);
  expect(hostsOf(scenario, "shop_web")).toEqual([]);
  const { exitCode, stderr } = await world.run({ line });
  expect(exitCode, stderr).toBe(0);
  await scenario.do("wait 60");
  expect([hostsOf(scenario, "shop_db"), hostsOf(scenario, "shop_web")]).toEqual([["h1"], ["h3"]]);
});

const takeOver =
  "safe; file accept db /a=anonymous; file accept web /a=/srv/photos /b=anonymous; wait 6";

test("a takeover that adds a mount with files on another node needs consent", async () => {
  const scenario = await play(`${takeOver}; file script db /a=own /b=/srv/photos:ro`);
  expect(scenario.world.log.join("\n")).toContain(
    "shop_db.1 would stay stopped: its data keeps it on h1",
  );
});

test.each(["", " hook=ok"])(
  "a replica waits if another service%s fills its volume elsewhere before the takeover",
  async (hook) => {
    const scenario = await play(
      `${takeOver}; file accept db /a=own /b=/srv/photos:ro; file accept web /a=own${hook}; wait 10`,
    );
    expect(hostsOf(scenario, "shop_db")).toEqual([]);
    expect((await scenario.world.run({ line: "task why shop_db" })).stdout).toContain(
      "roll the service back",
    );
    await scenario.finish();
    expect(hostsOf(scenario, "shop_db")).toEqual(["h1"]);
  },
);
