// Brings back removed services with the real command, leader and jobs, on a repository in memory.
import { expect, onTestFinished, test, vi } from "vitest";
import { findBackupProblems } from "../../../packages/spec/src/backups/index.ts";
import {
  findStatus,
  requestBackup,
} from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import { makeTempDir } from "../../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { listSeeds } from "../../../packages/swarmd/src/testing/seeds.ts";
import { Random } from "../engine/random.ts";
import { MemoryRestic } from "../volumes/accidents/memory-restic.ts";
import { Site, type Surroundings } from "../volumes/accidents/site.ts";

const hourMs = 3_600_000;
const labels = {
  "swarmkit.ts.backup": "@yearly",
  "swarmkit.ts.backup-method": "live",
  "swarmkit.ts.backup-verify": "never",
  "swarmkit.ts.sticky-volumes": "true",
};
const db = { image: "box", volumes: ["data:/data"], secrets: ["key"], deploy: { labels } };
const web = { image: "box", ports: ["8080:80"], secrets: ["key"] };

class Shop {
  site: Site;
  readonly restic = new MemoryRestic();
  /** Snapshots with one of these tags cannot be read. */
  readonly unreadableTags: string[] = [];
  readonly #around: Surroundings;
  onRestic = (_words: readonly string[]): unknown => undefined;

