// Performs the steps of a sequence on up to two running swarms, and checks what their users can see. A step that does not
// apply does nothing, so that any part of a sequence is a sequence.
import type {
  RepositoryJob,
  RepositoryResult,
} from "../../../../packages/swarmd/src/core/backups/repository-planner.ts";
import type { ResticCall } from "../../../../packages/swarmd/src/shell/manager/backups/restic-process.ts";
import { aUser } from "../../../../packages/swarmd/src/testing/access-world.ts";
import { fromArchive } from "../../node/memory-programs.ts";
import type { Result } from "../../stacks/deploy-world.ts";
import {
  type Backup,
  BackupOracle,
  dayMs,
  describe,
  formatTime,
  hourMs,
  noticeMs,
  type Policy,
  schedules,
} from "./backup-oracle.ts";
import { type Damage, MemoryRestic } from "./memory-restic.ts";
import { Site, type Surroundings } from "./site.ts";

/** Each has one service, `STACK_db`, with the volume `STACK_data` and a secret. */
export const stacks = ["shop", "blog"];

const users = { admin: aUser({ role: "admin", stacks: [] }), deployer: aUser({ stacks }) };
/** The times that the manual states. */
const reportDays: Record<Damage, number> = { missing: 1, truncated: 1, changed: 7 };
/** Longer than any rule of the sequences keeps a backup. A rule without a schedule counts as monthly. */
const lifeMsMax = 42 * dayMs;

interface Actor {
  readonly site: Site;
  readonly user: keyof typeof users;
}

interface Mistake {
  readonly stack: string;
  readonly atMs: number;
  readonly backup: Backup;
}

