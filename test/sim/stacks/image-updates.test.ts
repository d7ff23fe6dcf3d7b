// Checks for newer images and automatic updates: seeded sequences against rules that read only the services and the
// registry's log, and what the commands print.
//
//   SWARMKIT_TEST_SEEDS   the sequences, as FIRST+COUNT
import { env } from "node:process";
import { describe, expect, test } from "vitest";
import type { Service } from "../../../packages/proto/gen/types.ts";
import { watchRecords } from "../../../packages/spec/src/images/watch-records.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import type { UserPrincipal } from "../../../packages/swarmd/src/core/model/principal.ts";
import { listRecords } from "../../../packages/swarmd/src/core/records/records.ts";
import { Random } from "../engine/random.ts";
import { digestOf, ImageWorld, type Observer, type Quality } from "./image-world.ts";
import { openPage } from "./open-page.ts";
import { callAs, type MoreApis } from "./user-calls.ts";

const [from = 0, count = 0] = (env.SWARMKIT_TEST_SEEDS ?? "1+6").split("+").map(Number);
const minuteMs = 60_000;
const intervalMs = 5 * minuteMs;
const rollsBack = "--update-failure-action rollback";
const backedUp = "--backup @daily --backup-command dump";
const services = {
  web: ["app:1", `--auto-update --replicas 2 ${rollsBack}`],
  plain: ["app:1", ""],
  canary: ["app:1", "--auto-update --replicas 2 --update-canary 1"],
  db: ["db:1", `--auto-update ${backedUp}`],
} as const;
const names = Object.keys(services) as (keyof typeof services)[];

const follows = ({ spec }: Service): boolean =>
  spec.annotations.labels["swarmkit.ts.auto-update"] === "true";
const isPinned = ({ spec }: Service): boolean => !spec.task.container?.image.includes(":1@");
const isAtRest = ({ spec, updateStatus }: Service): boolean =>
  spec.replicated?.replicas !== 0 && /^$|COMPLETED/.test(updateStatus?.state ?? "");

class Oracle implements Observer {
  readonly violations: string[] = [];
  releaseCount = 0;
  /** `SERVICE DIGEST` for what has been rolled back, and for all that a service has ever dropped. */
  readonly #rolledBack = new Set<string>();
  readonly dropped = new Set<string>();
  /** By tag, the last lookup that nothing has given a reason to repeat. */
  readonly lookedUpAt = new Map<string, number>();
  /** By service and digest, the last time at which the registry has named it since the service's image changed. */
  readonly #offered = new Set<string>();
  readonly #world: ImageWorld;
  #toldToWaitUntil = 0;
  #requestedAt = 0;

  constructor(world: ImageWorld) {
    this.#world = world;
    world.observer = this;
    const { onCommit } = world;
    world.onCommit = (commit) => {
      onCommit(commit);
      for (const event of commit.events)
        if (event.table === "service" && event.kind === "update")
          this.#saw(event.old, event.object);
    };
  }

  /** A leader that is replaced never learns the answer to its request. */
  forgetRequest(): void {
    this.lookedUpAt.clear();
    if (this.#world.swarm.now - this.#requestedAt < 15_000) this.#toldToWaitUntil = 0;
  }

  requested(tag: string, isLookup: boolean): void {
    const { isRegistryDown, limitedUntil, swarm, tags } = this.#world;
    this.#require(swarm.now >= this.#toldToWaitUntil, "a request ignores Retry-After");
    this.#require(swarm.now - this.#requestedAt >= 2000, "two requests are not spread out");
    this.#requestedAt = swarm.now;
    if (limitedUntil > swarm.now) this.#toldToWaitUntil = limitedUntil;
    else if (!isRegistryDown)
      for (const name of names) this.#offered.add(`${name} ${tags.get(tag)}`);
    if (!isLookup) return;
    this.#require(
      swarm.now - (this.lookedUpAt.get(tag) ?? 0) >= intervalMs,
      `${tag} is looked up again`,
    );
    this.lookedUpAt.set(tag, swarm.now);
  }

