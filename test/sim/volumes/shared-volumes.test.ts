// Tests what a deployment does with services that mount the same volume.
import { expect, test } from "vitest";
import { VolumeWorld } from "./volume-world.ts";

const service = (name, more = "", volume = "data:/d") =>
  `  ${name}: { image: box, volumes: ["${volume}"], ${more} }\n`;
const on = (host) => `deploy: { placement: { constraints: [node.hostname == ${host}] } }`;

async function deploy(world, services, flags = "") {
  const files = { "compose.yaml": `services:\n${services.join("")}volumes: { data: {} }\n` };
  const { exitCode, stderr } = await world.run({ line: `stack deploy ${flags} app`, files });
  const running = world.view.find("task", { by: "task-state", state: "RUNNING" });
  const places = running.map(
    (task) => `${task.serviceAnnotations.name} ${world.hostOf(task.nodeId).name}`,
  );
  return { exitCode, stderr, places: places.sort() };
}

test("services go to the node that the most constrained one needs", async () => {
  const services = [service("a", "", "data:/d:ro"), service("b"), service("c", on("h3"))];
  const { exitCode, places, stderr } = await deploy(new VolumeWorld(1), services);
  expect([exitCode, places]).toEqual([0, ["app_a h3", "app_b h3", "app_c h3"]]);
  expect(stderr).not.toContain("same files");
});

test.each([
  [
    "deploy: { replicas: 2 }",
    /runs on several nodes.*run one replica, constrain both to one node, or use an NFS/,
  ],
  [on("h2"), /no node meets the constraints of both; give them the same constraints/],
])(
  "a file with %s is warned that the services will not share the volume",
  async (more, warning) => {
    const { stderr } = await deploy(
      new VolumeWorld(1),
      [service("a", on("h1")), service("b", more)],
      "--dry-run",
    );
    expect(stderr).toContain(
      "services app_a and app_b will not see the same files in volume app_data",
    );
    expect(stderr).toMatch(warning);
  },
);

test("scaling up a service that shares its volume warns once", async () => {
  const world = new VolumeWorld(1);
  await deploy(world, [service("a"), service("b")]);
  // The oracle would object to the second replica, which is what the warning is about.
  for (const { agent } of world.hosts) agent.enter = () => undefined;
  expect(await world.do("service scale app_a=2")).toContain("will not see the same files");
  expect(await world.do("service scale app_a=3")).not.toContain("Warning");
});

test("a renamed service replaces the old one on its data, but never runs beside it", async () => {
  const world = new VolumeWorld(1);
  await deploy(world, [service("db", on("h2"))]);
  expect(await deploy(world, [service("pg")])).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining("deploy with --prune"),
  });
  expect(await deploy(world, [service("pg")], "--prune")).toMatchObject({
    exitCode: 0,
    places: ["app_pg h2"],
  });
});