export class AccidentWorld implements Surroundings {
  readonly directory: string;
  readonly states = new Map();
  readonly log: string[] = [];
  readonly counts = { undone: 0, recovered: 0, reported: 0, repaired: 0, verified: 0, expired: 0 };
  readonly #restic = new MemoryRestic();
  readonly oracle = new BackupOracle(this.#restic);
  readonly #seed: number;
  #production: Site;
  /** A drill, or a swarm that has returned. */
  #other: Site | undefined;
  #lost: Site | undefined;
  #kit: Readonly<Record<string, string>> = {};
  #mistake: Mistake | undefined;
  /** By blob, with the days that production has had to find the damage. */
  readonly #damages = new Map<string, { readonly damage: Damage; days: number }>();
  readonly #disabled = new Set<Site>();
  #isWaiting = false;
  #siteCount = 0;
  #writeCount = 0;

  constructor(seed: number, directory: string) {
    this.directory = directory;
    this.#seed = seed;
    this.#production = this.#createSite();
  }

  async start(): Promise<void> {
    const site = this.#production;
    this.oracle.writer = site.name;
    await site.start();
    await this.#run(this.#admin, "backup enable /backups");
    this.#kit = (await site.connect().call("GetRecoveryKit", {})).variables;
  }

  /** A step is an event, or `admin:`, `deployer:` or `other:` and what that user does. */
  async do(step: string): Promise<void> {
    await this.#pass(60_000);
    this.log.push(`# ${formatTime(this.#nowMs)} ${step}`);
    const [event = "", ...words] = step.split(" ");
    const [first = "", second = ""] = words;
    const events: Readonly<Record<string, () => unknown>> = {
      "admin:": () => this.#act(this.#admin, words),
      "deployer:": () => this.#act({ site: this.#production, user: "deployer" }, words),
      "other:": () => this.#other && this.#act({ site: this.#other, user: "admin" }, words),
      wait: () => this.#wait(Number(first) * hourMs),
      "new-leader": () => Object.assign(this.#production, { requestsUntilElection: Number(first) }),
      mistake: () => this.#makeMistake(first, second),
      notice: () => this.#notice(),
      damage: () => this.#damage(words),
      repair: () => this.#repair(first),
      recover: () =>
        this.#recover(first, second ? this.#nowMs - Number(second) * hourMs : undefined),
      return: () => this.#return(),
      "end-drill": () => this.#endDrill(),
      outlive: () => this.#outlive(),
    };
    if (events[event] === undefined) throw new TypeError(`unknown step: ${step}`);
    await events[event]();
  }

  runRestic(site: Site, call: ResticCall): Promise<string> {
    const findPolicy = (name: string) => (this.#isWaiting ? readPolicy(site, name) : undefined);
    const witness = { name: site.name, nowMs: site.swarm.now, findPolicy };
    return this.#restic.run(call, this.oracle.observe(witness));
  }

  finished(site: Site, job: RepositoryJob, result: RepositoryResult): void {
    if ("error" in result && result.error)
      this.log.push(`(${site.name}: ${job.kind} ${"key" in job ? job.key : ""}: ${result.error})`);
    if (job.kind !== "verify" || !("backupId" in result)) return;
    this.oracle.verified(site.name, result.backupId);
    this.counts.verified += 1;
  }

  get #admin(): Actor {
    return { site: this.#production, user: "admin" };
  }

  get #sites(): readonly Site[] {
    return this.#other ? [this.#other, this.#production] : [this.#production];
  }

  get #nowMs(): number {
    return Math.max(...this.#sites.map(({ swarm }) => swarm.now));
  }

  #createSite(): Site {
    this.#siteCount += 1;
    return new Site(`site-${this.#siteCount}`, this.#seed * 100 + 2 * this.#siteCount, this);
  }

  async #run({ site, user }: Actor, line: string, files = {}): Promise<Result> {
    site.swarm.skip(Math.max(0, this.#nowMs - site.swarm.now));
    this.log.push(`${user}@${site.name}$ ${line}`);
    const result = await site.run({ line: `--timeout 60s ${line}`, files, user: users[user] });
    this.log.push(`${result.stdout}${result.stderr}exit ${result.exitCode}`);
    this.oracle.check(result.exitCode !== 2, "usage", `'${line}' is invalid`);
    return result;
  }

  /** The applications write, so that no two backups have the same data. Their first line stays. */
  async #pass(spanMs: number): Promise<void> {
    const endMs = this.#nowMs + spanMs;
    for (const site of this.#sites) {
      const { name, swarm } = site;
      swarm.skip(Math.max(endMs, this.#nowMs) - swarm.now);
      for (const volume of site.listUsed()) {
        const [base = `rows of ${volume}`.padEnd(400, ".")] = site.read(volume)?.split("\n") ?? [];
        site.write(volume, `${base}\nwrite ${++this.#writeCount} on ${name}`);
      }
      await site.work();
    }
  }

  /** A long wait has long strides, at the end of which the overdue work is done. */
  async #wait(spanMs: number, strideMsMax = dayMs): Promise<void> {
    const strideMs = Math.min(Math.max(hourMs, spanMs / 3), strideMsMax);
    for (let leftMs = spanMs; leftMs > 0; leftMs -= strideMs) {
      const noticeInMs = (this.#mistake?.atMs ?? Infinity) + noticeMs - this.#nowMs;
      this.#isWaiting = true;
      await this.#pass(Math.max(0, Math.min(strideMs, noticeInMs)));
      this.#isWaiting = false;
      if (noticeInMs <= strideMs) await this.#notice();
      else this.#checkReports(strideMs);
    }
  }

  /** Rules: a superseded swarm reports that, and otherwise production saves backups and reports damage in time. */
  #checkReports(strideMs: number): void {
    const { oracle } = this;
    for (const site of this.#sites) {
      if (oracle.drills.has(site.name) || this.#disabled.has(site)) continue;
      const expectProblem = (rule: string, code: RegExp): void => {
        const codes = site.listProblems().join();
        oracle.check(code.test(codes), rule, `${site.name} reports only [${codes}]`);
      };
      if (site.name !== oracle.writer) {
        expectProblem("superseded report", /superseded/);
        continue;
      }
      if (site !== this.#production) continue;
      const ageMs = this.#nowMs - (this.#pick(site, "@swarm", "0")?.timeMs ?? 0);
      oracle.check(ageMs < hourMs, "progress", `${site.name} has missed its hourly backup`);
      // A shorter stride can end before the daily check, and the next one then delays it.
      for (const [blob, found] of strideMs >= dayMs ? this.#damages : []) {
        found.days += 1;
        if (this.#restic.isDamaged(blob) && found.days >= reportDays[found.damage]) {
          expectProblem("damage report", /damaged/);
          this.counts.reported += 1;
        }
      }
    }
  }

  async #act(actor: Actor, words: readonly string[]): Promise<unknown> {
    const [verb, stack = "", first = "", second = ""] = words;
    if (words.includes("disable")) this.#disabled.add(actor.site);
    if (verb === "deploy") return this.#deploy(actor, stack, first, second);
    if (verb === "restore") return this.#restoreLatest(actor, stack);
    if (verb === "pin" || verb === "unpin" || verb === "rm")
      return this.#changeBackup(actor, verb, this.#pick(actor.site, stack, first));
    return this.#run(actor, words.join(" "));
  }

  #deploy(actor: Actor, stack: string, schedule: string, keep: string): Promise<Result> {
    const labels = {
      "swarmkit.ts.backup": schedules[schedule]?.cron ?? schedule,
      "swarmkit.ts.backup-keep": keep,
      "swarmkit.ts.backup-method": "live",
      "swarmkit.ts.sticky-volumes": "true",
    };
    const db = { image: "box", volumes: ["data:/data"], secrets: ["key"], deploy: { labels } };
    const file = { services: { db }, volumes: { data: {} }, secrets: { key: { file: "key" } } };
    const files = { "compose.yaml": JSON.stringify(file), key: `key of ${stack}` };
    return this.#run(actor, `stack deploy -d --resolve-image never ${stack}`, files);
  }

  /** Counts back from the latest backup. */
  #pick({ name }: Site, stack: string, position: string): Backup | undefined {
    const backups = this.oracle.listRemaining(name, stack === "@swarm" ? stack : `${stack}_db`);
    return backups.at(-1 - (Number(position) % backups.length));
  }

  /** Whatever a deployer is allowed to do, it ends no promise. */
  async #changeBackup(actor: Actor, verb: string, backup: Backup | undefined): Promise<void> {
    if (backup === undefined) return;
    const { isExcused = false } = backup;
    const isAdmin = actor.user === "admin";
    const isOwn = actor.site.name === backup.site;
    if (verb === "rm" && isAdmin) backup.isExcused = true;
    if (verb === "unpin" && isAdmin && isOwn) backup.isPinned = false;
    const line = `backup ${verb} ${backup.id}${verb === "rm" ? " --force" : ""}`;
    const { exitCode } = await this.#run(actor, line);
    if (this.#restic.has(backup.snapshotId)) backup.isExcused = isExcused;
    if (verb === "pin" && exitCode === 0 && isOwn) backup.isPinned = true;
  }

  /** Rule: the latest backup is the latest of the swarm's own history. */
  async #restoreLatest(actor: Actor, stack: string): Promise<void> {
    const latest = this.#pick(actor.site, stack, "0");
    const { exitCode } = await this.#run(actor, `backup restore ${stack}_db`);
    if (exitCode === 0) this.#expectData("latest", actor.site, stack, latest);
  }

  #expectData(rule: string, site: Site, stack: string, backup: Backup | undefined): void {
    const data = site.read(`${stack}_data`);
    const wanted = backup ? describe(backup) : "no backup";
    const what = `${site.name} has '${data?.split("\n").at(-1)}' instead of ${wanted}`;
    this.oracle.check(
      backup !== undefined && data === fromArchive(backup.data)["rows"],
      rule,
      what,
    );
    this.oracle.check(site.listUsed().includes(`${stack}_data`), rule, `${stack}_db does not run`);
  }

