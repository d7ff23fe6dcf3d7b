// A value that an earlier release has stored, and that is refused today, does not block a rollback.
import { expect, test } from "vitest";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { aService } from "../../../packages/swarmd/src/testing/builders.ts";
import { Swarm } from "./user-swarm.ts";

function change(world, write) {
  world.swarm.write((tx) => succeed(write(tx)));
  world.swarm.settle();
}

test("a revision with a value that is now refused can be restored, but not copied", async () => {
  const world = new Swarm();
  const task = { container: { image: "db:1", oomScoreAdj: 5000 } };
  const stored = aService({
    spec: { annotations: { name: "db" }, task, replicated: { replicas: 1 } },
  });
  change(world, (tx) => tx.create("service", stored));
  await world.ctl("service update db --oom-score-adj 1");
  const copy = { ...stored.spec, annotations: { name: "pg" } };
  const changes = [
    { updateService: { serviceId: stored.id, spec: stored.spec } },
    { createService: { spec: copy } },
  ];
  expect((await world.connect().call("CheckChanges", { changes })).refusals).toMatchObject([
    { index: 1 },
  ]);
  await world.ctl("service rollback db --to 1");
});

test("a refused value outside the task is found among the revisions of one version", async () => {
  const world = new Swarm();
  await world.ctl("service create -d --name db db:1");
  await world.ctl("service update db --label-add a=1");
  const relabel = (labels) => {
    const [service] = world.view.find("service", { by: "name", name: "db" });
    const annotations = { ...service.spec.annotations, labels };
    return { ...service, spec: { ...service.spec, annotations } };
  };
  const send = (name, { id, meta, spec }) =>
    world.connect().call(name, { serviceId: id, serviceVersion: meta.version, spec });
  const nameless = { "": "1" };
  await expect(send("RestoreService", relabel(nameless))).rejects.toThrow("has no name");
  change(world, (tx) => tx.update("service", relabel(nameless)));
  await send("UpdateService", relabel({}));
  await send("RestoreService", relabel(nameless));
});