  released(before: Service, after: Service): void {
    const { backups, pushed, swarm } = this.#world;
    const { name } = before.spec.annotations;
    const key = `${name} ${digestOf(after)}`;
    const image = pushed.get(digestOf(after));
    this.releaseCount += 1;
    this.#require(follows(before) && isAtRest(before) && !isPinned(before), `${name} is touched`);
    this.#require(this.#offered.has(key), `${name} gets an image from an outdated lookup`);
    this.#require(!this.#rolledBack.has(key), `${name} retries a digest`);
    this.#require(
      /good|crashing/.test(image?.quality ?? ""),
      `${name} gets an ${image?.quality} image`,
    );
    const isSaved = backups.some(
      (it) =>
        it.name === name &&
        it.from >= (image?.at ?? 0) - 12 * minuteMs &&
        swarm.now - it.to <= 10 * minuteMs,
    );
    this.#require(name !== "db" || isSaved, "db is updated without a fresh backup");
    this.#require(
      name !== "canary" || after.updateStatus !== undefined || this.dropped.has(key),
      "canaries are skipped",
    );
  }

  #saw(old: Service, service: Service): void {
    if (old.spec.task.container?.image === service.spec.task.container?.image) return;
    const { name } = old.spec.annotations;
    this.lookedUpAt.delete(services[name as keyof typeof services][0]);
    for (const key of this.#offered) if (key.startsWith(`${name} `)) this.#offered.delete(key);
    if (digestOf(old) === digestOf(service)) return;
    this.dropped.add(`${name} ${digestOf(old)}`);
    // A digest that the user has brought back has a new chance.
    this.#rolledBack.delete(`${name} ${digestOf(service)}`);
    if (service.updateStatus?.state === "ROLLBACK_STARTED")
      this.#rolledBack.add(`${name} ${digestOf(old)}`);
  }

  #require(holds: boolean, violation: string): void {
    if (!holds) this.violations.push(violation);
  }
}

async function createWorld(seed = 1): Promise<ImageWorld> {
  const world = new ImageWorld(seed);
  for (const tag of ["app:1", "db:1"]) world.push(tag);
  await world.ctl("cluster update --check-images 5m");
  return world;
}

function listSteps(world: ImageWorld, oracle: Oracle, random: Random): readonly (() => unknown)[] {
  const user = (toLine: (name: keyof typeof services) => string) => () =>
    world.run({ line: toLine(random.pick(names)) });
  const push = (quality: Quality) => () => world.push(random.pick(["app:1", "db:1"]), quality);
  const changeLeader = () => world.changeLeader() && oracle.forgetRequest();
  const anyImage = () =>
    random.pick([...world.pushed].filter(([, it]) => /good|crashing/.test(it.quality)))[0];
  const mayResolve = (name: keyof typeof services) =>
    world.pushed.get(world.tags.get(services[name][0]) ?? "")?.quality === "good";
  return [
    ...(["good", "good", "good", "crashing", "crashing", "unsigned", "foreign"] as const).map(push),
    () => world.tags.set(random.pick(["app:1", "db:1"]), anyImage()),
    ...[changeLeader, changeLeader, changeLeader],
    () => Object.assign(world, { isRegistryDown: random.chance(0.3) }),
    () => Object.assign(world, { areBackupsFailing: random.chance(0.5) }),
    () => Object.assign(world, { limitedUntil: world.swarm.now + random.whole(1, 12) * minuteMs }),
    user((name) => `service rollback -d ${name}`),
    user((name) => `service rollback -d ${name}`),
    user(() => "service promote -d canary"),
    user((name) => `service scale -d ${name}=${random.pick([0, 2, 2])}`),
    user((name) => `service update -d ${name} --auto-update=${random.chance(0.7)}`),
    user((name) => `service update -d ${name} --image ${services[name][0]}@${anyImage()}`),
    user(
      (name) =>
        `service update -d ${name} ${mayResolve(name) ? `--image ${services[name][0]}` : "--force"}`,
    ),
  ];
}