  async #makeMistake(stack: string, kind: string): Promise<void> {
    await this.#notice();
    const { node } = this.#production;
    const volume = `${stack}_data`;
    const backup = this.#pick(this.#production, stack, "0");
    if (backup === undefined || !this.#production.listUsed().includes(volume)) return;
    this.#mistake = { stack, atMs: this.#nowMs, backup };
    await this.#production.wait(1000);
    if (kind !== "delete")
      return node.write(volume, { rows: "junk".padEnd(kind === "shrink" ? 0 : 400, ".") });
    await this.#run(this.#admin, `stack rm ${stack}`);
    node.remove(volume);
  }

  /** Rule: one command brings back the data of the last backup before the mistake. */
  async #notice(): Promise<void> {
    if (this.#mistake === undefined) return;
    const { atMs, backup, stack } = this.#mistake;
    const site = this.#production;
    this.#mistake = undefined;
    const exists = this.#restic.has(backup.snapshotId);
    if (exists ? !this.#restic.isReadable(backup.data) : backup.isExcused) return;
    this.oracle.check(exists, "mistake", `${describe(backup)} is gone`);
    // A recovery to an earlier time leaves the backup in another lineage.
    const isOwn = this.oracle.listHistory(site.name).includes(backup);
    const choice = isOwn ? `--at ${formatTime(atMs)}` : `--id ${backup.id}`;
    const { exitCode } = await this.#run(this.#admin, `backup restore ${stack}_db ${choice}`);
    this.oracle.check(exitCode === 0, "undo", `${describe(backup)} was not restored`);
    this.#expectData("undo", site, stack, backup);
    this.oracle.check(readSecret(site, stack) === `key of ${stack}`, "undo", "the secret is wrong");
    this.counts.undone += 1;
  }

  #damage([kind, stack = "", position = "", part]: readonly string[]): void {
    const damage = kind as Damage;
    const blobs = this.#pick(this.#production, stack, position)?.data.split("\n");
    // The archive's own header comes first.
    const blob = blobs?.at(part === "shared" ? 1 : -1);
    if (blob === undefined || !this.#restic.damage(blob, damage)) return;
    this.#damages.set(blob, { damage, days: 0 });
  }

  /** Rules: after a repair, the next backup can be restored, and giving up the lost ones ends the problem. */
  async #repair(stack: string): Promise<void> {
    await this.#endDrill();
    const { oracle } = this;
    const site = this.#production;
    const { exitCode } = await this.#run(this.#admin, "backup repair");
    if (site.listUsed().includes(`${stack}_data`)) {
      await this.#run(this.#admin, `backup run --force ${stack}_db`);
      const latest = this.#pick(site, stack, "0");
      await this.#pass(60_000);
      await this.#run(this.#admin, `backup restore ${stack}_db`);
      this.#expectData("repair", site, stack, latest);
      this.counts.repaired += 1;
    }
    const lost = oracle.backups.filter(
      (it) => this.#restic.has(it.snapshotId) && !this.#restic.isReadable(it.data),
    );
    for (const backup of lost) await this.#changeBackup(this.#admin, "unpin", backup);
    const forced =
      exitCode === 0 ? undefined : await this.#run(this.#admin, "backup repair --force");
    if (forced?.stderr.includes("a restore needs backup")) {
      for (const name of stacks) await this.#run(this.#admin, `backup restore ${name}_db --cancel`);
      await this.#run(this.#admin, "backup repair --force");
    }
    oracle.check(!site.listProblems().includes("backup-damaged"), "repair", "the problem remains");
  }