  constructor(seed = 1) {
    const ignore = () => undefined;
    const observer = { wrote: ignore, saved: ignore, forgot: ignore };
    const runRestic = async (_site, call) => {
      await this.onRestic(call.words);
      const output = await this.restic.run(call, observer);
      if (call.words[0] !== "snapshots") return output;
      const { good = [], bad = [] } = Object.groupBy(JSON.parse(output), ({ tags }) =>
        tags.some((it) => this.unreadableTags.includes(it)) ? "bad" : "good",
      );
      for (const { id } of bad) call.onErrorLine?.(`could not load snapshot ${id}: invalid data`);
      return JSON.stringify(good);
    };
    const { path: directory, remove } = makeTempDir();
    onTestFinished(remove);
    this.#around = { directory, states: new Map(), runRestic, finished: ignore };
    this.site = new Site("host", seed, this.#around);
  }

  /** Returns a swarm whose stack has the key `one` and a backup of the data `rows`. */
  static async start(more = {}, seed = 1): Promise<Shop> {
    const shop = new Shop(seed);
    await shop.site.start();
    await shop.ctl("backup enable /backups");
    await shop.deploy("one", more);
    await shop.save("rows");
    return shop;
  }

  async ctl(line: string, exitCode: number | "any" = 0, options = {}): Promise<string> {
    await this.pass(10_000);
    const user = aUser({ role: "admin", stacks: [] });
    const result = await this.site.run({ line: `--timeout 10m ${line}`, user, ...options });
    const output = result.stdout + result.stderr;
    if (exitCode !== "any") expect(result.exitCode, `${line}\n${output}`).toBe(exitCode);
    return output;
  }

  deploy(key: string, more = {}): Promise<string> {
    const file = {
      services: { db, web, ...more },
      volumes: { data: {}, cache: {} },
      secrets: { key: { file: "key" } },
    };
    const files = { "compose.yaml": JSON.stringify(file), key };
    return this.ctl("stack deploy --prune --resolve-image never shop", 0, { files });
  }

  async save(data: string): Promise<void> {
    this.site.write("shop_data", data);
    await this.ctl("backup run --force shop_db");
  }

  /** Continues on a new host, which waits for `backup recover`. */
  async loseHost(): Promise<void> {
    const { variables } = await this.site.connect().call("GetRecoveryKit", {});
    const site = new Site("new", 99, this.#around);
    site.swarm.skip(this.site.swarm.now + 1000 - site.swarm.now);
    await site.fetch(variables);
    await site.start();
    this.site = site;
  }

  latestId(name = "shop_db"): string {
    return findStatus(this.site.view, name).backupId;
  }

  async destroy(): Promise<void> {
    await this.ctl("stack rm shop");
    for (const volume of ["shop_data", "shop_cache"]) this.site.node.remove(volume);
  }

  async pass(spanMs: number): Promise<void> {
    this.site.swarm.skip(spanMs);
    await this.site.work();
  }

  list(table = "service"): readonly string[] {
    return this.site.view
      .find(table, { by: "all" })
      .map(({ spec }) => spec.annotations.name)
      .filter((it) => it.startsWith("shop"))
      .sort();
  }

  /** The data in use, and the keys of the two services. */
  get state(): string {
    const { view } = this.site;
    const keys = ["shop_db", "shop_web"]
      .flatMap((name) => view.find("service", { by: "name", name }))
      .map(({ spec }) => view.get("secret", spec.task.container.secrets[0].secretId))
      .map(({ spec }) => Buffer.from(spec.data));
    return [
      this.site.listUsed().includes("shop_data") ? this.site.read("shop_data") : "stopped",
      ...keys,
    ].join(" ");
  }
}

test.each(listSeeds("1+1"))(
  "data comes back with the key that wrote it (seed %i)",
  async (seed) => {
    const random = new Random(seed, "history");
    const shop = await Shop.start({}, seed);
    const moments = [];
    let key = "one";
    let saved = "rows one one";
    for (let step = 0; step < 6; step += 1) {
      if (random.chance(0.25)) await shop.destroy();
      if (random.chance(0.6)) key = `key${step}`;
      await shop.deploy(key);
      if (random.chance(0.5)) {
        await shop.save(`rows${step}`);
        saved = shop.state;
      }
      if (random.chance(0.5)) await shop.pass(hourMs);
      moments.push({ saved, flag: ` --at ${new Date(shop.site.swarm.now).toISOString()}` });
    }
    for (const moment of [{ saved, flag: "" }, random.pick(moments)]) {
      await shop.destroy();
      await shop.pass(hourMs);
      const line = `backup restore shop${moment.flag}`;
      await shop.ctl(line, "any", { isKilled: () => random.chance(0.2) });
      const [error] = /Error.*/.exec(await shop.ctl(line, "any")) ?? [];
      if (error !== undefined) expect(error).toContain("has no service to recreate");
      expect(shop.state).toBe(moment.saved);
      shop.site.write("shop_data", "newer");
      await shop.ctl(line, moment.flag ? 0 : 1);
      expect(shop.state).toBe(moment.flag ? moment.saved : moment.saved.replace(/\w+/, "newer"));
    }
  },
);

test("a removal long ago takes few reads, and the stack can be deployed and removed again", async () => {
  const shop = await Shop.start();
  await shop.destroy();
  for (let hour = 0; hour < 45; hour += 1) await shop.pass(hourMs);
  expect(await shop.ctl("backup status")).toContain("shop_db: removed, but has backups");
  await shop.ctl("backup restore shop", "any", { user: aUser({ stacks: ["shop"] }) });
  await shop.ctl("backup restore shpo", 3);
  expect(shop.list()).toEqual([]);
  let readCount = 0;
  shop.onRestic = ([command]) => (readCount += Number(command === "dump"));
  expect(await shop.ctl("backup restore shop")).not.toContain("Warning");
  expect(readCount).toBeLessThan(15);
  expect(await shop.deploy("one")).not.toMatch(/Updating|Creating/);
  await shop.ctl("stack rm shop", 0, { user: aUser({ stacks: ["shop"] }) });
  expect([...shop.list("secret"), ...shop.list("network")]).toEqual([]);
});

test("newer data is replaced only after a warning, and the advice of 'stack rm' keeps it", async () => {
  const shop = await Shop.start();
  shop.site.write("shop_data", "newer");
  const [, advice] = /'swarmctl (.*)'/.exec(await shop.ctl("stack rm shop"));
  expect(await shop.ctl("backup restore shop", 1, { answer: false })).toContain(
    "may have newer data",
  );
  await shop.ctl("backup restore shop_db --as copy");
  expect(shop.site.read("copy_shop_data")).toBe("rows");
  expect(shop.list()).toEqual([]);
  await shop.ctl(advice);
  expect(shop.state).toBe("newer one one");
});

test("a stack that was deployed again never gets mismatched data silently", async () => {
  const shop = await Shop.start();
  await shop.destroy();
  await shop.deploy("two");
  await shop.save("empty");
  const [id] = /--id \w+/.exec(await shop.ctl("backup restore shop", 1));
  expect(await shop.ctl(`backup restore shop ${id}`, 1)).toContain("has changed");
  expect(await shop.ctl(`backup restore shop_db ${id}`)).toContain("has changed");
  await shop.ctl("service rm shop_db");
  expect(await shop.ctl(`backup restore shop_db ${id}`)).toContain("has other data now");
  expect(shop.state).toBe("rows one two");
  await shop.ctl("stack rm shop");
  await shop.ctl(`backup restore shop ${id}`);
  expect(shop.state).toBe("rows one one");
});

test.each([
  ["service create -d --name other --publish 8080:80 box", "already in use"],
  ["service create -d --name shop_web box", "not part of the stack"],
  ["service create -d --name other --volume shop_data:/data box", "writes to the data"],
  ["network create --driver overlay shop_default", "another owner"],
])("after '%s', nothing is created", async (line, reason) => {
  const shop = await Shop.start();
  await shop.destroy();
  await shop.ctl(line);
  expect(await shop.ctl("backup restore shop", 1)).toContain(reason);
  expect(shop.list("secret")).toEqual([]);
});

test("nothing runs again, or without its data", async () => {
  const more = {
    web: { ...web, deploy: { labels: { "swarmkit.ts.pre-deploy": "migrate" } } },
    seed: { image: "box", deploy: { mode: "replicated-job" } },
    mail: { image: "box", deploy: { labels: { "swarmkit.ts.cron": "* * * * *" } } },
    cache: { image: "box", volumes: ["cache:/cache"] },
  };
  const shop = await Shop.start({ ...more, old: { image: "box" } });
  await shop.deploy("one", more);
  await shop.destroy();
  shop.onRestic = (words) =>
    words.join().includes(".tar") && Promise.reject(new Error("no connection"));
  expect(await shop.ctl("backup restore shop", 1)).toMatch(
    /shop_seed: not recreated.*shop_old was removed/s,
  );
  await shop.site.wait(70_000);
  expect(shop.list()).toEqual(["shop_cache", "shop_db", "shop_mail", "shop_web"]);
  expect(shop.site.listUsed()).toEqual([]);
  shop.onRestic = () => undefined;
  expect(await shop.ctl("backup restore shop", 1)).toContain("shop_cache no longer exists");
  expect(shop.site.listUsed()).toEqual(["shop_data"]);
  await shop.ctl("backup restore shop --cancel");
  expect(await shop.ctl("backup restore shop --cancel", 1)).toContain("no unfinished restore");
  expect(shop.list().join()).toMatch(/shop_mail[^,]/);
});

test("a name of both a stack and a service needs a choice", async () => {
  const shop = await Shop.start();
  await shop.ctl(
    "service create --name shop --volume own:/data --backup @yearly --backup-method live box",
  );
  await shop.ctl("service rm shop");
  await shop.destroy();
  const [id] = /--id \w+/.exec(await shop.ctl("backup restore shop", 1));
  await shop.ctl(`backup restore shop ${id}`);
  expect(shop.list()).toEqual(["shop"]);
  await shop.ctl("backup restore shop --stack");
  expect(shop.state).toBe("rows one one");
});

test("a local time that selects another backup than UTC would must be confirmed", async () => {
  vi.stubEnv("TZ", "America/New_York");
  onTestFinished(() => vi.unstubAllEnvs());
  const shop = await Shop.start();
  const time = new Date(shop.site.swarm.now).toISOString().slice(0, 19);
  await shop.save("junk");
  const line = `backup restore shop_db --at ${time}`;
  expect(await shop.ctl(line, 1, { answer: false })).toContain(`for UTC, use --at ${time}Z`);
  await shop.ctl(`${line}Z`, 0, { answer: false });
  expect(shop.state).toBe("rows one one");
});

test("a service that is removed during its first backup comes back", async () => {
  const shop = new Shop();
  await shop.site.start();
  await shop.ctl("backup enable /backups");
  const { swarm } = shop.site;
  shop.onRestic = (words) => {
    const [service] = swarm.view.find("service", { by: "name", name: "db" });
    if (words.join().includes(".tar")) swarm.write((tx) => tx.remove("service", service.id));
  };
  await shop.ctl(
    "service create -d --name db --volume own:/data --backup @yearly --backup-method live box",
  );
  await shop.pass(10_000);
  shop.onRestic = () => undefined;
  expect(await shop.ctl("backup restore db")).toContain("db: using its spec");
});

const hookedWeb = { ...web, deploy: { labels: { "swarmkit.ts.pre-deploy": "migrate" } } };

test.each([web, hookedWeb])("a deployment is saved soon, and scaling is not (%#)", async (web) => {
  const shop = await Shop.start({ web });
  await shop.deploy("two", { web });
  await shop.pass(15_000);
  let saveCount = 0;
  shop.onRestic = ([command]) => (saveCount += Number(command === "backup"));
  await shop.ctl("service scale shop_web=2");
  await shop.ctl("service create --name other box");
  await shop.pass(60_000);
  expect(saveCount).toBe(0);
  await shop.ctl("stack rm shop");
  expect(await shop.ctl("backup restore shop --stack --keep-data")).not.toContain("Warning");
  expect(shop.state).toBe("rows two two");
});

test("the present data gets an outdated key only with --force", async () => {
  const shop = await Shop.start();
  shop.onRestic = () => Promise.reject(new Error("no connection"));
  await shop.deploy("two", { added: { image: "box" } });
  await shop.ctl("stack rm shop");
  shop.onRestic = () => undefined;
  expect(await shop.ctl("backup restore shop --keep-data", 1)).toContain("was not saved");
  expect(await shop.ctl("backup restore shop --keep-data --force")).toMatch(
    /shop_added.*stays removed.*was not saved/s,
  );
  expect(shop.state).toBe("rows one one");
});

test.each(["shop_db", "shop_web"])("the rest of a stack comes back after %s", async (first) => {
  const shop = await Shop.start({ old: { image: "box" } });
  await shop.deploy("one");
  await shop.destroy();
  expect(await shop.ctl("backup status")).toContain("backup restore shop --stack");
  await shop.ctl(`backup restore ${first}`);
  await shop.pass(hourMs);
  for (const exitCode of [0, 1]) {
    expect(await shop.ctl("backup restore shop", exitCode)).toMatch(/shop_old.*stays removed/);
    expect(shop.list()).toEqual(["shop_db", "shop_web"]);
    expect(shop.state).toBe("rows one one");
  }
});

test("--keep-data does not join a running restore, and its advice keeps the data", async () => {
  const shop = await Shop.start();
  shop.site.write("shop_data", "newer");
  await shop.ctl("stack rm shop");
  const { work } = shop.site;
  shop.site.work = async () => undefined;
  await shop.ctl("backup restore shop -d");
  const [, advice] = /'swarmctl (.*?)'/.exec(await shop.ctl("backup restore shop --keep-data", 1));
  await shop.ctl(advice);
  shop.site.work = work;
  await shop.pass(10_000);
  await shop.site.wait(10_000);
  expect(shop.state).toBe("newer one one");
});

test("an older backup is advised only if the data was not continuous, and only one", async () => {
  const more = { cache: { ...db, volumes: ["cache:/cache"] } };
  const shop = await Shop.start(more);
  await shop.ctl("stack rm shop");
  await shop.ctl("backup restore shop --keep-data");
  await shop.save("more");
  expect(await shop.ctl("backup restore shop_db")).not.toContain("--id");
  await shop.destroy();
  await shop.deploy("two", more);
  await shop.save("empty");
  await shop.ctl("backup run --force shop_cache");
  await shop.deploy("three", more);
  const ids = (await shop.ctl("backup restore shop", 1)).match(/--id \w+/g);
  expect(ids).toHaveLength(1);
  await shop.destroy();
  await shop.ctl(`backup restore shop ${ids[0]}`);
  expect(shop.state).toBe("more one one");
});

test.each([
  ["shop_cache", "stopped"],
  ["shop_data", "rows"],
])("with only %s lost, and a backup that lacks shop_cache: %s", async (lost, state) => {
  const shop = await Shop.start();
  // The spec that is paired with the data is the first one that is saved after it.
  shop.onRestic = (words) =>
    words.join().includes("swarm.backup") && Promise.reject(new Error("no connection"));
  await shop.ctl("backup run shop_db", 1);
  await shop.deploy("one", { db: { ...db, volumes: ["data:/data", "cache:/cache"] } });
  shop.onRestic = () => undefined;
  await shop.ctl("backup run");
  await shop.ctl("stack rm shop");
  shop.site.node.remove(lost);
  for (const name of ["shop", "shop_db"]) {
    await shop.ctl(`backup restore ${name}`, Number(state === "stopped"));
    expect(shop.state).toBe(`${state} one one`);
  }
  await shop.ctl("backup restore shop_db --force");
  expect(shop.state).toBe("rows one one");
});

test("a service without a backup method has no lasting failure", async () => {
  const shop = await Shop.start();
  expect(await shop.ctl("backup run shop_web", 1)).toContain("no backup method");
  expect(await shop.ctl("backup status")).not.toContain("shop_web");
  // Earlier leaders accept the request.
  shop.site.swarm.write((tx) => ({ ok: true, value: requestBackup(tx, "shop_web") }));
  expect(await shop.ctl("backup status")).toContain("failed");
  await shop.pass(120_000);
  expect(await shop.ctl("backup status")).not.toContain("failed");
});

test("repeating a restore that has partly failed leaves the restored services alone", async () => {
  const shop = await Shop.start({ cache: { ...db, volumes: ["cache:/data"] } });
  shop.site.write("shop_cache", "saved");
  await shop.ctl("backup run --force shop_cache");
  const line = `backup restore shop --at ${new Date(shop.site.swarm.now + 1000).toISOString()}`;
  shop.onRestic = (words) =>
    words.join().includes("cache.tar") && Promise.reject(new Error("no connection"));
  await shop.ctl(line, 1);
  shop.onRestic = () => undefined;
  for (const volume of ["shop_data", "shop_cache"]) shop.site.write(volume, "later");
  await shop.ctl(line);
  expect([shop.site.read("shop_data"), shop.site.read("shop_cache")]).toEqual(["later", "saved"]);
});

test.each([
  ["shop_db", "rows", "so the older"],
  ["@swarm", "newer", "cannot read snapshot"],
])(
  "a recovery without the latest backup of %s fails until that is accepted",
  async (name, data, cause) => {
    const shop = await Shop.start();
    await shop.save("newer");
    shop.unreadableTags.push(`backup=${shop.latestId(name)}`);
    await shop.loseHost();
    expect(await shop.ctl("backup recover", 1)).toContain(cause);
    expect(shop.state).toBe(`${data} one one`);
    const [, flag] = /command again with (--at \w+)/.exec(await shop.ctl("backup recover", 1));
    await shop.ctl(`backup recover ${flag}`);
  },
);

test.each([
  ["no space left on device", 1],
  ["client.PutObject: Access Denied.", 0],
])("a recovery whose take-over fails with '%s' exits with %i", async (error, exitCode) => {
  const shop = await Shop.start();
  await shop.loseHost();
  shop.onRestic = ([command]) =>
    command === "backup" && Promise.reject(new Error(`restic: ${error}`));
  expect(await shop.ctl("backup recover", exitCode)).toContain(`no backups: restic: ${error}`);
  expect(shop.state).toBe("rows one one");
  expect(JSON.stringify(findBackupProblems(shop.site.view, 0))).toContain("saves no backups");
  shop.onRestic = () => undefined;
  expect(await shop.ctl("backup recover")).toContain("has taken the repository over");
});

test("a new service is neither backed up nor verified by its predecessor's backups", async () => {
  const more = {
    db: { ...db, deploy: { labels: { ...labels, "swarmkit.ts.backup-verify": "100h" } } },
  };
  const shop = await Shop.start(more);
  const readRow = async () => /^shop_db .*/m.exec(await shop.ctl("backup status"))[0];
  expect(await readRow()).not.toContain("never");
  await shop.destroy();
  await shop.deploy("one", more);
  expect(await readRow()).toMatch(/(pending|failed) +never .* never/);
  await shop.save("other");
  expect(await readRow()).toMatch(/ ok (?!.*never)/);
});

test("a lost backup is never advised, and a repair removes it only without its pin", async () => {
  const shop = await Shop.start();
  const intact = shop.latestId();
  await shop.save("doomed");
  const lost = shop.latestId();
  await shop.ctl(`backup pin ${lost}`);
  await shop.destroy();
  await shop.deploy("two");
  await shop.save("empty");
  expect(shop.restic.damage("doomed", "missing")).toBe(true);
  await shop.ctl("backup repair", 1);
  expect(await shop.ctl("backup restore shop", 1)).toContain(`--id ${intact}`);
  expect(await shop.ctl(`backup restore shop_db --id ${lost}`, 1)).not.toContain("remove the");
  expect(await shop.ctl("backup repair --force", 1)).toContain("is pinned");
  await shop.ctl(`backup unpin ${lost}`);
  await shop.ctl("backup repair --force");
});

test.each(["shop_db", "shop_cache"].flatMap((name) => [true, false].map((it) => [name, it])))(
  "a shared volume gets the newest backup, that of %s (volumes lost: %s)",
  async (name, isLost) => {
    const shop = await Shop.start({ cache: { ...db, volumes: ["data:/data", "cache:/cache"] } });
    shop.site.write("shop_data", "newest");
    await shop.ctl(`backup run --force ${name}`);
    shop.site.write("shop_data", "unsaved");
    await (isLost ? shop.destroy() : shop.ctl("stack rm shop"));
    // A wholly superseded backup is not read, so its loss does no harm.
    if (name === "shop_cache") expect(shop.restic.damage("rows", "missing")).toBe(true);
    await shop.ctl("backup restore shop");
    expect(shop.state).toBe("newest one one");
  },
);