async function play(seed: number): Promise<Oracle> {
  const world = await createWorld(seed);
  for (const [name, [tag, flags]] of Object.entries(services))
    await world.ctl(`service create -d --name ${name} ${flags} ${tag}`.replace("  ", " "));
  const [oracle, random] = [new Oracle(world), new Random(seed, "steps")];
  const steps = listSteps(world, oracle, random);
  for (let step = 0; step < 40; step += 1) {
    await random.pick(steps)();
    await world.pass(random.pick([1, 2, 5, 10, 30, 100, 310]) * 1000);
  }
  Object.assign(world, { isRegistryDown: false, areBackupsFailing: false });
  const latest = new Map(["app:1", "db:1"].map((tag) => [tag as string, world.push(tag)]));
  await world.pass(Math.max(0, world.limitedUntil - world.swarm.now) + 22 * minuteMs);
  const told = world.notices.map(({ image, name }) => `${name} ${image?.digest} ${image?.state}`);
  if (new Set(told).size < told.length) oracle.violations.push("a notice is repeated");
  for (const service of names.map((name) => world.service(name)).filter((it) => !isPinned(it))) {
    const name = service.spec.annotations.name as keyof typeof services;
    const digest = latest.get(services[name][0]);
    const isProven = world.pushed.get(digestOf(service))?.quality === "good";
    if (follows(service) && isAtRest(service) && isProven && digestOf(service) !== digest)
      oracle.violations.push(`${name} is never updated`);
    if (!told.some((it) => it.startsWith(`${name} ${digest}`)))
      oracle.violations.push(`${name} is never reported`);
  }
  return oracle;
}

test(`${count} random sequences from seed ${from} keep the rules of automatic updates`, async () => {
  let releaseCount = 0;
  for (let seed = from; seed < from + count; seed += 1) {
    const oracle = await play(seed);
    expect(oracle.violations, `seed ${seed}`).toEqual([]);
    releaseCount += oracle.releaseCount;
  }
  expect(releaseCount).toBeGreaterThan(count);
}, 600_000);

const stack = (web: string): Record<string, string> => ({
  "compose.yaml": `
services:
  web: ${web}
  db: { image: "db:1" }
  proxy: { image: "db:1", network_mode: "service:web" }`,
});
const auto = "deploy: { labels: { swarmkit.ts.auto-update: 'true' } }";
const deploy = "stack deploy shop -c compose.yaml";
const user = {
  kind: "user",
  name: "ci",
  role: "deployer",
  stacks: ["shop"],
  keyId: "key",
  expiresAt: Infinity,
};
const asDeployer = {
  ...user,
  routes: [],
  ports: [],
  exec: false,
  workersOnly: false,
} as UserPrincipal;

describe("the commands", () => {
  test("list what is outdated or cannot be checked, and update only what has a tag to follow", async () => {
    const world = new ImageWorld();
    const [first] = ["app:1", "db:1", "gone:1"].map((tag) => world.push(tag));
    await world.ctl(deploy, stack(`{ image: "app:1@${first}" }`));
    await world.ctl("service create -d --name gone gone:1");
    await world.ctl("service create -d --name local unknown:1");
    await world.ctl("service create -d --name once --mode replicated-job db:1");
    world.tags.delete("gone:1");
    world.push("app:1");
    const newer = world.push("db:1");
    expect(`\n${await world.ctl("image outdated")}`).toMatchInlineSnapshot(`
      "
      Service           Image      State       Digest        Latest        Reason
      -------           -----      -----       ------        ------        ------
      gone              gone:1     unknown     3aaa3aaa3aaa                the registry is down
      local             unknown:1  unresolved                              its tag was not resolved to a digest, so its version is unknown
      once              db:1       outdated    2aaa2aaa2aaa  5aaa5aaa5aaa
      shop_db           db:1       outdated    2aaa2aaa2aaa  5aaa5aaa5aaa
      shop_web          app:1      pinned      1aaa1aaa1aaa                it is pinned to a digest
      shop_web (proxy)  db:1       outdated    2aaa2aaa2aaa  5aaa5aaa5aaa
      To release the newer images, run 'swarmctl image update' with services, --stack or --all
      "
    `);
    expect(JSON.parse(await world.ctl("image outdated shop_db --format json"))).toMatchObject({
      service: "shop_db",
      stack: "shop",
      state: "outdated",
      latest: newer,
    });
    await world.ctl("image update", {}, 2);
    await world.ctl("image update local", {}, 1);
    expect(await world.ctl("image update --stack shop --dry-run")).toContain("shop_db");
    expect(digestOf(world.service("shop_db"))).not.toBe(newer);
    expect(await world.ctl("image update --all", {}, 1)).toContain("skipping once");
    expect(world.images("shop_db")).toBe(`db:1@${newer}`);
    expect(world.images("shop_web")).toBe(`app:1@${first}`);
    expect(await world.ctl("image outdated --stack shop --format {{.State}}")).toBe("pinned\n");
    expect(world.hasDeadline).toBe(false);
    // The spec is the one that a deployment would have written.
    const index = world.service("shop_web").meta.version.index;
    await world.ctl(deploy, stack(`{ image: "app:1@${first}" }`));
    expect(world.service("shop_web").meta.version.index).toBe(index);
  });

  test("do not release an image that lacks the nodes' platform, and fail like the release", async () => {
    const world = await createWorld();
    await world.ctl(`service create --name web ${rollsBack} app:1`);
    const before = world.images("web");
    world.push("app:1", "foreign");
    expect(await world.ctl("image update web", {}, 1)).toContain("not available for linux/amd64");
    world.push("app:1", "crashing");
    expect((await world.run({ line: "image update web" })).exitCode).toBeGreaterThan(0);
    await world.pass(minuteMs);
    expect(world.images("web")).toBe(before);
    expect(await world.ctl("image outdated")).toContain("has already failed");
  });
});

