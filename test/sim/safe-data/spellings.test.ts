// The engine cleans a bind mount's source as text, so all of these spellings are one directory.
import { expect, test } from "vitest";
import { Scenario } from "./scenario.ts";

const spellings = ["/srv/files/", "/srv//files", "/srv/./files", "/srv/files/../files"];

async function start(source: string) {
  const scenario = new Scenario(1);
  const { world } = scenario;
  const run = async (line: string) => {
    const result = await world.run({ line });
    await world.wait(8000);
    return result;
  };
  await scenario.do("safe");
  // The scheduler would otherwise choose the first host.
  await run("node pause h1");
  await run(`service create --name db --volume ${source}:/a box`);
  await run("node activate h1");
  return { run, world };
}

test.each(spellings)("a source can be respelled as %s, and back", async (spelling) => {
  const { run, world } = await start("/srv/files");
  const findHost = () => world.hosts.find((it) => it.listRunning().length > 0)?.name;
  const host = findHost();
  for (const source of [spelling, "/srv/files"]) {
    const line = `service update db --mount-add type=bind,source=${source},target=/a`;
    expect(await run(line)).toMatchObject({ exitCode: 0 });
    expect(findHost()).toBe(host);
    expect((await run("volume ls --old")).stdout).not.toContain("/srv");
  }
});

test.each(["/srv/files", ...spellings])(
  "a removed service needs consent to return without %s",
  async (source) => {
    const { run } = await start(source);
    await run("service rm db");
    const { stderr } = await run("service create --name db --volume /srv/other:/a box");
    expect(stderr).toContain("--accept-risk drop:db:/a");
  },
);
