// Pulls ahead beside a whole leader, compared with where its scheduler really puts the tasks.
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, Node, Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { noDeployment } from "@swarmkit/spec/deployments";
import { reportedLabels } from "@swarmkit/spec/labels";
import { joinMembers, listImages, mainRole } from "@swarmkit/spec/pods";
import { featureLabel, leaderFeatures } from "@swarmkit/spec/policies";
import { deploymentRecords } from "@swarmkit/spec/records";
import { dependenciesLabel } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { listSeeds } from "../../testing/seeds.ts";
import { toPolicyLabels } from "../../testing/stateful-world.ts";
import { SwarmWorld } from "../../testing/swarm-world.ts";
import { pauseUpdate, promoteUpdate, resumeUpdate } from "../control/releases.ts";
import { createService, updateService } from "../control/services.ts";
import { LeaderJobs } from "../leader/leader-jobs.ts";
import { createIdSource } from "../lib/ids.ts";
import { succeed } from "../lib/outcome.ts";
import { createPrng } from "../lib/prng.ts";
import { fromTimestamp } from "../lib/time.ts";
import { putRecord } from "../records/records.ts";
import { predictedTasksMax, predictPulls } from "./predict-pulls.ts";
import {
  failuresPerImageMax,
  PullPlanner,
  pullsAheadMax,
  pushedPullsAheadMax,
} from "./pull-planner.ts";

const startMs = 2000;
const pushed = (version) =>
  `swarm.localhost/app:${version}@sha256:${String(version).padStart(64, "0")}`;
const login = btoa(JSON.stringify({ username: "u", password: "p", serveraddress: "r.example" }));

class Swarm {
  readonly world: SwarmWorld;
  /** Every pull that was requested, in order. */
  readonly pulls = [];
  /** Every task that was assigned, by ID. */
  readonly assigned = new Map<string, Task>();
  readonly #running = new Map();
  readonly #pending = [];
  readonly #jobs;
  planner!: PullPlanner;
  predictionCount = 0;
  pullMs = () => 1000;
  outcome = () => "pulled";
  onPull = (_pull) => {};

