// A command that keeps a service because another one has failed must also keep it when it is repeated.
import { expect, test } from "vitest";
import { Swarm } from "./user-swarm.ts";

const toFiles = (services) => ({ "compose.yaml": JSON.stringify({ services }) });
const first = toFiles({ web: { image: "app:1", command: ["false"] } });

async function failTwice(line: string): Promise<Swarm> {
  const swarm = new Swarm();
  swarm.isCauseFixed = true;
  await swarm.ctl("stack deploy shop", first);
  await swarm.ctl(
    "stack deploy shop",
    toFiles({ web: { image: "app:2" }, extra: { image: "app:2" } }),
  );
  swarm.isCauseFixed = false;
  await swarm.ctl(line, first, 7);
  await swarm.ctl(line, first, 7);
  expect(swarm.names("service")).toEqual(["shop_extra", "shop_web"]);
  return swarm;
}

test.each(["stack rollback --yes shop", "stack deploy --prune shop"])(
  "%s removes a service only when the others run",
  async (line) => {
    const swarm = await failTwice(line);
    swarm.isCauseFixed = true;
    swarm.advance(60_000);
    await swarm.ctl("service resume shop_web");
    await swarm.ctl(line, first);
    expect(swarm.names("service")).toEqual(["shop_web"]);
  },
);

test("the advice after a failed rollback leads to the revision that worked", async () => {
  const swarm = await failTwice("stack rollback --yes shop");
  const { stdout } = await swarm.run({ line: "task why shop_web" });
  expect(stdout).toContain("'swarmctl stack rollback shop --to 2'");
  await swarm.ctl("stack rollback shop --to 2");
  expect(swarm.images("shop_web")).toBe("app:2");
});
