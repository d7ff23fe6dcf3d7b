// What the swarm says about two services that write to one volume.
import { expect, test } from "vitest";
import { Swarm } from "./user-swarm.ts";

const create = (name: string, flags: string) =>
  `service create -d --name ${name} --volume data:/data ${flags} db:1`;

test("a second writer on a sticky volume is a problem until one of the two goes", async () => {
  const world = new Swarm();
  await world.ctl(create("db", "--sticky-volumes"));
  world.advance(30_000);
  await world.ctl(create("pg", "--sticky-volumes --replicas 0"));
  await world.ctl("service scale pg=1");
  expect(await world.ctl("status --format json", {}, 1)).toContain('"second-writer"');
  await world.ctl("service rm pg");
  await world.ctl("status");
});

test("two databases that are pinned apart are not advised to share a node", async () => {
  const world = new Swarm();
  await world.ctl(create("db", "--constraint node.id==node-1"));
  expect(await world.ctl(create("pg", "--constraint node.id==node-2"))).toMatch(
    /^(?!.*corrupt).*only if their program allows two writers/s,
  );
});
