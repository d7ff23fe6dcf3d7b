// Runs random edits, deployments and restarts under Docker Compose and on one node of ours. Tasks must see the same
// data, unless swarmctl has warned about that mount: in the dry run of an edit, or in a deployment before a restart.
//
//   SWARMKIT_TEST_SEEDS   the sequences, as FIRST+COUNT
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { createPrng } from "../../packages/swarmd/src/core/lib/prng.ts";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { openDockerShell } from "../lib/docker/docker-shell.ts";

const title = "data compared with Docker Compose";
const isPossible =
  hasGoEngine(title) &&
  hasNetworkLabFor(title) &&
  hasCondaProgramsFor(title, ["docker", "docker-compose"]);

const [firstSeed, seedCount] = (process.env.SWARMKIT_TEST_SEEDS ?? "1+1").split("+").map(Number);
const seeds = Array.from({ length: seedCount }, (_, index) => firstSeed + index);
const stepCount = 12;

/** The images named `volume` have VOLUME /image. */
const images = ["plain:1", "volume:1", "volume:2"];
const targets = ["/left", "/right", "/image"];
/** An empty source is an anonymous volume. */
const sources = ["", "", "red", "blue", "./data", "./files"];

interface Service {
  key: string;
  image: string;
  variable: number;
  /** Sources by target. */
  readonly mounts: Record<string, string>;
}

type Choose = <T>(values: readonly T[]) => T;

const edits: Record<string, (service: Service, choose: Choose) => void> = {
  variable: (service) => {
    service.variable += 1;
  },
  image: (service, choose) => {
    service.image = choose(images.filter((image) => image !== service.image));
  },
  mount: ({ mounts }, choose) => {
    mounts[choose(targets)] = choose(sources);
  },
  unmount: ({ mounts }, choose) => {
    delete mounts[choose(Object.keys(mounts))];
  },
  retarget: ({ mounts }, choose) => {
    const from = choose(Object.keys(mounts));
    mounts[choose(targets.filter((target) => target !== from))] = mounts[from] ?? "";
    delete mounts[from];
  },
  // A service can get its old name back.
  rename: (service) => {
    service.key = service.key.endsWith("2") ? service.key.slice(0, -1) : `${service.key}2`;
  },
};

function toFile(services: readonly Service[]): string {
  const entries = services.map(({ image, key, mounts, variable }) => [
    key,
    {
      image,
      pull_policy: "never",
      init: true,
      command: "sleep 9999",
      environment: { VARIABLE: variable },
      volumes: Object.entries(mounts).map(([to, from]) => (from ? `${from}:${to}` : to)),
      deploy: {
        restart_policy: { condition: "any", delay: "1ms" },
        update_config: { monitor: "1ms" },
      },
    },
  ]);
  return JSON.stringify({ services: Object.fromEntries(entries), volumes: { red: {}, blue: {} } });
}

let hosts: ContainerHosts;

beforeAll(async () => {
  if (!isPossible) return;
  hosts = await ContainerHosts.start("cd", ["ours"]);
  await hosts.startEngine("compose");
  for (const { socketPath } of hosts.engines.values())
    for (const image of images)
      await ensureTestImage(socketPath, image, image.startsWith("volume") ? ["VOLUME /image"] : []);
  return () => hosts.destroy();
}, 600_000);

/** One project under one of the two tools. */
abstract class Project {
  readonly name: string;
  readonly host: string;
  readonly directory: string;

  constructor(host: string, name: string) {
    this.name = name;
    this.host = host;
    this.directory = join(hosts.local.directory, "projects", host, name);
    mkdirSync(this.directory, { recursive: true });
  }

  abstract up(): Promise<unknown>;
  abstract down(): Promise<unknown>;
  abstract restart(key: string): Promise<unknown>;
  abstract stopAndStart(key: string): Promise<unknown>;

  get path(): string {
    return join(this.directory, "compose.yaml");
  }

  async downAndUp(): Promise<void> {
    await this.down();
    await this.up();
  }

  async crash(key: string): Promise<void> {
    const startTime = () => this.#exec(key, "cut -d ' ' -f 22 /proc/1/stat");
    const before = (await startTime()).trim();
    await hosts
      .engine(this.host)
      .docker("exec", "--detach", await this.#find(key), "killall", "-9", "sleep");
    await hosts.until(`a restart of ${key}`, startTime, new RegExp(`^(?!${before}\\b)\\d+`));
  }

  /** Returns the values at each of `targets`. */
  async read(key: string): Promise<readonly string[]> {
    const script = `for at in ${targets.join(" ")}; do echo $at: $(cat $at/values 2> /dev/null); done`;
    return (await this.#exec(key, script)).trim().split("\n");
  }

  /** The images lack the targets, so each one that exists is a mount. */
  async write(key: string, step: number): Promise<void> {
    await this.#exec(
      key,
      `for at in ${targets.join(" ")}; do [ ! -d $at ] || echo ${step}-${key}$at >> $at/values; done`,
    );
  }

  async clear(key: string, target: string): Promise<void> {
    await this.#exec(key, `rm -f ${target}/values`);
  }

  async #exec(key: string, script: string): Promise<string> {
    return await hosts.engine(this.host).docker("exec", await this.#find(key), "sh", "-ec", script);
  }

  async #find(key: string): Promise<string> {
    const found = await hosts.engine(this.host).findContainers(`^${this.name}[-_]${key}[-.]`);
    expect(found, `the containers of ${key} on ${this.host}`).toHaveLength(1);
    return found[0];
  }
}