describe("the label", () => {
  test("is refused where it would never act", async () => {
    const world = new ImageWorld();
    const digest = world.push("app:1");
    const create = (rest: string) => world.ctl(`service create -d --auto-update ${rest}`, {}, 1);
    expect(await create("app:1")).toContain("--check-images 24h");
    await world.ctl("cluster update --check-images 1m", {}, 2);
    await world.ctl("cluster update --check-images 5m");
    expect(await create(`app:1@${digest}`)).toContain("pinned");
    expect(await create("unknown:1")).toContain("not resolved");
    expect(await create("--mode replicated-job app:1")).toContain("applies only to");
  });

  test("may be set by a deployer, and a file that names the running digest pins it", async () => {
    const world = await createWorld();
    const deployed = await world.run({
      line: deploy,
      files: stack(`{ image: "app:1", ${auto} }`),
      user: asDeployer,
    });
    expect(deployed.exitCode, deployed.stderr).toBe(0);
    const second = world.push("app:1");
    await world.pass(6 * minuteMs);
    expect(world.images("shop_web")).toBe(`app:1@${second}`);
    expect(await world.ctl("service history shop_web")).toContain("automatic update");
    await world.ctl(deploy, stack(`{ image: "app:1@${second}", ${auto} }`));
    world.push("app:1");
    await world.pass(6 * minuteMs);
    expect(world.images("shop_web")).toBe(`app:1@${second}`);
  });
});

test("a newer image is one notice and no problem, and a registry that stays down is one too", async () => {
  const world = await createWorld();
  for (const name of ["one", "two"]) await world.ctl(`service create --name ${name} app:1`);
  world.push("app:1");
  await world.pass(16 * minuteMs);
  await world.ctl("status");
  world.isRegistryDown = true;
  await world.pass(30 * minuteMs);
  expect(world.notices.map(({ severity, title }) => `${severity}: ${title}`).sort()).toEqual([
    "info: Service one cannot be checked for a newer app:1",
    "info: Service one has a newer app:1 available",
    "info: Service two cannot be checked for a newer app:1",
    "info: Service two has a newer app:1 available",
  ]);
  await world.ctl("cluster update --check-images never");
  await world.pass(minuteMs);
  expect(world.hasDeadline).toBe(false);
});

test("a tag that moves back takes a service with it, unless the newer image has had its data", async () => {
  const world = await createWorld();
  await world.ctl("service create --name web --auto-update db:1");
  await world.ctl("service create --name db --auto-update --mount src=data,dst=/data db:1");
  const listDigests = () => ["web", "db"].map((name) => digestOf(world.service(name)));
  const [first = ""] = listDigests();
  const second = world.push("db:1");
  await world.pass(6 * minuteMs);
  expect(listDigests()).toEqual([second, second]);
  world.tags.set("db:1", first);
  await world.pass(6 * minuteMs);
  expect(listDigests()).toEqual([first, second]);
});