  constructor(nodes: readonly DeepPartial<Node>[], seed = 1) {
    const commits = this.#pending;
    this.world = new SwarmWorld(createPrng(seed), (commit) => void commits.push(commit));
    const { world } = this;
    const store = {
      view: () => world.view,
      // Without a way to write, no pull can change an outcome.
      batch: (run) => run(undefined) ?? true,
    };
    this.#jobs = new LeaderJobs(store, () => {
      this.planner = new PullPlanner();
      return this.planner;
    });
    world.changeLeader();
    world.write((tx) => succeed(tx.create("cluster", aCluster())));
    for (const [at, init] of nodes.entries()) {
      const id = `node-${String(at).padStart(3, "0")}`;
      const labels = {
        [featureLabel("pull-ahead")]: "true",
        [featureLabel("pods")]: "true",
        [featureLabel("pushed-images")]: "true",
        [reportedLabels.features]: leaderFeatures.join(),
      };
      const description = { engine: { labels }, ...init.description };
      const role = at === 0 ? "MANAGER" : "WORKER";
      world.write((tx) => succeed(tx.create("node", aNode({ ...init, id, role, description }))));
      world.addAgent(id).isProving = ({ meta }) =>
        world.now < fromTimestamp(meta.createdAt) + startMs;
    }
    this.#jobs.start(world.now);
    this.advance(1000);
  }

  get running() {
    return [...this.#running.values()];
  }

  service(name = "web"): Service {
    return this.world.view.find("service", { by: "name", name })[0];
  }

  /** Returns the outcome, because random requests may be refused. */
  call(handler, request) {
    return this.world.write((tx) => handler(request, tx, this.world.controlContext()));
  }

  deploy(init: DeepPartial<ServiceSpec>, rollback = "NONE") {
    const spec = toSpec(init);
    const old = this.service(spec.annotations.name);
    if (old === undefined) return this.call(createService, { spec });
    const { meta } = this.world.latest.get("service", old.id);
    return this.call(updateService, {
      serviceId: old.id,
      serviceVersion: meta.version,
      spec,
      rollback,
    });
  }

  /** Deploys a first version, and forgets how it got there. */
  prepare(...specs: DeepPartial<ServiceSpec>[]): void {
    for (const spec of specs) expect(this.deploy(spec)).toMatchObject({ ok: true });
    this.advance(2 * startMs);
    this.assigned.clear();
  }

  changeNode(id: string, change): void {
    this.world.write((tx) => {
      const node = tx.get("node", id);
      return succeed(tx.update("node", { ...node, spec: { ...node.spec, ...change } }));
    });
  }

  setDeployment(state): void {
    const record = { ...noDeployment, digest: "d", cause: "deploy", state };
    this.world.write((tx) => succeed(putRecord(tx, deploymentRecords, "shop", record)));
    this.world.settle();
  }

  announce(init: DeepPartial<ServiceSpec>): void {
    const change = getCodec("PlannedChange").create({ createService: { spec: toSpec(init) } });
    const steps = [{ change, context: this.world.controlContext() }];
    this.planner.announce(this.world.view, "shop", steps, this.world.now);
  }

  changeLeader(): void {
    this.world.changeLeader();
    this.#running.clear();
    this.#jobs.stop();
    this.#jobs.start(this.world.now);
  }

  advance(spanMs: number): void {
    const { world } = this;
    for (const end = world.now + spanMs; world.now < end;) {
      world.advance(250);
      for (const commit of this.#pending.splice(0)) {
        for (const { table, object } of commit.events)
          if (table === "task" && object.status.state === "ASSIGNED")
            this.assigned.set(object.id, object);
        this.#perform(this.#jobs.handle(commit, world.now));
      }
      if (this.#jobs.nextDeadline() <= world.now) this.#perform(this.#jobs.tick(world.now));
      for (const [job, { endAt }] of [...this.#running])
        if (endAt <= world.now) this.#finish(job, this.outcome());
    }
  }

  #finish(job, outcome): void {
    if (this.#running.delete(job))
      this.#perform(this.#jobs.finished(job, { outcome }, this.world.now));
  }

  #perform(jobs): void {
    const { now } = this.world;
    for (const job of jobs.filter(({ kind }) => kind === "pull")) {
      const pull = {
        ...job.pull.request,
        nodeId: job.pull.task.nodeId,
        endAt: now + this.pullMs(),
      };
      this.#running.set(job, pull);
      this.pulls.push(pull);
      this.onPull(pull);
    }
    for (const job of jobs.filter(({ kind }) => kind !== "pull")) {
      if (job.kind === "cancel") this.#finish(job.job, "skipped");
      const prediction = job.kind === "predict" ? this.#predict(job.steps) : undefined;
      this.#perform(this.#jobs.finished(job, { prediction }, now));
    }
  }

  #predict(steps) {
    this.predictionCount += 1;
    const ids = createIdSource(createPrng(-this.predictionCount));
    const work = predictPulls(this.world.fork(), {
      ids,
      now: this.world.now,
      steps,
      isOverdue: () => false,
    });
    for (let step = work.next(); ; step = work.next()) if (step.done) return step.value;
  }
}

function toSpec(init: DeepPartial<ServiceSpec>): ServiceSpec {
  return getCodec("ServiceSpec").create({
    ...init,
    annotations: { name: "web", ...init.annotations },
  });
}

const plain = (count: number) => Array.from({ length: count }, () => ({}));
const web = (image: string, replicas = 3, more = {}) => ({
  replicated: { replicas },
  task: { container: { image } },
  ...more,
});
const withPolicies = (policies) => ({ annotations: { labels: toPolicyLabels(policies) } });
const toPairs = (pulls) => new Set(pulls.map(({ image, nodeId }) => `${nodeId} ${image}`));
const listUses = (tasks) =>
  tasks.flatMap(({ nodeId, spec }) => listImages(spec).map((image) => ({ nodeId, image })));

function toPod(version: number) {
  const { task } = toSpec(web(`app:${version}`));
  const sidecar = toSpec(web(`proxy:${version}`)).task;
  return joinMembers([
    { ...mainRole, name: "main", spec: task },
    { ...mainRole, name: "proxy", kind: "SIDECAR", spec: sidecar },
  ]);
}

const versions = {
  "stop-first": (version) => web(`app:${version}`),
  "start-first": (version) =>
    web(`app:${version}`, 3, { update: { order: "START_FIRST", parallelism: 1 } }),
  global: (version) => ({ global: {}, task: { container: { image: `app:${version}` } } }),
  pod: (version) => ({ ...web(""), task: toPod(version) }),
};

/** The nodes of the tasks that were assigned in the first moment pull for those tasks. */
function expectExactPulls(swarm: Swarm, spanMs = 60_000): void {
  const present = toPairs(
    listUses(swarm.world.view.find("task", { by: "task-state", state: "RUNNING" })),
  );
  swarm.advance(500);
  const early = toPairs(listUses([...swarm.assigned.values()]));
  swarm.advance(spanMs);
  const later = toPairs(listUses([...swarm.assigned.values()]))
    .difference(early)
    .difference(present);
  expect(later.size).toBeGreaterThan(0);
  expect(toPairs(swarm.pulls)).toEqual(later);
  expect(swarm.pulls).toHaveLength(later.size);
}

test.each(Object.keys(versions).flatMap((kind) => [3, 12].map((count) => [kind, count])))(
  "a %s update on %i nodes has exactly the nodes of its later tasks pull",
  (kind, count) => {
    const swarm = new Swarm(plain(count));
    swarm.prepare(versions[kind](1));
    swarm.deploy(versions[kind](2));
    expectExactPulls(swarm);
    expect(swarm.predictionCount).toBe(1);
  },
);

test("so does a rollback", () => {
  const swarm = new Swarm(plain(3));
  swarm.prepare(web("app:1"));
  swarm.deploy(web("app:2"));
  swarm.advance(30_000);
  swarm.pulls.length = 0;
  swarm.assigned.clear();
  swarm.deploy(web("app:2"), "PREVIOUS");
  expectExactPulls(swarm);
});

test("so does a drain", () => {
  const swarm = new Swarm([{}, ...plain(5).map(() => ({ spec: { availability: "PAUSE" } }))]);
  swarm.prepare(web("app:1", 4), web("api:1", 4, { annotations: { name: "api" } }));
  for (const id of swarm.world.agents.keys()) swarm.changeNode(id, { availability: "ACTIVE" });
  swarm.changeNode("node-000", { availability: "DRAIN" });
  expectExactPulls(swarm);
});

test("so does a service that waits for a job that is already running", () => {
  const swarm = new Swarm(plain(4));
  let isOver = false;
  for (const agent of swarm.world.agents.values()) agent.isJobRunning = () => !isOver;
  const job = { maxConcurrent: 1, totalCompletions: 1 };
  swarm.prepare({
    annotations: { name: "job" },
    replicatedJob: job,
    task: { container: { image: "job" } },
  });
  swarm.deploy(
    web("app:1", 3, { annotations: { labels: { [dependenciesLabel]: "job=completed" } } }),
  );
  swarm.advance(5000);
  expect([swarm.assigned.size, swarm.pulls.length]).toEqual([0, 3]);
  isOver = true;
  for (const agent of swarm.world.agents.values())
    for (const id of agent.tasks.keys()) agent.exit(id, "COMPLETE");
  swarm.advance(5000);
  expect(toPairs(swarm.pulls)).toEqual(toPairs(listUses([...swarm.assigned.values()])));
});

test("an announced service is pulled for as long as its deployment runs", () => {
  const swarm = new Swarm(plain(5));
  swarm.pullMs = () => Infinity;
  swarm.announce(web("app:1"));
  swarm.advance(1000);
  expect(swarm.pulls).toEqual([]);
  swarm.setDeployment("running");
  swarm.announce(web("app:1"));
  swarm.advance(1000);
  expect(swarm.running).toHaveLength(3);
  expect(swarm.planner.listAnnounced(swarm.world.view).flatMap(listImages)).toEqual(["app:1"]);
  swarm.setDeployment("ended");
  swarm.advance(1000);
  expect([swarm.running, swarm.planner.listAnnounced(swarm.world.view)]).toEqual([[], []]);

  swarm.setDeployment("running");
  swarm.announce(web("app:1"));
  swarm.advance(1000);
  swarm.deploy(web("app:1"));
  swarm.advance(1000);
  expect(swarm.planner.listAnnounced(swarm.world.view)).toEqual([]);
  expect(toPairs(swarm.running)).toEqual(toPairs(listUses([...swarm.assigned.values()])));
});

test("a canary's version reaches the other nodes only when it is promoted", () => {
  const swarm = new Swarm(plain(5));
  swarm.prepare(web("app:1", 5));
  swarm.deploy(
    web("app:2", 5, withPolicies({ "update-canary": "2", "update-promote-after": "10m" })),
  );
  expectExactPulls(swarm, 20_000);
  expect(swarm.pulls).toHaveLength(1);
  const request = getCodec("PromoteUpdateRequest").create({ serviceId: swarm.service().id });
  expect(swarm.call(promoteUpdate, request)).toMatchObject({ ok: true });
  swarm.advance(1000);
  expect(swarm.pulls).toHaveLength(3);
});

test("a pause cancels the pulls, and a resumption or a new leader starts them again", () => {
  const swarm = new Swarm(plain(4));
  const spec = (image) => web(image, 4, { update: { parallelism: 1, delay: { seconds: 600 } } });
  swarm.pullMs = () => Infinity;
  swarm.prepare(spec("app:1"));
  const { id: serviceId } = swarm.service();
  const counts = [
    () => swarm.deploy(spec("app:2")),
    () => swarm.call(pauseUpdate, { serviceId }),
    () => swarm.call(resumeUpdate, getCodec("ResumeUpdateRequest").create({ serviceId })),
    () => swarm.changeLeader(),
  ].map((act) => {
    act();
    swarm.advance(20_000);
    return swarm.running.length;
  });
  // A resumed update, and that of a new leader, replace the next task at once.
  expect(counts).toEqual([3, 0, 2, 1]);
});

test("a registry that fails is asked by only a few nodes, and by none of them twice", () => {
  const swarm = new Swarm(plain(30));
  swarm.outcome = () => "failed";
  swarm.prepare(versions.global(1), { ...web("other:1"), annotations: { name: "other" } });
  swarm.deploy(versions.global(2));
  swarm.advance(5000);
  swarm.deploy({ ...web("other:2"), annotations: { name: "other" } });
  swarm.advance(10_000);
  const pulls = swarm.pulls.filter(({ image }) => image === "app:2");
  expect(swarm.predictionCount).toBe(2);
  expect(toPairs(pulls).size).toBe(pulls.length);
  expect(pulls).toHaveLength(pullsAheadMax + failuresPerImageMax - 1);
});

test("a long update is predicted a part at a time", () => {
  const count = predictedTasksMax + 30;
  const swarm = new Swarm(plain(count));
  const spec = (version) => ({ ...versions.global(version), update: { parallelism: 10 } });
  swarm.pullMs = () => 0;
  swarm.prepare(spec(1));
  swarm.deploy(spec(2));
  swarm.advance(10_000);
  expect(swarm.pulls).toHaveLength(predictedTasksMax);
  swarm.advance(25_000);
  expect(toPairs(swarm.pulls).size).toBe(count - 10);
});

test("nothing is predicted for a creation, scaling, a single replica, or nodes that cannot pull ahead", () => {
  const swarm = new Swarm(plain(3));
  for (const spec of [web("app:1"), web("app:1", 5), web("app:1", 1), web("app:2", 1)]) {
    swarm.deploy(spec);
    swarm.advance(10_000);
  }
  const older = new Swarm(plain(3).map(() => ({ description: { engine: {} } })));
  older.prepare(web("app:1"));
  older.deploy(web("app:2"));
  older.advance(10_000);
  for (const { planner, predictionCount } of [swarm, older])
    expect([predictionCount, planner.nextDeadline()]).toEqual([0, undefined]);
});

/** `terms` has what the test has asked for with each image. */
function expectAllowed(swarm: Swarm, { image, nodeId, registryAuth }, terms, seed: number): void {
  const { description, spec, status } = swarm.world.view.get("node", nodeId);
  const { architecture, name, policy, zone } = terms.get(image);
  const service = swarm.service(name);
  expect(
    {
      state: `${status.state} ${spec.availability}`,
      canPull: featureLabel("pull-ahead") in description.engine.labels,
      zone: zone && spec.annotations.labels.zone,
      architecture: architecture && description.platform.architecture,
      image: service.spec.task.container.image,
      isPaused: service.updateStatus?.state === "PAUSED",
      isForbidden: policy === "never" && !image.startsWith("swarm.localhost"),
      registryAuth,
    },
    `seed ${seed}`,
  ).toEqual({
    state: "READY ACTIVE",
    canPull: true,
    zone,
    architecture,
    image,
    isPaused: false,
    isForbidden: false,
    registryAuth: image.startsWith("r.example") ? login : "",
  });
}

test("on random swarms, only nodes that may run an image get it, within the limits", () => {
  const peaks = { all: 0, pushed: 0, logins: 0 };
  for (const seed of listSeeds("1+6")) {
    const prng = createPrng(seed);
    const pick = (...items) => items[Math.floor(prng() * items.length)];
    const nodes = plain(40).map(() => ({
      spec: { annotations: { labels: { zone: pick("a", "a", "b") } } },
      description: {
        platform: { os: "linux", architecture: pick("x86_64", "x86_64", "aarch64") },
        ...pick({}, {}, {}, {}, { engine: {} }),
      },
    }));
    const swarm = new Swarm(nodes, seed);
    const terms = new Map();
    swarm.pullMs = () => pick(300, 3000, 20_000);
    swarm.outcome = () => pick("pulled", "pulled", "pulled", "skipped", "failed");
    const check = (pull) => expectAllowed(swarm, pull, terms, seed);
    swarm.onPull = (pull) => {
      check(pull);
      const { running } = swarm;
      expect(new Set(running.map(({ nodeId }) => nodeId)).size).toBe(running.length);
      peaks.all = Math.max(peaks.all, running.length);
      peaks.pushed = Math.max(
        peaks.pushed,
        running.filter(({ image }) => image.startsWith("swarm.localhost")).length,
      );
      peaks.logins += Number(pull.registryAuth !== "");
    };
    for (let step = 0; step < 30; step += 1) {
      const [name, nodeId] = [pick("one", "two"), pick(...swarm.world.agents.keys())];
      const serviceId = swarm.service(name)?.id ?? "";
      const deploy = () => {
        const image = pick(`r.example/app:${step}`, `other.example/app:${step}`, pushed(step));
        const [zone, architecture, policy] = [
          pick("a", "b", ""),
          pick("x86_64", ""),
          pick("missing", "always", "never"),
        ];
        terms.set(image, { name, zone, architecture, policy });
        const placement = {
          constraints: zone ? [`node.labels.zone==${zone}`] : [],
          platforms: architecture ? [{ os: "linux", architecture }] : [],
        };
        const container = { image, pullOptions: { registryAuth: login } };
        const mode = name === "one" ? { global: {} } : { replicated: { replicas: pick(2, 12) } };
        swarm.deploy({
          ...mode,
          annotations: { name, labels: toPolicyLabels({ pull: policy }) },
          task: { container, placement },
        });
      };
      pick(
        deploy,
        deploy,
        deploy,
        () => swarm.call(pauseUpdate, { serviceId }),
        () => serviceId && swarm.deploy(swarm.service(name).spec, "PREVIOUS"),
        () => swarm.changeNode(nodeId, { availability: pick("ACTIVE", "DRAIN", "PAUSE") }),
        () =>
          swarm.changeNode(swarm.running[0]?.nodeId ?? nodeId, {
            annotations: { name: "", labels: { zone: "c" }, indices: [] },
          }),
      )();
      swarm.advance(pick(250, 1000, 4000));
      for (const pull of swarm.running) check(pull);
    }
  }
  expect(peaks).toMatchObject({ all: pullsAheadMax, pushed: pushedPullsAheadMax });
  expect(peaks.logins).toBeGreaterThan(0);
});
