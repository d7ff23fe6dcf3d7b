// A model of a stack's successive Compose files, and random sequences of releases, commands and faults.
import { present } from "../engine/present.ts";
import { Random } from "../engine/random.ts";

/** The settings of one version of a service. */
export interface Settings {
  readonly name: string;
  /** The number of the release that last changed the service. Its tasks have it in their environment. */
  readonly version: number;
  readonly image: number;
  readonly network: string;
  readonly port: number;
  /** A node that a constraint excludes. */
  readonly avoid: string;
  readonly replicas: number;
  /** `pass`, `fail`, `slow`, `slow-fail`, or `flaky`, which fails only once. */
  readonly hook: string;
  readonly canary: number;
  /** A `depends_on` entry, with the condition `service_healthy` if `healthy` is set. */
  readonly needs: string;
  readonly healthy: number;
  readonly sticky: number;
}

export type Release = ReadonlyMap<string, Settings>;

export const nodeIds = ["node-1", "node-2", "node-3"];
export const [globalService, cronJob] = ["agent", "nightly"];
/** Each service, with those that it may depend on. */
const dependencies: Record<string, readonly string[]> = {
  db: [],
  web: ["db"],
  [globalService]: ["db", "web"],
  worker: ["db", "web"],
  [cronJob]: [],
};
const names = Object.keys(dependencies);
const defaults = { image: 0, network: "front", port: 0, avoid: "", hook: "", needs: "" };

/** Applies changes such as `web.hook=fail`. Any change, even a bare `web`, creates a version of the service. */
export function changeRelease(last: Release, changes: readonly string[], version: number): Release {
  const release = new Map(last);
  for (const change of changes) {
    const [name = "", key, value] = change.split(/[.=]/);
    const replicas = name === "db" ? 1 : 2;
    const old = release.get(name) ?? { ...defaults, replicas, canary: 0, healthy: 0, sticky: 0 };
    const setting = key && {
      [key]: typeof Reflect.get(old, key) === "number" ? Number(value) : value,
    };
    release.set(name, { ...old, ...setting, name, version });
  }
  return release;
}

export function listPorts({ name, port }: Settings): readonly number[] {
  return port === 0 ? [] : [8000 + 10 * names.indexOf(name) + port];
}

/** The secret is external and the config belongs to the stack, because their updates differ. */
export function toFiles(release: Release): Record<string, string> {
  const compose = {
    services: Object.fromEntries(
      [...release].map(([name, one]) => [name, toService(one, release)]),
    ),
    networks: { front: {}, back: {} },
    volumes: { data: {} },
    secrets: { key: { external: true } },
    configs: { site: { file: "site" } },
  };
  return { "compose.yaml": JSON.stringify(compose), site: "original" };
}

function toService(settings: Settings, release: Release): object {
  const { avoid, canary, healthy, hook, name, needs, replicas, sticky } = settings;
  const condition = healthy ? "service_healthy" : "service_started";
  return {
    image: `${name}:${settings.image}`,
    environment: { SERVICE: name, VERSION: String(settings.version) },
    networks: [settings.network],
    ports: listPorts(settings).map((port) => `${port}:80`),
    secrets: ["key"],
    configs: name === "db" ? [] : ["site"],
    volumes: sticky ? ["data:/data"] : [],
    depends_on: release.has(needs) ? { [needs]: { condition } } : {},
    ...(hook && { "x-pre_deploy": { command: ["migrate", hook] } }),
    deploy: {
      ...(name === globalService ? { mode: "global" } : name !== cronJob && { replicas }),
      placement: { constraints: avoid ? [`node.hostname!=${avoid}`] : [] },
      update_config: { delay: "3s", monitor: "2s" },
      restart_policy: { delay: "1s" },
      labels: {
        ...(canary && { "swarmkit.ts.update-canary": String(canary) }),
        ...(sticky && { "swarmkit.ts.sticky-volumes": "true" }),
        ...(name === cronJob && { "swarmkit.ts.cron": "*/15 * * * * *" }),
      },
    },
  };
}

