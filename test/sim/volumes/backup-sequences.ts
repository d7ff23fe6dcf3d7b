// Generates random sequences in which backups and restores cross the other commands and faults.
import { Random } from "../engine/random.ts";
import { BackupWorld } from "./backup-world.ts";
import { create, createSteps, type Sequence } from "./sequences.ts";
import { createStacks, hostNames, type RandomStack } from "./stack-steps.ts";

type MakeSteps = () => readonly string[];

const methodFlags: Readonly<Record<string, string>> = {
  live: "--backup-method live",
  pause: "--backup-method pause",
  dump: "--backup-command dump --restore-command load",
};

export function toBackupSequence(seed: number, steps: readonly string[]): Sequence {
  return { seed, steps, createWorld: () => new BackupWorld(seed) };
}

export function generateBackupSequence(seed: number): Sequence {
  const random = new Random(seed, "backup steps");
  // A swarm that is restored from its own snapshot forgets the holds, and then promises nothing about a restore.
  const { restore: _, ...others } = createSteps(random);
  const pickMethod = () => random.pick(["live", "live", "live", "pause", "dump", "dump"]);
  const names: string[] = [];
  const withBackups = (step: string): readonly string[] => {
    const [, name] = /^service create .* --name (\w+) .*:\/[ab] /.exec(step) ?? [];
    if (name === undefined) return [step];
    names.push(name);
    const schedule = random.chance(0.25) ? "--backup '* * * * *' --backup-keep 2" : "";
    const created = step.replace(/box$/, `${methodFlags[pickMethod()]} ${schedule} box`);
    return [created, "wait 3", `backup run -d ${name}`, "wait 4"];
  };
  const createParts = (): readonly string[] => {
    const limit = random.pick(["", "--replicas-max-per-node 1"]);
    const mount = "--volume parts-{{.Task.Slot}}:/a";
    return [`${create} parts --sticky-volumes --replicas 2 ${limit} ${mount} box`];
  };
  const stacks = random.chance(0.55) ? createStacks(random, pickMethod) : [];
  const own = createBackupSteps(random, names, stacks);
  const kinds: readonly (MakeSteps | undefined)[] = [
    ...Object.values(others).filter(() => random.chance(stacks.length > 0 ? 0.25 : 0.45)),
    ...stacks.flatMap((stack) => [
      () => [stack.change()],
      () => [stack.change()],
      () => stack.abandon(),
    ]),
    others["create"],
  ];
  const first = random.pick([others["recreate"], others["create"], others["create"], createParts]);
  const steps = random.chance(0.2) ? ["cluster update --sticky-volumes"] : [];
  for (const stack of stacks) {
    steps.push(stack.deploy(), "wait 5", `backup run ${stack.service}`);
    names.push(stack.service, stack.service);
  }
  while (names.length === 0) steps.push(...(first?.() ?? []).flatMap(withBackups));
  for (let count = random.whole(8, 18); count > 0; count -= 1) {
    const make = random.pick(random.chance(0.5) ? own : kinds);
    steps.push(...(make?.() ?? []).flatMap(withBackups));
    steps.push(`wait ${random.pick([0, 0, 1, 2, 3, 5, 8, 20, 40])}`);
  }
  return toBackupSequence(seed, [...steps, "repository up"]);
}

function createBackupSteps(
  random: Random,
  names: readonly string[],
  stacks: readonly RandomStack[],
): readonly MakeSteps[] {
  const maybe = (text: string, chance: number) => (random.chance(chance) ? text : "");
  const [service, host] = [() => random.pick(names), () => random.pick(hostNames)];
  const restore = (name = service()) =>
    `backup restore ${name} ${maybe(`--node ${host()}`, 0.35)} ${maybe(`--from ${service()}`, 0.1)} ${maybe("--force", 0.15)}`;
  const change = (name: string) =>
    random.pick([
      `service move -d ${name}.1 ${host()}`,
      `service move ${name}.1 ${host()} --no-copy`,
      `service update -d ${name} --volume spare-${name}-{{.Task.Slot}}:/a`,
      stacks.find((it) => it.service === name)?.change() ?? `service update -d ${name} --force`,
    ]);
  const abandon = (name: string) =>
    stacks.find((it) => it.service === name)?.abandon() ?? [fault(name)];
  const fault = (name: string) =>
    random.pick([
      "new-leader",
      "new-leader",
      `power-off ${host()}`,
      `power-off ${host()}`,
      `${random.pick(["leave", "rejoin"])} ${host()}`,
      change(name),
      `node drain ${host()} --move-volumes`,
      `backup restore ${name} --cancel`,
      `service rm ${name}`,
      "repository down",
    ]);
  const interrupt = (name = service()) => [
    `${restore(name)} -d`,
    random.pick(["await activation", "await unanswered activation", `wait ${random.whole(0, 5)}`]),
    fault(name),
    ...(random.chance(0.25) ? [`wait ${random.whole(0, 3)}`, fault(name)] : []),
  ];
  const interruptBackup = (name = service()) => [
    "repository stalled",
    `backup run -d ${name}`,
    "wait 2",
    random.pick([change(name), `backup run ${name} --cancel`, `${restore()} -d`, "new-leader"]),
    "repository up",
  ];
  // The repository holds the restore back after it has made its plan.
  const interruptLoading = (name = service()) => [
    "repository slow",
    `${restore(name)} -d`,
    "wait 8",
    ...random.pick([[change(name)], [change(name)], [fault(name)], abandon(name)]),
    "repository up",
    "wait 20",
  ];
  return [
    () => [`backup run ${service()} ${maybe("-d", 0.6)} ${maybe("--force", 0.2)}`],
    () => [restore()],
    () => [restore()],
    () => [
      random.pick([
        "status",
        "backup status",
        `task why ${service()}`,
        `backup verify ${service()}`,
      ]),
    ],
    () => interruptBackup(),
    () => [`power-off ${host()}`, "wait 40", restore()],
    () => [...(random.chance(0.5) ? ["service rm drill"] : []), `${restore()} --as drill`],
    () => [`backup restore ${service()} --cancel`],
    () => ["repository up", `power-on ${host()}`],
    () => [`lose-${random.pick(["request", "response"])} ${host()}`, restore()],
    () => interrupt(),
    () => interrupt(),
    () => interruptLoading(),
  ];
}
