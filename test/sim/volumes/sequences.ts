// Generates random sequences of commands and faults around local volumes, and checks how they end.
import { Random } from "../engine/random.ts";
import { DataViolation } from "./data-oracle.ts";
import { createStacks, hostNames } from "./stack-steps.ts";
import { isPerSlot, isPromised, mountsOf, perNodeVolume, sharePath } from "./task-mounts.ts";
import { VolumeWorld } from "./volume-world.ts";

export interface Sequence {
  readonly seed: number;
  readonly steps: readonly string[];
  readonly olderHosts?: readonly string[];
  readonly createWorld?: (seed: number) => VolumeWorld;
}

const services = ["app", "db", "web"];
const volumes = ["data", "logs", "part-1"];

export const create = "service create -d --restart-delay 1s --name";

export function generateSequence(seed: number): Sequence {
  const random = new Random(seed, "steps");
  // Older nodes cannot be recognized after a restore or a rejoin, and do not report a volume that is gone.
  const olderHosts = random.chance(0.15) ? hostNames.filter(() => random.chance(0.5)) : [];
  const kinds = Object.entries(createSteps(random))
    .filter(([kind]) => olderHosts.length === 0 || !["restore", "rejoin", "erase"].includes(kind))
    // Leaving out some kinds makes the combinations of the others frequent.
    .filter(([kind]) => ["create", "move"].includes(kind) || random.chance(0.55))
    .map(([, make]) => make);
  const steps = random.chance(0.2) ? ["cluster update --sticky-volumes"] : [];
  steps.push(...(kinds[0]?.() ?? []), "wait 3");
  const stacks =
    olderHosts.length === 0 && random.chance(0.5) ? createStacks(random, () => "") : [];
  for (const stack of stacks) {
    steps.push(stack.deploy(), "wait 3");
    kinds.push(() => stack.abandon(), ...Array.from({ length: 3 }, () => () => [stack.change()]));
  }
  for (let count = random.whole(8, 24); count > 0; count -= 1) {
    steps.push(...random.pick(kinds)(), `wait ${random.pick([0, 1, 2, 3, 5, 8, 20, 40])}`);
  }
  const mayLeave = (step: string) => olderHosts.length === 0 || !step.startsWith("leave");
  return { seed, steps: steps.filter(mayLeave), olderHosts };
}

function createWords(random: Random) {
  return {
    service: () => random.pick(services),
    volume: () => random.pick(volumes),
    host: () => random.pick(hostNames),
    maybe: (text: string, chance = 0.5) => (random.chance(chance) ? text : ""),
  };
}

export function createSteps(random: Random): Record<string, () => readonly string[]> {
  const { host, maybe, service, volume } = createWords(random);
  const source = () => (random.chance(0.15) ? "part-{{.Task.Slot}}" : volume());
  const mount = (name = source(), path = "a") => `--volume ${name}:/${path}${maybe(":ro", 0.2)}`;
  const sticky = () => maybe("--sticky-volumes", 0.65);
  const others = ["--volume /scratch", "--bind /var/lib/app:/c", `--bind ${sharePath}/files:/c`];
  const mounts = () =>
    `${mount()} ${maybe(mount(volume(), "b"), 0.25)} ${maybe(random.pick(others), 0.2)}`;
  const shards = (name: string) =>
    `${create} ${name} --sticky-volumes --replicas 2 --replicas-max-per-node 1 --volume ${perNodeVolume}:/a box`;
  const slot = () => (random.chance(0.15) ? `shards.${random.whole(1, 2)}` : `${service()}.1`);
  const disturbMove = (name = service(), target = host()) => [
    `service move -d ${name}.1 ${target}`,
    `wait ${random.whole(0, 4)}`,
    random.pick([
      `service scale -d ${name}=0`,
      `service update -d ${name} --force`,
      `service rm ${name}`,
      `service move ${name}.1 ${host()}`,
      `${create} ${service()} ${sticky()} ${mount()} box`,
      `${random.pick(["power-off", "leave", "break"])} ${random.pick([target, host()])}`,
      `volume rm --node ${host()} ${volume()}`,
      `node drain ${host()} --move-volumes`,
      "new-leader",
    ]),
  ];
  return {
    create: () => [`${create} ${service()} ${sticky()} ${mounts()} box`],
    move: () => [`service move ${slot()} ${host()} ${maybe("-d")}`],
    disturbMove: () => disturbMove(),
    rename: () => {
      const settings = `${sticky()} ${mount()} box`;
      return [
        `${create} ${service()} ${settings}`,
        "wait 3",
        `service rm ${service()}`,
        `${create} ${service()} ${settings}`,
      ];
    },
    remove: () => [`service rm ${service()}`],
    scale: () => [`service scale -d ${service()}=${random.whole(0, 1)}`],
    shards: () => [
      random.chance(0.4) ? shards("shards") : `service scale -d shards=${random.whole(0, 3)}`,
    ],
    recreate: () => ["service rm shards", shards("shards")],
    update: () => [`service update -d ${service()} ${random.chance(0.4) ? "--force" : mounts()}`],
    order: () => [
      `service update -d ${service()} --update-order start-first --max-unavailable ${random.pick(["1", "50%"])}`,
    ],
    rollback: () => [`service rollback -d ${service()}`],
    hook: () => [`service update -d ${service()} --pre-deploy migrate --force`],
    cron: () => [
      `service create -d --name backup --cron @yearly ${mount(volume())} ${maybe(mount(volume(), "b"))} box`,
      "job run -d backup",
    ],
    abandon: () => [`service move ${slot()} ${host()} --no-copy`],
    ...createOtherSteps(random),
  };
}

