// Stacks with every kind of mount: the step that deploys one, and random steps around them.
import { posix } from "node:path";
import type { Random } from "../engine/random.ts";
import type { Command } from "../stacks/deploy-world.ts";
import { perNodeVolume, projectDirs, sharePath } from "./task-mounts.ts";

export const hostNames = ["h1", "h2", "h3"];
/** Each project directory has this file from the start. */
export const singleFile = "app.db";

export const methodLabels: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  live: { "swarmkit.ts.backup-method": "live" },
  pause: { "swarmkit.ts.backup-method": "pause" },
  dump: { "swarmkit.ts.backup-command": "dump", "swarmkit.ts.restore-command": "load" },
};

export function addressOf(hostname: string): string {
  return `10.9.0.${hostNames.indexOf(hostname) + 1}`;
}

/**
 * Translates `deploy STACK HOST WORD...`, which deploys the service `db` from a checkout on the host. A word is a mount in
 * Compose's short syntax, a backup method (`live`, `pause` or `dump`), or one of these:
 *
 * - `sticky`: the service has sticky volumes.
 * - `pinned`: a constraint keeps it on the host.
 * - `pair`: it has two replicas on different nodes.
 * - `reader`: the service `web` reads its first mount.
 * - `on-share`: the checkout is on the share.
 *
 * Of the volumes, `own` belongs to the stack, `part` to each replica, and `data` is the one that other services have too.
 */
export function toDeployment(step: string): Command {
  const [, stack = "", hostname = "", ...words] = step.split(" ").filter(Boolean);
  const has = (word: string) => words.includes(word);
  const mounts = words.filter((word) => word.includes("/"));
  const labels = {
    ...methodLabels[words.find((word) => word in methodLabels) ?? ""],
    ...(has("sticky") && { "swarmkit.ts.sticky-volumes": "true" }),
  };
  const placement = {
    ...(has("pinned") && { constraints: [`node.hostname==${hostname}`] }),
    ...(has("pair") && { max_replicas_per_node: 1 }),
  };
  const deploy = {
    labels,
    placement,
    replicas: has("pair") ? 2 : 1,
    restart_policy: { delay: "1s" },
  };
  const web = { image: "box", volumes: [`${mounts[0]?.split(":")[0]}:/a:ro`] };
  const services = { db: { image: "box", volumes: mounts, deploy }, ...(has("reader") && { web }) };
  const volumes = {
    own: {},
    part: { name: `${stack}_part-{{.Task.Slot}}` },
    data: { name: "data" },
  };
  const dir = has("on-share") ? projectDirs.shared : projectDirs.local;
  return {
    line: `stack deploy -d --prune --resolve-image never ${stack}`,
    files: { "compose.yaml": JSON.stringify({ services, volumes }) },
    checkout: { dir, hostname, addresses: [addressOf(hostname)] },
  };
}

/** `media/files` and `media_files` differ only in a character that a volume's name cannot have. */
const directories = ["./data", "./data", "./media/files", "./media_files", "/var/lib/app"];
const singleSources = [
  ...directories,
  `./${singleFile}`,
  `${sharePath}/files`,
  "own",
  "own",
  "data",
  "part",
];
const pairSources = [
  `./${perNodeVolume}`,
  `/var/lib/${perNodeVolume}`,
  `${sharePath}/files`,
  "part",
];

/** A stack keeps its host and its options in a sequence, and changes only its mounts. */
export class RandomStack {
  readonly name: string;
  readonly service: string;
  readonly #random: Random;
  readonly #options: readonly string[];
  #sources: readonly string[];

  /** A stack that is `like` another begins with the same sources. */
  constructor(random: Random, name: string, method: string, like?: RandomStack) {
    const maybe = (word: string, chance: number) => (random.chance(chance) ? [word] : []);
    const isPair = like === undefined ? random.chance(0.2) : like.#isPair;
    this.name = name;
    this.service = `${name}_db`;
    this.#random = random;
    this.#options = [
      random.pick(hostNames),
      method,
      ...(isPair
        ? ["pair"]
        : [...maybe("pinned", 0.3), ...maybe("reader", 0.2), ...maybe("on-share", 0.15)]),
      ...maybe("sticky", 0.6),
    ];
    this.#sources = like === undefined ? this.#pickSources() : like.#sources;
  }

  deploy(): string {
    // A constraint that excludes the node of `data` would give the stack a separate volume of that name.
    const allows = (it: string) => !(it.startsWith("data") && this.#options.includes("pinned"));
    const sources = new Set(this.#sources.map((it) => (allows(it) ? it : "own")));
    const mounts = [...sources].map((source, index) => `${source}:/${"abc"[index]}`);
    const extras = [
      "/scratch",
      ".:/project:ro",
      "./config:/config:ro",
      "/var/lib/app:/app:ro",
      "data:/data:ro",
    ];
    const more =
      !this.#isPair && this.#random.chance(0.3) ? this.#random.pick(extras.filter(allows)) : "";
    return `deploy ${this.name} ${this.#options.join(" ")} ${mounts.join(" ")} ${more}`;
  }

  /** Moves the first replica without a copy, to a host on which the user has created its directories. */
  abandon(): readonly string[] {
    const host = this.#random.pick(hostNames);
    const dir = this.#options.includes("on-share") ? projectDirs.shared : projectDirs.local;
    const paths = this.#sources.filter((it) => it.includes("/") && !it.endsWith(singleFile));
    return [
      ...paths.map((path) => `provide ${host} ${posix.resolve(dir, path)}`),
      `service move ${this.service}.1 ${host} --no-copy`,
    ];
  }

  /** Returns a command that changes the service or its place. */
  change(): string {
    const random = this.#random;
    const slot = `${this.service}.${this.#isPair ? random.whole(1, 2) : 1}`;
    return random.pick([
      () => `service move ${slot} ${random.pick(hostNames)} --no-copy`,
      () => `service move ${slot} ${random.pick(hostNames)} ${random.pick(["", "-d"])}`,
      () => `service update -d ${this.service} --force`,
      () => `service update -d ${this.service} --volume ${this.name}_spare-{{.Task.Slot}}:/a`,
      () => `service scale -d ${this.service}=${random.whole(0, this.#isPair ? 2 : 1)}`,
      () => `stack rm ${this.name}`,
      () => this.deploy(),
      () => {
        this.#sources = this.#pickSources();
        return this.deploy();
      },
    ])();
  }

  get #isPair(): boolean {
    return this.#options.includes("pair");
  }

  #pickSources(): readonly string[] {
    const kinds = this.#isPair ? pairSources : singleSources;
    // Absolute paths are saved only if the service has no other data.
    const all = this.#random.chance(0.2) ? kinds.filter((it) => it.startsWith("/")) : kinds;
    const count = this.#random.pick([1, 1, 2, 3]);
    const picked = new Set(Array.from({ length: count }, () => this.#random.pick(all)));
    // A database needs a directory.
    if (this.#options.includes("dump") && picked.delete(`./${singleFile}`)) picked.add("./data");
    return [...picked];
  }
}

/** Returns one or two stacks. Two often have the same paths, on the same host or on different ones. */
export function createStacks(random: Random, pickMethod: () => string): readonly RandomStack[] {
  const first = new RandomStack(random, "staging", pickMethod());
  if (random.chance(0.3)) return [first];
  return [
    first,
    new RandomStack(random, "prod", pickMethod(), random.chance(0.7) ? first : undefined),
  ];
}
