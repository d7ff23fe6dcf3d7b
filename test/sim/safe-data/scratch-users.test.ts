// A service for which some data is scratch space may leave its node. The data stays, with the services that need it.
import { expect, test } from "vitest";
import { listDirectories } from "../../../packages/spec/src/local-data/read-model/directory-locator.ts";
import { AnonymousWorld } from "../volumes/anonymous-world.ts";
import { runSequence } from "./sequences.ts";

const sources = [
  ["/srv/files", "/srv/files"],
  ["/srv/files", "/srv/files/sub"],
  ["own", "own"],
];
const events = ["rejoin h1", "power-off h1; wait 45", "ctl script node drain h1; wait 6"];

test.each(sources.flatMap((it) => events.map((event) => [...it, event])))(
  "scratch space in %s takes no data in %s along after '%s'",
  async (scratch, data, event) => {
    const steps = `safe; file accept db /a=${scratch} roles=/a=scratch; file accept web /a=${data}; wait 6; ${event}`;
    const { counts } = await runSequence({ seed: 1, steps: steps.split("; ") });
    expect(counts).toMatchObject({ accepted: 1 });
  },
);

/** Service z has had its data on h1, and zs has had the same path as scratch space on h2. Both are stopped. */
async function startCopied(): Promise<AnonymousWorld> {
  const world = new AnonymousWorld();
  world.hosts[0].node.write("/srv/z", { row: "1" });
  world.hosts[1].node.write("/srv/z", {});
  await world.ctl(
    "cluster update --defaults safe",
    "service create -d --name z --volume /srv/z:/a box",
    "service create -d --name zs --constraint node.hostname==h2 --volume /srv/z:/a --mount-role /a=scratch --accept-risk share:zs:/a box",
    "service scale -d z=0 zs=0",
  );
  await world.wait(15_000);
  world.hosts[1].node.write("/srv/z", { row: "1" });
  return world;
}

test("a choice takes a replica to a node on which the path has been scratch space", async () => {
  const world = await startCopied();
  await world.ctl("volume choose /srv/z --node h2", "service scale -d z=1");
  await world.wait(15_000);
  expect(world.hosts.filter((it) => it.listRunning().length > 0).map((it) => it.name)).toEqual([
    "h2",
  ]);
  expect(await world.ctl("volume ls --old")).toContain("/srv/z  h1");
});

test("a stopped task from before the mark leaves no record of a removed service's scratch space", async () => {
  const world = new AnonymousWorld();
  await world.ctl(
    "cluster update --defaults safe",
    "service create --name zs --volume /srv/z:/a box",
    "service update zs --force",
    "service update zs --mount-role /a=scratch --accept-risk drop:zs:/a",
    "service rm zs",
  );
  expect(listDirectories(world.view)).toEqual([]);
});
