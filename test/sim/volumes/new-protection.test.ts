// A request that turns protection on ends only once the leader knows the volumes of the running tasks' images.

import { expect, test } from "vitest";
import { protectDataPolicy } from "../../../packages/spec/src/policies/data-policies.ts";
import { defaultsPolicy } from "../../../packages/spec/src/policies/defaults.ts";
import { present } from "../engine/present.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

function withLabel<Spec extends { annotations: { labels: object } }>(
  spec: Spec,
  label: object,
): Spec {
  const labels = { ...spec.annotations.labels, ...label };
  return { ...spec, annotations: { ...spec.annotations, labels } };
}

const switches = {
  "the swarm": (world: AnonymousWorld) => {
    const { id, meta, spec } = present(world.view.find("cluster", { by: "all" })[0], "cluster");
    const safe = withLabel(spec, { [defaultsPolicy.label]: "safe" });
    return world.request("UpdateCluster", {
      clusterId: id,
      clusterVersion: meta.version,
      spec: safe,
    });
  },
  "the service": (world: AnonymousWorld) => {
    const { id, meta, spec } = present(world.findService("db"), "service");
    const safe = withLabel(spec, { [protectDataPolicy.label]: "true" });
    return world.request("UpdateService", {
      serviceId: id,
      serviceVersion: meta.version,
      spec: safe,
    });
  },
};

/** The scheduler prefers the other nodes to the one with the files. */
async function startOnSlowNode(guardMs: number) {
  const world = new AnonymousWorld();
  await world.ctl("service create --name db store-a");
  const files = world.write("row");
  const { host, node } = present(world.list()[0], "replica");
  await world.ctl(
    `service create --name load --replicas 3 --constraint node.hostname==${host} box`,
  );
  node.guardMs = guardMs;
  return { files, host, world };
}

test.each(Object.entries(switches))(
  "a restart right after protecting %s keeps an image's volume",
  async (_, protect) => {
    const { files, world } = await startOnSlowNode(5000);
    await protect(world);
    await world.ctl("service update --force db", "service rm load");
    expect(world.read()).toEqual(files);
  },
);

test("protection does not pass for complete while a node has not reported", async () => {
  const { host, world } = await startOnSlowNode(60_000);
  await expect(switches["the swarm"](world)).rejects.toThrow(`${host} have not been reported`);
});

test("one update cannot both protect a replica and replace it", async () => {
  const { files, world } = await startOnSlowNode(5000);
  const line = "service update --protect-data --force db";
  const { exitCode, stderr } = await world.run({ line });
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("--accept-risk drop:db:/")]);
  await switches["the service"](world);
  await world.ctl(line, "service rm load");
  expect(world.read()).toEqual(files);
});

test("a deployment that adds the label and changes the image needs consent", async () => {
  const world = new AnonymousWorld();
  await world.deploy({ db: { image: "store-a" } });
  const files = world.write("row");
  const db = { image: "both", deploy: { labels: { [protectDataPolicy.label]: "true" } } };
  expect((await world.attempt({ db })).stderr).toContain("turn protection on in a separate change");
  await world.deploy({ db: { ...db, image: "store-a" } });
  await world.deploy({ db });
  expect(world.read()).toEqual(files);
});