test("data without a backup schedule gets one warning, whichever change exposes it", async () => {
  const world = await createWorld();
  const data = "--mount src=data,dst=/data";
  const steps = {
    [`create --name db ${data} db:1`]: false,
    "update db --auto-update": true,
    "update db --env-add A=1": false,
    [`update db ${backedUp}`]: false,
    "update db --backup none": true,
    "create --name web --auto-update app:1": false,
    "update web --mount-add src=files,dst=/files,readonly": false,
    "update web --mount-add src=uploads,dst=/uploads": true,
  };
  for (const [line, isWarned] of Object.entries(steps)) {
    const output = await world.ctl(`service ${line}`);
    expect(/without a backup.*; set .*--backup/.test(output), `${line}: ${output}`).toBe(isWarned);
  }
});

test("the notices of an automatic update say what has happened to the data", async () => {
  const world = await createWorld();
  const flags = {
    web: rollsBack,
    bare: "--volume one:/data",
    saved: `--volume two:/data ${backedUp}`,
  };
  for (const [name, more] of Object.entries(flags))
    await world.ctl(`service create --name ${name} --auto-update ${more} db:1`);
  world.push("db:1", "crashing");
  for (const areBackupsFailing of [true, false])
    await Object.assign(world, { areBackupsFailing }).pass(8 * minuteMs);
  const lines = world.notices
    .filter(({ image }) => image !== undefined)
    .toSorted((left, right) => left.name.localeCompare(right.name))
    .flatMap(({ reasons, title }) => [
      title,
      ...reasons.map((it) => `  ${it.why}\n  ${it.remedy}`),
    ]);
  expect(`\n${lines.join("\n")}\n`).toMatchInlineSnapshot(`
    "
    An automatic update of service bare to a newer db:1 has started
      the newer image may migrate the data in /data, and no backup was made first
      check the application, and give the service a backup schedule before its next update
    An automatic update of service bare to a newer db:1 has failed
      the update is paused until you decide; the newer image may have changed the data in /data, and no backup was made first
      run 'swarmctl task why bare'
    Service saved has a newer db:1 available
      not updated automatically: its backup has failed: the disk is full
      run 'swarmctl backup run saved', and then 'swarmctl image update saved'
    An automatic update of service saved to a newer db:1 has started
    An automatic update of service saved to a newer db:1 has failed
      the update is paused until you decide; the newer image may have changed the data in /data, and a backup was made first
      run 'swarmctl task why saved'; if the previous image cannot read the data, roll back and then run 'swarmctl backup restore saved --id id' for the data of 2026-01-01T00:11:23Z
    An automatic update of service web to a newer db:1 has started
    An automatic update of service web to a newer db:1 has failed
      the service returns to its previous image, and the newer one is not tried again
      run 'swarmctl task why web'
    "
  `);
});

test("a failure without checks writes no record, and a later label does not retry it", async () => {
  const world = new ImageWorld();
  const first = world.push("app:1");
  await world.ctl(`service create --name web ${rollsBack} app:1`);
  world.push("app:1", "crashing");
  await world.ctl("image update -d web");
  await world.pass(minuteMs);
  expect(listRecords(world.view, watchRecords).size).toBe(0);
  expect(await world.ctl("image outdated")).toContain("has already failed");
  await world.ctl("cluster update --check-images 5m");
  await world.ctl("service update web --auto-update");
  await world.pass(6 * minuteMs);
  expect(await world.ctl("service history web")).not.toContain("automatic update");
  expect(digestOf(world.service("web"))).toBe(first);
});

test.each([
  ["is rolled back", "service rollback shop_web"],
  ["stays paused", "service ls"],
])("a digest whose update %s stays barred after the stack's removal", async (_, line) => {
  const world = await createWorld();
  const files = stack(`{ image: "app:1", ${auto} }`);
  await world.ctl(deploy, files);
  const good = world.push("app:1");
  await world.pass(6 * minuteMs);
  const bad = world.push("app:1", "crashing");
  await world.pass(6 * minuteMs);
  await world.ctl(line);
  await world.ctl("stack rm shop");
  world.tags.set("app:1", good);
  await world.ctl(deploy, files);
  world.tags.set("app:1", bad);
  world.notices.length = 0;
  await world.pass(6 * minuteMs);
  expect([digestOf(world.service("shop_web")), world.notices]).toEqual([good, []]);
  expect(await world.ctl("image outdated")).toContain("has already failed");
});

