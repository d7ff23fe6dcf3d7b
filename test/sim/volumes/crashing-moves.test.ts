// A task that starts on a move's target has not yet shown that it can run there.
import { expect, test } from "vitest";
import { AnonymousWorld } from "./anonymous-world.ts";

/** On any node but the source, the first `crashes` tasks exit 2 seconds after their start. */
function crashElsewhere(world: AnonymousWorld, source: string, crashes: number): Set<string> {
  const { onStep, swarm } = world;
  const startedAt = new Map<string, number>();
  const crashed = new Set<string>();
  world.onStep = () => {
    onStep.call(world);
    for (const { host, task } of world.list()) {
      const since = startedAt.get(task.id) ?? swarm.now;
      startedAt.set(task.id, since);
      if (host === source || crashed.size === crashes || swarm.now < since + 2000) continue;
      crashed.add(task.id);
      for (const { agent } of world.hosts) agent.exit(task.id, "FAILED");
    }
  };
  return crashed;
}

const consent = " --accept-risk drop:db:/a";

async function move(words: string, volume: string, crashes: number) {
  const world = new AnonymousWorld();
  await world.ctl(
    "cluster update --defaults safe",
    `service create --name db --volume ${volume}:/a box`,
  );
  const files = world.write("row");
  await world.wait(4000);
  const source = world.list()[0]?.host ?? "";
  const target = world.hosts.find(({ name }) => name !== source)?.name ?? "";
  const crashed = crashElsewhere(world, source, crashes);
  const line = words.replace("SOURCE", source).replace("TARGET", target);
  return {
    world,
    crashed,
    files,
    source,
    ...(await world.run({ line: line.replace("--no-copy", `--no-copy${consent}`) })),
  };
}

test.each([
  ["service move db.1 TARGET", "data", 7],
  ["service move db.1 TARGET --no-copy", "data", 7],
  ["service move db.1 TARGET --no-copy", "/srv/a", 7],
  ["node drain SOURCE --move-volumes --wait", "data", 1],
])(
  "'%s' with %s fails if the task keeps crashing, and tells the way back",
  async (line, volume, code) => {
    const { world, files, source, exitCode, stderr } = await move(line, volume, Infinity);
    expect(exitCode, stderr).toBe(code);
    expect(stderr.includes("copying")).toBe(!line.includes("--no-copy"));
    expect(stderr).not.toMatch(/moved to|volume rm/);
    const [, advice = ""] = stderr.split("to move it back");
    for (const [, command = ""] of advice.matchAll(/'swarmctl (.*?)'/g)) {
      // Nothing has written to the new volume, whereas the new directory has files.
      const isRisky = volume.startsWith("/");
      if (isRisky) expect((await world.run({ line: command })).stderr).toContain(consent.trim());
      await world.ctl(isRisky ? command + consent : command);
    }
    expect([world.list()[0]?.host, world.read()]).toEqual([source, files]);
  },
);

test("a move succeeds if the task stays up after one crash", async () => {
  const { world, crashed, exitCode, stderr } = await move("service move db.1 TARGET", "data", 1);
  expect([exitCode, crashed.size, world.list().length], stderr).toEqual([0, 1, 1]);
  expect(stderr).toMatch(/to stay up.*moved to.*volume rm/s);
});