  /** Rule: a recovery brings back the latest data, up to its time, of the swarm that has the repository. */
  async #recover(kind: string, atMs: number | undefined): Promise<void> {
    await this.#endDrill();
    const { oracle } = this;
    const site = this.#createSite();
    site.swarm.skip(this.#nowMs + 1000 - site.swarm.now);
    oracle.fork(site.name, atMs ?? Infinity);
    if (this.#pick(site, "@swarm", "0") === undefined) return;
    const expected = stacks.map((stack) => ({ stack, backup: this.#pick(site, stack, "0") }));
    if (kind === "drill") oracle.drills.add(site.name);
    else oracle.writer = site.name;
    await site.fetch({
      ...this.#kit,
      ...(atMs && { SWARM_RESTORE_AT: formatTime(atMs) }),
      ...(kind === "drill" && { SWARM_DRILL: "true" }),
    });
    await site.start();
    if (kind === "loss") {
      this.#lost = this.#production;
      this.#production = site;
      for (const found of this.#damages.values()) found.days = 0;
    } else this.#other = site;
    await this.#run({ site, user: "admin" }, `backup recover${kind === "drill" ? " --drill" : ""}`);
    for (const { stack, backup } of expected) {
      if (readPolicy(site, `${stack}_db`) === undefined) continue;
      if (backup && this.#restic.isReadable(backup.data)) {
        this.#expectData("recovery", site, stack, backup);
        this.counts.recovered += 1;
      } else await this.#run({ site, user: "admin" }, `backup restore ${stack}_db --cancel`);
    }
  }

  async #return(): Promise<void> {
    if (this.#lost === undefined) return;
    await this.#endDrill();
    this.#other = this.#lost;
    this.#lost = undefined;
    this.#other.swarm.skip(this.#nowMs - this.#other.swarm.now);
    this.#other.changeLeader();
  }

  /** Rule: after a drill that was not declared, one command takes the repository back. */
  async #endDrill(): Promise<void> {
    const { oracle } = this;
    if (oracle.writer === this.#production.name) return;
    oracle.writer = this.#production.name;
    const { exitCode } = await this.#run(this.#admin, "backup take-over --force");
    oracle.check(exitCode === 0, "take-over", "the command has failed");
  }

  /** Rule: while a service is backed up, its old backups expire. */
  async #outlive(): Promise<void> {
    await this.#notice();
    await this.#endDrill();
    this.#other = undefined;
    const { name } = this.#production;
    await this.#deploy(this.#admin, "shop", "nightly", "2");
    await this.#run(this.#admin, "backup run --force shop_db");
    if (this.#damages.size > 0) await this.#repair("shop");
    const old = this.oracle.listRemaining(name, "shop_db").filter(({ site }) => site === name);
    await this.#wait(lifeMsMax, 6 * dayMs);
    this.counts.expired += old.length;
    for (const backup of old.filter(({ isPinned }) => !isPinned))
      this.oracle.check(
        !this.#restic.has(backup.snapshotId),
        "expiry",
        `${describe(backup)} remains`,
      );
  }
}

function readPolicy({ view }: Site, name: string): Policy | undefined {
  const labels = view.find("service", { by: "name", name })[0]?.spec.annotations.labels;
  return (
    labels && {
      cron: labels["swarmkit.ts.backup"] ?? "",
      keep: labels["swarmkit.ts.backup-keep"] ?? "",
    }
  );
}

function readSecret({ view }: Site, stack: string): string {
  const [service] = view.find("service", { by: "name", name: `${stack}_db` });
  const secret = view.get("secret", service?.spec.task.container?.secrets[0]?.secretId ?? "");
  return String(Buffer.from(secret?.spec.data ?? []));
}