class ComposeProject extends Project {
  up = () => this.#run("up --detach --remove-orphans");
  down = () => this.#run("down --remove-orphans");
  restart = (key: string) => this.#run(`restart ${key}`);

  async stopAndStart(key: string): Promise<void> {
    await this.#run(`stop ${key}`);
    await this.#run(`start ${key}`);
  }

  async #run(line: string): Promise<void> {
    const { sh } = await openDockerShell(hosts.engine(this.host).socketPath, this.directory);
    await sh(`compose --project-name ${this.name} ${line}`);
  }
}

class Stack extends Project {
  /** What deployments have said about future restarts. */
  readonly restartWarnings: string[] = [];
  down = () => this.#run(`stack rm ${this.name}`);
  restart = (key: string) => this.#run(`service update --force ${this.name}_${key}`);

  async stopAndStart(key: string): Promise<void> {
    for (const count of [0, 1]) await this.#run(`service scale ${this.name}_${key}=${count}`);
  }

  async up(): Promise<void> {
    const stderr = await this.#run(`stack deploy --prune -c ${this.path} ${this.name}`);
    this.restartWarnings.push(...(stderr.match(/^Warning: .* with every restart/gm) ?? []));
  }

  async listWarnings(): Promise<readonly string[]> {
    const stderr = await this.#run(`stack deploy --dry-run --prune -c ${this.path} ${this.name}`);
    return stderr.split("\n").filter((line) => /^(Warning|Note): /.test(line));
  }

  async #run(line: string): Promise<string> {
    const { status, stderr } = await hosts.local.ctl(...line.split(" "));
    expect(status, `${line}: ${stderr}`).toBe(0);
    return stderr;
  }
}

/** A warning must speak of other data, and name the service and the mount, by its target or by its previous source. */
function isExcuse(warning: string, { key, mounts }: Service, target: string): boolean {
  const names = (word = "") =>
    word !== "" && new RegExp(`(?<![a-z])${word.replace(".", "")}\\b`).test(warning);
  return (
    /\b(discards|loses?|no longer|empty|without)\b/.test(warning) &&
    names(`${key.replace("2", "")}2?`) &&
    (names(target) || names(mounts[target]))
  );
}

/** Runs until the last step or an excused difference in shared data, which would persist. Returns the next step. */
async function compare(
  name: string,
  services: Service[],
  choose: Choose,
  firstStep: number,
): Promise<number> {
  const stack = new Stack("ours", name);
  const projects = [stack, new ComposeProject("compose", name)];
  const onBoth = <T>(act: (project: Project) => Promise<T>) => Promise.all(projects.map(act));
  const actions = [
    "up",
    "up",
    "up",
    "up",
    "up",
    "up",
    "restart",
    "crash",
    "stopAndStart",
    "downAndUp",
  ] as const;
  const history: string[] = [];
  try {
    for (let step = firstStep; step < stepCount; step += 1) {
      const before = structuredClone(services);
      const action = step === firstStep ? "up" : choose(actions);
      if (action === "up")
        for (const service of services) choose(Object.values(edits))(service, choose);
      const { key } = choose(services);
      for (const { path } of projects) writeFileSync(path, toFile(services));
      const warnings = action === "up" ? await stack.listWarnings() : [...stack.restartWarnings];
      history.push(`${step}: ${action} ${action === "up" ? JSON.stringify(services) : key}`);
      await onBoth((project) => project[action](key));
      let hasDiverged = false;
      for (const [index, service] of services.entries()) {
        const [ours, theirs] = await onBoth((project) => project.read(service.key));
        for (const [at, target] of targets.entries()) {
          if (ours[at] === theirs[at]) continue;
          const isAnonymous = !service.mounts[target] && !before[index].mounts[target];
          const isExcused =
            (action === "up" || isAnonymous) &&
            warnings.some((it) => isExcuse(it, before[index], target));
          if (!isExcused) expect(ours[at], [service.key, ...warnings].join("\n")).toBe(theirs[at]);
          if (isAnonymous) await onBoth((project) => project.clear(service.key, target));
          else hasDiverged = true;
        }
      }
      if (hasDiverged) return step + 1;
      for (const service of services) await onBoth((project) => project.write(service.key, step));
    }
    return stepCount;
  } catch (cause) {
    throw new Error(`after these steps:\n${history.join("\n")}`, { cause });
  } finally {
    await onBoth((project) => project.down());
  }
}

describe.runIf(isPossible)(title, () => {
  test.concurrent.each(seeds)("seed %i", { timeout: 600_000 }, async (seed) => {
    const prng = createPrng(seed);
    const choose: Choose = (values) => values[Math.floor(prng() * values.length)];
    const services = ["web", "db"].map((key) => ({
      key,
      image: choose(images),
      variable: 0,
      mounts: { "/left": choose(sources), "/right": choose(sources) },
    }));
    for (let step = 0; step < stepCount;)
      step = await compare(`s${seed}x${step}`, services, choose, step);
  });
});