/** Returns steps for `ReleaseWorld.do`. `only` restricts their kinds. */
export function generateSteps(seed: number, only?: readonly string[]): readonly string[] {
  const random = new Random(seed, "releases");
  const services = names.filter((name) => name === "web" || random.chance(0.7));
  const hooked = services.filter(
    (name) => name !== cronJob && random.chance(name === "db" ? 0.2 : 0.55),
  );
  const canaryShare = random.pick([0, 0.3, 0.8]);
  const maybe = (chance: number, word: string) => (random.chance(chance) ? [word] : []);
  const change = (name: string, hooks: readonly string[]): readonly string[] => {
    const isServer = name !== "db" && name !== cronJob;
    const words = [
      ...maybe(0.8, `image=${random.whole(1, 99)}`),
      ...maybe(0.4, `network=${random.pick(["front", "back"])}`),
      ...maybe(name === cronJob ? 0 : 0.4, `port=${random.whole(0, 2)}`),
      ...maybe(isServer ? 0.6 : 0, `avoid=${random.pick(["", ...nodeIds])}`),
      ...maybe(isServer && name !== globalService ? 0.4 : 0, `replicas=${random.whole(1, 4)}`),
      ...maybe(isServer ? 1 : 0, `canary=${Number(random.chance(canaryShare))}`),
      ...maybe(hooked.includes(name) ? 1 : 0, `hook=${random.pick(hooks)}`),
    ];
    return [name, ...words.map((word) => `${name}.${word}`)];
  };
  const passing = ["", "pass", "pass", "slow"];
  const release = (hooks = [...passing, "fail", "slow-fail", "flaky"]) =>
    services.flatMap((name) => (random.chance(0.8) ? change(name, hooks) : [])).join(" ");
  const layout = services
    .filter((name) => name === "web" || random.chance(0.9))
    .flatMap((name) => [
      ...change(name, random.chance(0.9) ? passing : ["flaky"]),
      ...maybe(0.6, `${name}.needs=${random.pick(dependencies[name] ?? []) ?? ""}`),
      ...maybe(0.25, `${name}.healthy=1`),
      ...maybe(name === "db" ? 0.7 : 0, "db.sticky=1"),
    ]);
  const kinds = Object.entries(createSteps(random, services, release))
    // Leaving out some kinds makes the combinations of the others frequent.
    .filter(([kind]) => kind === "release" || (only?.includes(kind) ?? random.chance(0.55)));
  const steps = [`deploy ${layout.join(" ")}`, "wait 3"];
  for (let count = random.whole(5, 10); count > 0; count -= 1) {
    const [, make] = random.chance(0.25) ? present(kinds[0], "a kind of step") : random.pick(kinds);
    steps.push(...make(), `wait ${random.pick([0, 3, 3, 8, 20])}`);
  }
  return steps;
}

function createSteps(
  random: Random,
  services: readonly string[],
  release: (hooks?: string[]) => string,
): Record<string, () => readonly string[]> {
  const service = () => random.pick(services.filter((name) => name !== cronJob));
  const detach = () => random.pick(["", "-d"]);
  let secretCount = 0;
  return {
    release: () => [`deploy ${release()}`],
    failures: () => [`deploy ${release(["fail"])}`, `deploy ${release(["fail", "slow-fail"])}`],
    repeat: () => [`deploy ${detach()}`],
    detach: () => [`deploy -d ${release()}`],
    interrupt: () => [
      `deploy ${random.pick(["--kill-after-writes", "--timeout"])}=${random.whole(1, 6)} ${release()}`,
    ],
    pause: () => {
      const name = service();
      const next = random.pick(["update config -d", "scale web 4", "wait 8"]);
      return [`deploy -d ${release(["", "pass", "slow"])} ${name}`, `pause ${name}`, next];
    },
    resume: () => [`resume ${service()}`],
    promote: () => ["promote"],
    // A third update may remove the version of the secret that a rollback needs.
    secret: () => (++secretCount > 2 ? [] : [`update secret ${detach()}`]),
    config: () => [`update config ${detach()}`],
    scale: () => [`scale ${random.pick(["web", "worker"])} ${random.whole(1, 4)}`],
    prune: () => ["prune"],
    power: () => [
      random.chance(0.7) ? `power-off ${random.pick(["db", "db", service()])}` : "power-on",
      ...(random.chance(0.4) ? ["deploy"] : []),
    ],
    rollback: () => ["rollback"],
  };
}
