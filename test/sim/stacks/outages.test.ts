// Random incidents, against an oracle that knows only which containers serve and what the receiver was told.
import { expect, test } from "vitest";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { listSeeds } from "../../../packages/swarmd/src/testing/seeds.ts";
import { delayMs, OutageWorld } from "./outage-world.ts";

const minuteMs = 60_000;
/** The delay, a third of it for grouping, and the scan's intervals. */
const tellMsMax = delayMs + delayMs / 3 + 15_000;
/** The leader cannot know of a lost host at once. It waits longest if most nodes fall silent together. */
const detectionMsMax = 4 * minuteMs;
/** The manual's limit for a problem that has returned several times. */
const closeMsMax = 63 * minuteMs;
const tags = ["missing-0", "unhealthy-0", "exit-1", "exit-3", "exit-20", "exit-45", "sick-10"];

class Oracle {
  readonly violations = new Map();
  readonly #world;
  shouldRun = true;
  /** The leader cannot be blamed for the time before this. */
  blindUntil = 0;
  #servedAt;
  #doubtedAt = 0;
  #wantedAt = 0;
  #calmSince = 0;
  #changes = { told: 0, listed: 0 };
  #last = {};
  #readCount = 0;

  constructor(world) {
    this.#world = world;
    this.#servedAt = world.swarm.now;
  }

  noteEvent() {
    this.#calmSince = this.#world.swarm.now;
    // An event can interrupt the service for less than the second between two checks.
    this.#doubtedAt = this.#calmSince;
    this.#changes = { told: 0, listed: 0 };
  }

