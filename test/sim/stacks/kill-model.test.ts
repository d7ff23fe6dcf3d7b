// Kills or supersedes the client at every point of a deployment or rollback, and looks at what stays.
// SWARMKIT_MODEL_SEED and SWARMKIT_MODEL_RUNS explore beyond the fixed seeds.
import { afterAll, describe, expect, test } from "vitest";
import { deployer, generateVersions, KillWorld, toDeployment } from "./kill-model.ts";

const { SWARMKIT_MODEL_SEED = "1", SWARMKIT_MODEL_RUNS = "6" } = process.env;
const seeds = Array.from(
  { length: Number(SWARMKIT_MODEL_RUNS) },
  (_, index) => Number(SWARMKIT_MODEL_SEED) + index,
);
const seen = new Set();

afterAll(() =>
  expect([...seen]).toEqual(expect.arrayContaining(["stalled", "completed", "superseded"])),
);

async function expectSuccess(world, command) {
  const { exitCode, stdout, stderr } = await world.run(command);
  expect(exitCode, stdout + stderr).toBe(0);
}

/** Returns the requests before which the swarm has changed. A kill before any other leaves the same state as one of them. */
async function listKillPoints(world, command) {
  const points = new Map();
  const isKilled = (_, request) => {
    if (!points.has(world.commitCount)) points.set(world.commitCount, request);
    return false;
  };
  await expectSuccess(world, { ...command, isKilled });
  return [...points.values()].slice(1);
}

/** Moving a restricted route to a service with a hook, for example, needs --lenient. */
async function findDeployable(seed) {
  for (let variant = 0; ; variant += 1) {
    const [old, next] = generateVersions(seed * 1000 + variant);
    const world = await KillWorld.start(old);
    const { exitCode, stderr } = await world.run(
      toDeployment(next, { line: "stack diff --prune shop" }),
    );
    if (exitCode === 0) return [old, next];
    expect(stderr).toMatch(/restricted route|could not reach/);
  }
}

function expectVersion(world, version, where) {
  world.advance(20_000);
  expect([world.listDiffering(version), [...world.violations], world.problem], where).toEqual([
    [],
    [],
    undefined,
  ]);
}

/** Nobody repeats the command until the result has been checked. */
async function killEverywhere(start, command, [from, to]) {
  for (const [index, point] of (await listKillPoints(await start(), command)).entries()) {
    const world = await start();
    const known = world.outcomes.length;
    const { writes } = await world.run({ ...command, isKilled: (_, request) => request >= point });
    const where = `killed after ${writes}\n${JSON.stringify([from, to])}`;
    if (index % 3 === 0) world.swarm.changeLeader();
    world.advance(59_000);
    const { problem } = world;
    expect([...world.listMissing(), ...world.violations], where).toEqual([]);
    for (const name of world.listDiffering(to))
      expect(problem?.why, where).toMatch(
        new RegExp(`(old version|not created yet): [^;]*${name}`),
      );
    expect([[], [problem ? "interrupted" : "deployed"]], where).toContainEqual(
      world.outcomes.slice(known),
    );
    seen.add(problem ? "stalled" : "completed");
    if (problem === undefined) continue;
    const line = world.findRollback(from, known);
    const goesBack = index % 2 === 0 && command.files !== undefined;
    await expectSuccess(world, goesBack ? { line, user: command.user } : command);
    expectVersion(world, goesBack ? from : to, where);
  }
}

describe.each([
  ["an admin", undefined],
  ["a deployer", deployer],
])("as %s", (_, user) => {
  test.each(seeds)("a killed deployment leaves a state that can stay (seed %i)", async (seed) => {
    const [old, next] = await findDeployable(seed);
    await killEverywhere(() => KillWorld.start(old), toDeployment(next, { user }), [old, next]);
  });

  test.each(seeds)("so does a killed rollback (seed %i)", async (seed) => {
    const [old, next] = await findDeployable(seed);
    const start = async () => {
      const world = await KillWorld.start(old);
      await expectSuccess(world, toDeployment(next, { user }));
      return world;
    };
    await killEverywhere(start, { line: "stack rollback shop --to 1", user }, [next, old]);
  });
});

// With seed 12, the revert prunes a service that is staged.
test.each([...new Set([...seeds, 12])])(
  "a revert wins, wherever the earlier deployment is (seed %i)",
  async (seed) => {
    const [old, next] = await findDeployable(seed);
    const points = await listKillPoints(await KillWorld.start(old), toDeployment(next));
    // At request 1 the earlier job is still building its images.
    for (const [index, point] of [1, ...points].entries()) {
      const world = await KillWorld.start(old);
      const revert = index % 2 === 0 ? toDeployment(old) : { line: "stack rollback shop --to 1" };
      const meanwhile = async (request) => {
        if (request !== point) return;
        world.advance(1000);
        await expectSuccess(world, revert);
      };
      const { exitCode, stderr } = await world.run(toDeployment(next, { meanwhile }));
      const where = `at request ${point}: ${stderr}\n${JSON.stringify([old, next])}`;
      expect([0, 5], where).toContain(exitCode);
      if (exitCode === 5) seen.add("superseded");
      expectVersion(world, old, where);
    }
  },
);