/** Steps that change volumes, hosts or the swarm. */
function createOtherSteps(random: Random): Record<string, () => readonly string[]> {
  const { host, maybe, service, volume } = createWords(random);
  return {
    drain: () => [
      random.chance(0.6)
        ? `node drain ${host()} ${maybe("--move-volumes", 0.7)}`
        : `node activate ${host()}`,
    ],
    import: () => [
      `volume import ${volume()} /shop/a.tar ${maybe(`--node ${host()}`, 0.8)} ${maybe("--replace")}`,
    ],
    export: () => [`volume export ${volume()}`],
    rm: () => [
      `volume rm --node ${host()} ${random.pick([...volumes, perNodeVolume])} ${maybe("--force", 0.2)}`,
    ],
    choose: () => [`volume choose ${volume()} --node ${host()} ${maybe("--force", 0.2)}`],
    power: () => [`${random.chance(0.5) ? "power-off" : "power-on"} ${host()}`],
    reboot: () => [`shut-down ${host()}`],
    erase: () => [`erase ${host()} ${volume()}`],
    look: () => [
      random.pick([
        "status",
        `task why ${service()}`,
        "volume ls --local",
        `node drain ${host()} --dry-run`,
      ]),
    ],
    health: () => [`${random.chance(0.5) ? "break" : "repair"} ${host()}`],
    activation: () => [`lose-${random.pick(["request", "response"])} ${host()}`],
    leader: () => ["new-leader"],
    rejoin: () => [`${random.chance(0.3) ? "leave" : "rejoin"} ${host()}`],
    restore: () => [random.chance(0.5) ? "save" : "restore"],
  };
}

/** Throws a DataViolation with the transcript. */
export async function runSequence(sequence: Sequence): Promise<VolumeWorld> {
  const { seed, steps, olderHosts, createWorld } = sequence;
  const world = createWorld?.(seed) ?? new VolumeWorld(seed, olderHosts);
  try {
    for (const step of steps) await world.do(step);
    await heal(world);
    await checkEnd(world);
    return world;
  } catch (error) {
    if (error instanceof Error) error.message += `\n${world.log.join("\n")}`;
    throw error;
  }
}

/** Throws the violation with the transcript of the shortest sequence that has it. */
export function runOrShrink(sequence: Sequence): Promise<VolumeWorld> {
  return runSequence(sequence).catch(async (error) =>
    runSequence(await shrink(sequence, error.rule)).catch((smallest) => {
      throw new Error(`seed ${sequence.seed}: ${smallest.message}`, { cause: smallest });
    }),
  );
}

/** Removes steps for as long as the same rule is violated. */
export async function shrink(sequence: Sequence, rule: string): Promise<Sequence> {
  let { steps } = sequence;
  for (let index = steps.length - 1; index >= 0; index -= 1) {
    const fewer = steps.toSpliced(index, 1);
    const error = await runSequence({ ...sequence, steps: fewer }).catch((thrown) => thrown);
    if (error instanceof Error && (error as DataViolation).rule === rule) steps = fewer;
  }
  return { ...sequence, steps };
}

async function heal(world: VolumeWorld): Promise<void> {
  for (const host of world.hosts) {
    const node = world.view.get("node", host.agent.nodeId);
    await world.do(`${node === undefined ? "rejoin" : "power-on"} ${host.name}`);
    host.isUnhealthy = false;
    host.activationFault = undefined;
  }
  // A node that is reconnecting changes, which makes an update of it fail.
  await world.do("wait 20");
  for (const { agent, name } of world.hosts) {
    if (world.view.get("node", agent.nodeId)?.spec.availability === "DRAIN")
      await world.do(`node activate ${name}`);
  }
  await world.do("wait 80");
}

/** Data that has diverged is reported, and a task waits only if there is something for the user to decide. */
async function checkEnd(world: VolumeWorld): Promise<void> {
  world.oracle.checkStored();
  const listed = await world.do("volume ls --local --format '{{.Name}} {{.State}}'");
  const isDoubtful = (name: string) =>
    new RegExp(`^${name} (diverged|separate)$`, "m").test(listed);
  for (const name of [...volumes, "staging_own", "prod_own"].filter(
    (one) => world.oracle.latestOf(one).length > 1,
  )) {
    if (!isDoubtful(name)) throw new DataViolation("reported", `${name} has several versions`);
  }
  for (const task of world.view.find("task", { by: "task-state", state: "PENDING" })) {
    if (task.desiredState !== "RUNNING" || task.status.err.includes("other data is on")) continue;
    // BackupWorld checks that a hold is justified.
    if (/^the restore of \S+ is incomplete/.test(task.status.err)) continue;
    const isSimple = mountsOf(task).every(
      ({ source, stream }) =>
        isPromised(source) &&
        world.oracle.latestOf(stream).length === 1 &&
        !isPerSlot(source) &&
        !isDoubtful(source),
    );
    const hasRemoved = world.log.some((line) =>
      /^\$ (volume rm .*--force|restore|erase)/.test(line),
    );
    if (isSimple && !hasRemoved)
      throw new DataViolation("progress", `${task.serviceAnnotations.name} ${task.status.err}`);
  }
}