  check() {
    const world = this.#world;
    const { now } = world.swarm;
    const serving = world.listServing("web");
    if (serving.length > 0 || !this.shouldRun) this.#servedAt = now;
    if (this.shouldRun) this.#wantedAt = now;
    if (!serving.some(({ isSound }) => isSound) || now < this.blindUntil) this.#doubtedAt = now;
    const open = world.listOpen().filter(({ kind, name }) => kind === "service" && name === "web");
    const listed = world
      .listProblems()
      .filter(({ code, name }) => name === "web" && code !== "data-missing");
    const state = { told: open.some(saysDown), listed: listed.some(saysDown) };
    if (now - Math.max(this.#servedAt, this.blindUntil) > tellMsMax) {
      const update = world.view.find("service", { by: "name", name: "web" })[0].updateStatus;
      this.#require(open.length > 0, `an outage is announced (update: ${update?.state})`);
      this.#require(state.told, "an outage is called an outage");
      // The list allows the tasks of a new change some time to start.
      this.#require(state.listed || now - this.#calmSince <= delayMs, "an outage is listed");
    }
    if (state.listed) this.#require(listed.length === 1, "an outage is one problem");
    if (now - this.#doubtedAt > 90_000) this.#require(!state.listed, "a sound service is not down");
    for (const key of ["told", "listed"]) {
      if (state[key] !== this.#last[key] && now - this.#calmSince > 5 * minuteMs)
        this.#changes[key] += 1;
      this.#require(this.#changes[key] <= 1, `a crash loop does not flicker (${key})`);
    }
    this.#last = state;
    for (const notice of world.notices.slice(this.#readCount)) this.#checkNotice(notice, now);
    this.#readCount = world.notices.length;
  }

  #checkNotice(notice, now) {
    if (!saysDown(notice)) return;
    this.#require(notice.name === "web", "a job is never down");
    if (notice.closedAt === 0) {
      this.#require(now - this.#wantedAt < 10_000, "a service without replicas is not down");
      this.#require(now - this.#doubtedAt < 90_000, "no alarm is false");
    } else if (notice.resolution === "recovered")
      this.#require(
        now - Math.max(this.#servedAt, this.blindUntil) < 10_000,
        "no recovery is false",
      );
  }

  #require(isTrue, rule) {
    if (!isTrue && !this.violations.has(rule)) this.violations.set(rule, this.#world.swarm.now);
  }
}

const saysDown = ({ kind, name, title }) => kind !== "node" && title.startsWith(`${name} is down`);

async function createServices(run, pick) {
  const isGlobal = pick(true, false, false, false, false);
  const flags = [
    isGlobal ? "--mode global" : `--replicas ${pick(1, 1, 2, 3)}`,
    pick("", "--update-order start-first", "--update-order stop-first"),
    pick("", "", ...["pause", "rollback", "continue"].map((it) => `--update-failure-action ${it}`)),
    pick("", "", "--volume data:/data"),
    pick("", "", "--restart-max-delay 2m", "--restart-max-attempts 2", "--restart-delay 1s"),
    pick("", "", "", "--update-canary 1"),
    pick("", "--health-cmd check --health-action unroute"),
    pick("", "--publish 8080:80"),
  ];
  await run(`cluster update --defaults ${pick("safe", "docker")}`);
  const create = `service create -d --name web ${flags.filter(Boolean).join(" ")} app:good-0`;
  if (!(await run(create))) await run("service create -d --name web app:good-0");
  await run(`service create -d --name job --mode replicated-job app:${pick("good-0", "exit-1")}`);
}

test.each(listSeeds("1+4"))(
  "seed %i: a receiver hears of every outage, and of its end",
  async (seed) => {
    const random = createPrng(seed * 7919);
    const pick = (...choices) => choices[Math.floor(random() * choices.length)];
    const world = new OutageWorld(seed, pick(1, 2, 3));
    const nodes = [...world.swarm.agents.keys()];
    const oracle = new Oracle(world);
    const log = [];
    const note = (text) => log.push(`${world.swarm.now} ${text}`);
    const run = async (line) => {
      const { exitCode, stderr } = await world.run({ line, answer: true });
      note(`${line}${exitCode === 0 ? "" : `: ${stderr}`}`);
      return exitCode === 0;
    };
    await createServices(run, pick);
    world.onSecond = () => oracle.check();
    const release = (tag) => run(`service update -d web --image app:${tag}`);
    const scale = async (count) => {
      if (await run(`service update -d web --replicas ${count}`)) oracle.shouldRun = count > 0;
    };
    const kill = (count) => {
      note(`kill ${count}`);
      for (const container of world.listServing("web").slice(0, count)) container.kill();
    };
    const blind = (spanMs) => {
      oracle.blindUntil = Math.max(oracle.blindUntil, world.swarm.now + spanMs);
    };
    const setPower = (node, isOn) => {
      note(`power of ${node}: ${isOn}`);
      world.setPower(node, isOn);
      if (!isOn) blind(detectionMsMax);
    };
    const changeLeader = () => {
      note("new leader");
      world.changeLeader();
      blind(oracle.blindUntil > world.swarm.now ? detectionMsMax : 0);
    };
    for (let step = 1; step <= 12; step += 1) {
      await pick(
        () => release(pick(...tags)),
        () => release(pick(...tags)),
        () => release(pick(...tags)),
        () => release(pick(`good-${step}`, `slow-${80 + step}`, `slow-${300 + step}`)),
        () => kill(1),
        () => kill(3),
        () => kill(3),
        () => setPower(pick(...nodes), random() < 0.4),
        () => run(`node ${pick("drain", "activate")} ${pick(...nodes)}`),
        () => run(`service ${pick("rollback -d", "rollback -d", "pause", "resume -d")} web`),
        () => scale(pick(0, 1, 2, 3)),
        changeLeader,
      )();
      oracle.noteEvent();
      world.advance(pick(2, 20, 60, 120, 120, 480) * 1000);
    }

    for (const node of nodes) setPower(node, true);
    for (const node of nodes) await run(`node activate ${node}`);
    if (!oracle.shouldRun) await scale(1);
    await run("service update -d web --image app:good-99 --update-canary 0 --force");
    oracle.noteEvent();
    world.advance(3 * minuteMs);
    expect(world.listServing("web"), log.join("\n")).not.toEqual([]);
    world.onSecond = () => undefined;
    for (let ms = 0; ms < closeMsMax && world.listOpen().some(saysDown); ms += minuteMs)
      world.advance(minuteMs);
    expect(Object.fromEntries(oracle.violations), log.join("\n")).toEqual({});
    expect(world.listOpen().filter(saysDown)).toEqual([]);
  },
  60_000,
);
