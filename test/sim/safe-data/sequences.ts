// Generates random changes of services and faults of hosts, and shrinks the sequences that break a rule.
import { Random } from "../engine/random.ts";
import { hostNames } from "../volumes/stack-steps.ts";
import { localPaths, sources, stack } from "./changes.ts";
import { slotsMax } from "./replica-oracle.ts";
import { fullName, Scenario } from "./scenario.ts";
import type { Violation } from "./violation.ts";

export interface Sequence {
  readonly seed: number;
  readonly steps: readonly string[];
}

type MakeSteps = () => readonly string[];

const paths = ["/a", "/b", "/c"];

/** Picks the words of one sequence. Few sources and services make them meet often. */
class Words {
  readonly #random: Random;
  readonly #sources: readonly string[];
  readonly services: readonly string[];
  /** What the steps so far have tried to mount, by `SERVICE PATH`. */
  readonly #mounted = new Map<string, string>();
  readonly #globalService: string | undefined;
  #version = 1;

  constructor(random: Random) {
    this.#random = random;
    this.#sources = [
      "own",
      ...Array.from({ length: random.whole(2, 4) }, () =>
        random.pick([...sources, "anonymous", "anonymous"]),
      ),
    ];
    this.services = random.pick([["db"], ["db"], ["db", "web"], ["db", "web"], ["db", "solo"]]);
    this.#globalService = random.chance(0.15) ? this.service() : undefined;
  }

  readonly service = () => this.#random.pick(this.services);
  readonly host = () => this.#random.pick(hostNames);
  readonly path = () => this.#random.pick([...paths, "/a"]);
  readonly manner = () =>
    this.#random.pick(["script", "accept", "accept", "accept", "yes", "yes", "no"]);
  readonly version = () => `version=${++this.#version}`;

  directory(): string {
    const used = this.#sources.filter((it) => localPaths.includes(it));
    return this.#random.pick(used.length > 0 ? used : localPaths);
  }

  /** A service has each source once, and none inside another. */
  mount(service: string, path = this.path()): string {
    const others = paths
      .filter((it) => it !== path)
      .map((it) => this.#mounted.get(`${service} ${it}`) ?? "none");
    const isFree = (one: string) =>
      one === "anonymous" || !others.some((it) => it.startsWith(one) || one.startsWith(it));
    const usable = this.#sources.filter((it) => it !== "part" || service !== this.#globalService);
    const source = this.#random.pick(usable.filter(isFree)) ?? "anonymous";
    this.#mounted.set(`${service} ${path}`, source);
    return `${path}=${source}${source !== "anonymous" && this.#random.chance(0.15) ? ":ro" : ""}`;
  }

  remount(service: string): string {
    const [from, to] = [this.path(), this.path()];
    const source = this.#mounted.get(`${service} ${from}`);
    if (source === undefined || from === to) return `${from}=none`;
    this.#mounted.delete(`${service} ${from}`);
    this.#mounted.set(`${service} ${to}`, source);
    return `${from}=none ${to}=${source}`;
  }

  role(): string {
    return `roles=${this.#random.pick(["none", "/a=shared", `${this.path()}=shared`, `${this.path()}=scratch`])}`;
  }

  create(service: string, path = "/a"): string {
    const maybe = (chance: number, make: () => string) =>
      this.#random.chance(chance) ? make() : "";
    const words = [
      this.mount(service, path),
      maybe(path === "/a" ? 0.4 : 0, () => this.mount(service, this.#random.pick(["/b", "/c"]))),
      maybe(0.2, () => "image=store"),
      maybe(0.35, () => `method=${this.#random.pick(["dump", "dump", "pause"])}`),
      maybe(0.15, () => this.role()),
      service === this.#globalService ? "mode=global" : maybe(0.1, () => "replicas=2"),
      maybe(0.15, () => `host=${this.host()}`),
    ];
    return `${service === "solo" ? "flags" : "file"} accept ${service} ${words.filter(Boolean).join(" ")}`;
  }

  /** Sends a change through a random entry point. */
  change(make: (service: string) => string, service = this.service()): readonly string[] {
    const entry = this.#random.pick(
      [service === "solo" ? "flags" : "file", "flags", "api"].concat(
        service === "solo" ? [] : "file",
      ),
    );
    const start =
      entry === "api" ? this.#random.pick(["grpc", "docker"]) : `${entry} ${this.manner()}`;
    return [`${start} ${service} ${make(service)}`];
  }
}

export function generateSequence(seed: number): Sequence {
  const random = new Random(seed, "safe data");
  const words = new Words(random);
  const changes = listChanges(random, words);
  // Leaving out some kinds makes the combinations of the others frequent.
  const kinds = [...changes, ...listEvents(random, words)].filter(
    (_, at) => at === 0 || random.chance(0.6),
  );
  const wait = () => `wait ${random.pick([1, 3, 6, 6, 12])}`;
  const addFirstFiles = (step: string) =>
    /^(file|flags|grpc|docker|ctl) /.test(step) && random.chance(0.15) ? `writing ${step}` : step;
  const switchesLater = random.chance(0.25);
  const steps = ["wait 1", ...(switchesLater ? [] : ["safe"])];
  // Such programs keep their data in memory, and have only the quiet path.
  const isInMemory = random.chance(0.15);
  if (isInMemory) steps.push("flush");
  for (let count = random.pick([0, 1, 1, 2]); count > 0; count -= 1)
    steps.push(
      `files ${words.host()} ${random.pick([words.directory(), "/srv/files"]).replace("./", "/srv/")}`,
    );
  for (const service of words.services)
    steps.push(words.create(service, isInMemory ? "/c" : "/a"), "wait 4");
  if (switchesLater)
    steps.push(...(random.chance(0.5) ? random.pick(changes)() : []), "wait 12", "safe");
  for (let count = random.whole(5, 10); count > 0; count -= 1) {
    const own = random.pick(kinds)().map(addFirstFiles);
    steps.push(...(random.chance(0.12) ? interrupt(own, random, words) : own), wait());
  }
  return { seed, steps };
}

/** Lets a fault strike during one of the steps, or while the swarm carries it out. */
function interrupt(steps: readonly string[], random: Random, words: Words): readonly string[] {
  const [host, seconds] = [words.host(), random.pick([1, 1, 2, 3, 5, 8])];
  const faults = random.pick([
    [`after ${seconds} new-leader`],
    [
      `after ${seconds} power-off ${host}`,
      `after ${seconds + random.pick([3, 25])} power-on ${host}`,
    ],
  ]);
  return steps.toSpliced(random.whole(0, steps.length - 1), 0, ...faults);
}

function listChanges(random: Random, words: Words): readonly MakeSteps[] {
  const mount = () => words.change((it) => words.mount(it));
  const scale = () => words.change(() => `replicas=${random.whole(0, slotsMax)}`);
  return [
    mount,
    mount,
    mount,
    scale,
    scale,
    () => words.change(() => `${words.path()}=none`),
    () => words.change((it) => words.remount(it)),
    () => words.change(words.version),
    () => words.change(() => `image=${random.pick(["box", "store"])}`),
    () => words.change(() => `host=${random.pick([words.host(), words.host(), "any"])}`),
    () => words.change(() => words.role()),
    () => words.change(() => `order=start-first ${words.version()}`),
    () => words.change(() => "rollback"),
    (service = words.service()) => {
      const gate = random.pick(["hook=ok", "hook=ok", "hook=fail", "canary=1", "canary=1"]);
      const change = (make: (it: string) => string) => words.change(make, service);
      const promote = `ctl ${words.manner()} service promote -d --force ${fullName(service)}`;
      return [
        ...change((it) => `${gate} ${random.pick([words.mount(it), "image=store"])}`),
        "wait 6",
        ...(random.chance(0.4) ? change((it) => words.mount(it)) : []),
        ...random.pick([[promote], [promote], change(() => "rollback"), [`crash ${service}`]]),
        "wait 6",
        ...change(() => "hook=none canary=0"),
      ];
    },
    () => [...mount(), "wait 6", ...words.change(() => "rollback")],
    () => {
      const service = words.service();
      const scaleTo = (count: number) => words.change(() => `replicas=${count}`, service);
      return [
        ...scaleTo(0),
        "wait 3",
        ...words.change((it) => words.mount(it), service),
        ...scaleTo(1),
      ];
    },
  ];
}

function listEvents(random: Random, words: Words): readonly MakeSteps[] {
  const { host, manner, service } = words;
  const crash = () => `crash ${service()}`;
  const restore = (name: string) => `restore ${manner()} ${name} ${random.pick(["first", "last"])}`;
  const changeBetweenBackups = (name = service()) => [
    `backup ${name}`,
    ...words.change((it) => words.mount(it, random.pick(paths)), name),
    "wait 6",
    ...(random.chance(0.7) ? [`backup ${name}`] : []),
    restore(name),
  ];
  const move = (flag: string) =>
    `ctl ${manner()} service move ${fullName(service())}.${random.pick([1, 1, 1, 2])} ${host()} ${flag}`;
  return [
    () => [crash()],
    () => ["write"],
    () => ["new-leader"],
    () => ["undo"],
    () => [`rejoin ${host()}`],
    () => [`recover ${random.pick(["same", "new"])}`],
    (name = host()) => [
      `ctl ${manner()} node update ${name} --availability pause`,
      ...words.change(random.pick([words.version, (it: string) => words.mount(it)])),
      "wait 6",
      `ctl script node activate ${name}`,
    ],
    () => [`deploy ${manner()}`],
    () => [`ctl yes stack rm ${stack}`, "wait 6", `deploy ${manner()}`],
    () => [`file ${manner()} db rename=store`, "wait 6", `file ${manner()} store rename=db`],
    (name = random.pick(["db", "web"])) => [
      `file ${manner()} ${name} remove`,
      "wait 6",
      words.create(name),
    ],
    () => [move("")],
    () => [move("--no-copy")],
    (name = host()) => [
      `ctl ${manner()} node drain ${name} ${random.pick(["", "--move-volumes"])}`,
      ...(random.chance(0.6) ? ["wait 6", `ctl script node activate ${name}`] : []),
    ],
    (name = host()) => [
      ...(random.chance(0.3) ? ["write"] : []),
      `power-off ${name}`,
      `wait ${random.pick([2, 30, 45])}`,
      ...(random.chance(0.7) ? [`power-on ${name}`] : []),
    ],
    () => [
      `exchange ${words.directory()}`,
      random.pick([
        crash(),
        crash(),
        `backup ${service()}`,
        `flags script ${service()} ${words.version()}`,
      ]),
      "wait 8",
      "return",
    ],
    () => [`backup ${service()}`],
    (name = service()) => [`backup ${name}`, "write", restore(name)],
    changeBetweenBackups,
    changeBetweenBackups,
    (name = service()) => [
      `flags script ${name} replicas=0`,
      "wait 3",
      `import ${manner()} ${random.pick(["own", "own", "spare"])}`,
      `flags ${manner()} ${name} replicas=1`,
    ],
  ];
}

/** Throws a violation with the transcript. */
export async function runSequence({ seed, steps }: Sequence): Promise<Scenario> {
  const scenario = new Scenario(seed);
  try {
    for (const step of steps) await scenario.do(step);
    await scenario.finish();
    return scenario;
  } catch (error) {
    if (error instanceof Error) error.message += `\n${scenario.world.log.join("\n")}`;
    throw error;
  }
}

/** Throws the violation with the transcript of the shortest sequence that has it. */
export function runOrShrink(sequence: Sequence): Promise<Scenario> {
  return runSequence(sequence).catch(async (error) =>
    runSequence(await shrink(sequence, error.rule)).catch((smallest) => {
      throw new Error(`seed ${sequence.seed}: ${smallest.message}`, { cause: smallest });
    }),
  );
}

/** Removes runs of steps, and then single ones, for as long as the same rule is violated. */
export async function shrink(sequence: Sequence, rule: string): Promise<Sequence> {
  let { steps } = sequence;
  for (const length of [8, 3, 1])
    for (let index = steps.length - length; index > 0; index -= length) {
      const fewer = steps.toSpliced(index, length);
      const error = await runSequence({ ...sequence, steps: fewer }).catch((thrown) => thrown);
      if (error instanceof Error && (error as Violation).rule === rule) steps = fewer;
    }
  return { ...sequence, steps };
}
