// A client that does not compare copies, such as swarmctl 0.5.0, cannot give up protected data without consent.
import { expect, test } from "vitest";
import { readIntent, withIntent } from "../../../packages/spec/src/admission/index.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import { AnonymousWorld } from "../volumes/anonymous-world.ts";

class World extends AnonymousWorld {
  sendsConsent = false;

  protected override extendHandlers(handlers: Handlers): Handlers {
    const all = super.extendHandlers(handlers);
    const names = ["MoveTask", "ChooseCopy", "UpdateResource"] as const;
    const older = names
      .filter((it) => it in all)
      .map((name) => [
        name,
        (request: object) => {
          const acceptedRisks = (this.sendsConsent && readIntent(request)?.acceptedRisks) || [];
          return (all[name] as (it: object) => unknown)(withIntent(request, { acceptedRisks }));
        },
      ]);
    return { ...all, ...Object.fromEntries(older) };
  }
}

const refusal = { exitCode: 1, stderr: expect.stringContaining("a current swarmctl") };

async function start(source: string, defaults: string) {
  const world = new World();
  await world.ctl(`cluster update --defaults ${defaults}`, "node pause h2", "node pause h3");
  await world.ctl(`service create --name shop_db --volume ${source}:/a box`);
  await world.ctl("node activate h2");
  const files = world.write("row");
  await world.wait(15_000);
  return { files, world };
}

const move = "service move shop_db.1 h2 --no-copy --accept-risk drop:shop_db:/a";
const choose = "volume choose own --node h2 --force --accept-risk drop:shop_db:own";

test.each([
  { line: move, lacksRequests: false },
  { line: choose, lacksRequests: false },
  { line: move, lacksRequests: true },
  { line: choose, lacksRequests: true },
])("'$line' is refused (written as a record: $lacksRequests)", async ({ lacksRequests, line }) => {
  const { files, world } = await start("own", "safe");
  world.lacksRequests = lacksRequests;
  expect(await world.run({ line })).toMatchObject(refusal);
  await world.wait(15_000);
  expect([world.list()[0]?.host, world.read()]).toEqual(["h1", files]);
});

test.each([move, choose].flatMap((line) => ["safe", "docker"].map((it) => [line, it])))(
  "'%s' needs consent only with safe defaults (%s)",
  async (line, defaults) => {
    const { world } = await start("own", defaults);
    world.sendsConsent = defaults === "safe";
    await world.ctl(line);
    await world.wait(15_000);
    expect(world.list()[0]?.host).toBe("h2");
  },
);

test.each(["safe", "docker"])("a new home is refused only with safe defaults (%s)", async (it) => {
  const world = new World();
  await world.ctl(`cluster update --defaults ${it}`);
  const files = { "compose.yaml": "services: {db: {image: box, volumes: ['./data:/a']}}" };
  const deploy = (home: string) => {
    const flags = "--resolve-image never --detach --lenient --accept-risk drop:shop_db:/a";
    return world.run({ line: `stack deploy ${flags} --home ${home}:/srv shop`, files });
  };
  expect(await deploy("h1")).toMatchObject({ exitCode: 0 });
  await world.wait(15_000);
  world.write("row");
  await world.wait(15_000);
  await world.ctl("service scale shop_db=0");
  expect(await deploy("h2")).toMatchObject(it === "safe" ? refusal : { exitCode: 0 });
});
