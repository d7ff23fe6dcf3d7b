// Generates and runs random sequences of mistakes, reactions to them, damage, drills and recoveries.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Random } from "../../engine/random.ts";
import { AccidentWorld, stacks } from "./accident-world.ts";
import { schedules } from "./backup-oracle.ts";

const keeps = ["1", "1", "3", "8", "daily=3", "daily=7", "hourly=6,daily=5", "last=2,weekly=2"];

export function generateSteps(seed: number): readonly string[] {
  const random = new Random(seed, "accidents");
  const used = random.chance(0.3) ? stacks : stacks.slice(0, 1);
  const { deploy, command, wait, episodes } = createSteps(random, used);
  const steps = [...used.map((stack) => `deployer: ${deploy(stack)}`), wait()];
  for (let count = random.whole(1, 3); count > 0; count -= 1)
    steps.push(...random.pick(episodes)(), ...(random.chance(0.5) ? command() : [wait()]));
  return [...steps, random.chance(0.25) ? "outlive" : "notice"];
}

function createSteps(random: Random, used: readonly string[]) {
  const stack = () => random.pick(used);
  const backup = () => `${stack()} ${random.whole(0, 3)}`;
  const wait = () => `wait ${random.pick([1, 2, 8, 24, 47, 72, 120])}`;
  const deploy = (name = stack()) =>
    `deploy ${name} ${random.pick(Object.keys(schedules))} ${random.pick(keeps)}`;
  const commands = [
    () => [deploy()],
    () => [deploy()],
    () => [`deploy ${stack()} none 1`],
    (name = stack()) => [`stack rm ${name}`, deploy(name)],
    () => [`stack rm ${stack()}`],
    () => [`service update -d ${stack()}_db --backup-keep 1`],
    () => [`backup run ${stack()}_db`],
    () => Array(random.whole(1, 3)).fill(`backup run --force ${stack()}_db`),
    () => [`restore ${stack()}`],
    () => [`restore ${stack()}`],
    () => [`pin ${backup()}`],
    () => [`${random.pick(["unpin", "rm"])} ${backup()}`],
    () => [random.pick(["backup enable --force /backups", "backup run"])],
    () => [random.pick([`backup verify ${stack()}_db`, "backup check", "backup repair"])],
  ];
  const command = (user = random.pick(["admin", "deployer"])): readonly string[] => [
    ...(random.chance(0.2) ? [`new-leader ${random.whole(1, 20)}`] : []),
    ...random
      .pick(commands)()
      .map((line) => `${user}: ${line}`),
  ];
  const mix = (...more: (() => readonly string[])[]): readonly string[] =>
    Array.from({ length: random.whole(1, 4) }).flatMap(() =>
      random.pick([command, command, () => [wait()], ...more])(),
    );
  const onBoth = () =>
    mix(
      () => command("other"),
      () => [`${random.pick(["admin", "other"])}: restore ${stack()}`],
      () => [wait()],
    );
  const recover = (kind: string) =>
    `recover ${kind}${random.chance(0.3) ? ` ${random.pick([1, 7, 30, 80])}` : ""}`;
  const mistake = () => [
    `mistake ${stack()} ${random.pick(["overwrite", "shrink", "delete"])}`,
    ...mix(),
  ];
  const damage = () =>
    `damage ${random.pick(["changed", "truncated", "missing"])} ${backup()} ${random.pick(["shared", "own"])}`;
  const episodes = [
    mistake,
    mistake,
    () => [...mistake(), "wait 48"],
    () => [`deployer: deploy ${stack()} hourly 1`, ...mix(), "wait 72"],
    () => [`admin: pin ${backup()}`, ...mix()],
    () => [damage(), ...mix(), wait(), ...(random.chance(0.5) ? [`repair ${stack()}`] : [])],
    // Only the rotation finds this damage, unless a verification happens to read the backup.
    (old = backup()) => [
      `admin: pin ${old}`,
      `damage changed ${old} own`,
      "wait 168",
      `repair ${stack()}`,
    ],
    () => [recover("loss"), ...mix(), "return", ...onBoth()],
    () => [recover("drill"), ...onBoth()],
    // The procedure of 0.4.0, whose second step is easy to forget.
    () => [
      "recover undeclared-drill",
      ...(random.chance(0.5) ? ["other: backup disable"] : []),
      ...onBoth(),
      "end-drill",
    ],
  ];
  return { deploy, command, wait, episodes };
}

/** Stops at the first step that violates a rule. */
export async function runSteps(seed: number, steps: readonly string[]): Promise<AccidentWorld> {
  const world = new AccidentWorld(seed, await mkdtemp(join(tmpdir(), "swarmkit-accidents-")));
  await world.start();
  for (const step of steps) {
    await world.do(step).catch((error) => world.oracle.check(false, "exception", error.stack));
    if (world.oracle.violations.length > 0) break;
  }
  await rm(world.directory, { recursive: true });
  return world;
}

/** Throws a violation with the transcript of the shortest sequence that violates the same rule. */
export async function runOrShrink(seed: number, given: readonly string[]): Promise<AccidentWorld> {
  let steps = given;
  let world = await runSteps(seed, steps);
  const { rule } = world.oracle.violations[0] ?? {};
  if (rule === undefined) return world;
  for (let index = steps.length - 1; index >= 0; index -= 1) {
    const fewer = steps.toSpliced(index, 1);
    const smaller = await runSteps(seed, fewer);
    if (smaller.oracle.violations[0]?.rule !== rule) continue;
    steps = fewer;
    world = smaller;
  }
  const head = `seed ${seed} violates the rule '${rule}': ${world.oracle.violations[0]?.message}`;
  throw new Error([head, JSON.stringify(steps), ...world.log].join("\n"));
}