const logins = {
  anonymous: "",
  owner: btoa('{"username":"ci","password":"right"}'),
  guesser: btoa('{"username":"ci","password":"wrong"}'),
};

test.each(Object.entries(logins))("a rate limit of %s delays nobody else", async (own, auth) => {
  const world = await createWorld();
  for (const [name, login] of Object.entries(logins)) {
    const flags = `--name ${name} --auto-update${login && " --with-registry-auth"}`;
    await world.run({ line: `service create ${flags} app:1`, logins: { "docker.io": login } });
  }
  const listStates = () => world.ctl("image outdated --format {{.Service}}={{.State}}");
  Object.assign(world, { limitedAuth: auth, limitedUntil: world.swarm.now + 30 * minuteMs });
  await listStates();
  world.limitedUntil = 0;
  world.push("app:1");
  await world.pass(6 * minuteMs);
  expect(await listStates()).toBe(`${own}=unknown\n`);
  await world.pass(25 * minuteMs);
  expect(await listStates()).toBe("");
});

test("a deployer checks the images of its own stacks only", async () => {
  const world = await createWorld();
  await world.ctl(deploy, stack('{ image: "app:1" }'));
  await world.ctl("service create --name other app:1");
  const apis = { imageChecks: { check: async () => ({ images: [] }) } } as MoreApis;
  const check = (...names: string[]) =>
    callAs(
      world.swarm,
      asDeployer,
      "CheckImages",
      { serviceIds: names.map((it) => world.service(it).id) },
      apis,
    );
  await check("shop_web");
  await expect(check("shop_web", "other")).rejects.toMatchObject({ status: "PERMISSION_DENIED" });
});

async function withCard() {
  const world = new ImageWorld();
  world.moreHandlers = { GetGateway: () => ({}) };
  for (const tag of ["app:1", "cache:7"]) world.push(tag);
  const services = { cache: { image: "cache:7" }, web: { image: "app:1", ports: ["8080:80"] } };
  const files = { "compose.yaml": JSON.stringify({ services }) };
  await world.run({ line: "stack deploy shop", files });
  return { world, ...openPage(world) };
}

test("a card shows newer images without asking a registry, and updates to the planned ones", async () => {
  const { card, plan, world } = await withCard();
  await world.run({ line: "cluster update --check-images 1h" });
  world.push("app:1");
  await world.pass(30_000);
  world.isRegistryDown = true;
  expect(await card()).toMatchObject({
    urls: [expect.stringMatching(/^http:\/\/.*:8080$/)],
    image: "app:1",
    deployment: { number: 1, outcome: "deployed" },
    outdated: ["shop_web"],
    backups: [],
  });
  world.isRegistryDown = false;
  const stale = await plan({ kind: "update-images", stack: "shop" });
  const digest = world.push("app:1");
  await expect(stale.apply()).rejects.toThrow("modified after the plan was made");
  // One image that cannot be checked must not block the others.
  world.tags.delete("cache:7");
  await (await plan({ kind: "update-images", stack: "shop" })).apply();
  expect(world.service("shop_web").spec.task.container?.image).toContain(digest);
  expect((await card()).outdated).toEqual([]);
});

test("a manager without records or a gateway still gives a card", async () => {
  const { world } = await withCard();
  const refuse = () => {
    throw new RpcError("UNIMPLEMENTED", "unknown method");
  };
  world.moreHandlers = { GetGateway: refuse, ListResources: refuse };
  const { card, context, queries } = openPage(world);
  expect(await card()).toMatchObject({ image: "app:1", deployment: undefined, backups: [] });
  expect(await queries.backupStatus(context, {}, undefined)).toMatchObject({ isEnabled: false });
  expect(await queries.backups(context, {}, undefined)).toEqual({ rows: [], notes: [] });
});
