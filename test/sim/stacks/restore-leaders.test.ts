// Whenever the leader changes, a restore swaps each copy once, names its previous data, and only moves forward.
import { expect, test } from "vitest";
import { restoreRecords } from "../../../packages/spec/src/backups/index.ts";
import { repeatableActivationFeature } from "../../../packages/spec/src/local-data/index.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { findResource } from "../../../packages/swarmd/src/core/records/records.ts";
import { BackupHosts, backupLabels } from "./backup-hosts.ts";

const sources = ["shop_a", "shop_b", "/srv/shop/files"];
const phases = ["waiting", "loading", "replacing", "done"];
const stepStates = ["staged", "ready", "swapped"];

/** Interrupts the restore at one point: before or after a request to the node, or after a transaction. */
class InterruptedHosts extends BackupHosts {
  /** The points that the restore has passed. */
  pointCount = 0;
  plannedAt = 0;
  readonly phases: string[] = [];
  /** By staging volume, the states of its step and the number of its activations. */
  readonly states = new Map<string, string[]>();
  readonly activations = new Map<string, number>();
  #interruptAt = 0;
  #interrupt = () => undefined;

  get host() {
    return this.node("node-2");
  }

  override async callNode(id, call, signal) {
    if (this.#pass()) throw new Error("the request is lost");
    const reply = await super.callNode(id, call, signal);
    this.#pass();
    return reply;
  }

  override guard(step: () => void): void {
    step();
    this.#pass();
  }

  async restore(point: number, interrupt = () => this.changeLeader()): Promise<void> {
    const { onCommit } = this;
    this.requestRestore("shop_db");
    this.onCommit = (commit) => {
      onCommit(commit);
      const { phase, steps } = this.restoreOf("shop_db");
      this.phases.push(phase);
      if (steps.length > 0) this.plannedAt ||= this.pointCount;
      for (const { staging, state } of steps)
        this.states.set(staging, [...(this.states.get(staging) ?? []), state]);
    };
    this.host.before.activate = ({ query: { staging } }) =>
      this.activations.set(staging, (this.activations.get(staging) ?? 0) + 1);
    [this.pointCount, this.#interruptAt, this.#interrupt] = [0, point, interrupt];
    const isOver = () => ["done", "failed"].includes(this.restoreOf("shop_db").phase);
    for (const _ of ["first leader", "second leader"]) await this.work(isOver);
    this.onCommit = onCommit;
  }

  /** Returns the volumes in which swaps have kept the source's files. */
  listKept(source: string): readonly string[] {
    const name = source.replace("/srv/shop/", "bind-srv-shop-");
    return this.host.listVolumes().filter((it) => it.startsWith(`${name}.replaced-`));
  }

  #pass(): boolean {
    if (++this.pointCount !== this.#interruptAt) return false;
    this.#interrupt();
    return true;
  }
}

/** The agent of release 0.5.0 cannot repeat an activation. */
class OlderHosts extends InterruptedHosts {
  override addNode(node) {
    const features = node.engineLabels["swarmkit.ts.features"].replace(
      repeatableActivationFeature,
      "",
    );
    return super.addNode({
      ...node,
      engineLabels: { ...node.engineLabels, "swarmkit.ts.features": features },
    });
  }
}

async function backUp(hosts = new InterruptedHosts()): Promise<InterruptedHosts> {
  const db = {
    image: "db",
    volumes: ["a:/a", "b:/b", "./files:/c"],
    deploy: { labels: backupLabels },
  };
  await hosts.ctl("stack deploy", JSON.stringify({ services: { db }, volumes: { a: {}, b: {} } }));
  for (const source of sources) hosts.host.write(source, { file: `saved ${source}` });
  await hosts.enableBackups();
  for (const source of sources) hosts.host.write(source, { file: `later ${source}` });
  return hosts;
}

const undisturbed = await backUp();
await undisturbed.restore(0);
const points = Array.from({ length: undisturbed.pointCount }, (_, index) => index + 1);

function expectForward(seen: readonly string[], order: readonly string[]): void {
  expect(seen).toEqual(seen.toSorted((left, right) => order.indexOf(left) - order.indexOf(right)));
}

/** Every volume that the notes name as the previous data has it. Returns the sources for which they name one. */
async function expectRestored(hosts: InterruptedHosts): Promise<readonly string[]> {
  const { error, notes, phase } = hosts.restoreOf("shop_db");
  expect({ error, phase }).toEqual({ error: "", phase: "done" });
  expectForward(hosts.phases, phases);
  for (const states of hosts.states.values()) expectForward(states, stepStates);
  for (const source of sources) {
    expect(hosts.host.read(source)).toEqual({ file: `saved ${source}` });
    expect(hosts.listKept(source).map((it) => hosts.host.read(it).file)).toContain(
      `later ${source}`,
    );
  }
  const named = [
    ...notes.matchAll(/^volume (\S+) is on node-2, and its previous data is in volume (\S+)$/gm),
  ];
  for (const [, source, keptAs] of named)
    expect(hosts.host.read(keptAs)).toEqual({ file: `later ${source}` });
  expect(hosts.host.listVolumes().filter((it) => it.includes(".incoming-"))).toEqual([]);
  await hosts.wait(10_000);
  expect(hosts.runningOn).toEqual(["node-2"]);
  return named.map(([, source]) => source);
}

test("a restore has many points at which to interrupt it", () => {
  expect(points.length).toBeGreaterThan(40);
});

test.each(points)("a leader change at point %i leaves one swap for each copy", async (point) => {
  const hosts = await backUp();
  await hosts.restore(point);
  expect(await expectRestored(hosts)).toEqual(sources);
  expect(sources.map((it) => hosts.listKept(it).length)).toEqual([1, 1, 1]);
});

/** Every third of the points at which the plan is stored. */
const latePoints = points.slice(undisturbed.plannedAt).filter((it) => it % 3 === 0);

test.each(latePoints)(
  "the first kept volumes are named if the node restarts too, at point %i",
  async (point) => {
    const hosts = await backUp();
    await hosts.restore(point, () => {
      hosts.changeLeader();
      hosts.host.restart();
    });
    expect(await expectRestored(hosts)).toEqual(sources);
  },
);

test.each(latePoints)(
  "a node of 0.5.0 is not asked to repeat a swap after point %i",
  async (point) => {
    const hosts = await backUp(new OlderHosts());
    await hosts.restore(point);
    const named = await expectRestored(hosts);
    expect(Math.max(...hosts.activations.values())).toBe(1);
    expect(named.slice(0, 2)).toEqual(sources.slice(0, 2));
    if (named.length < 3)
      expect(hosts.restoreOf("shop_db").notes).toContain(
        "all volumes named bind-srv-shop-files.replaced-*",
      );
  },
);

/** What a leader of 0.5.0 leaves of a restore that it has begun, and of one that it has taken over. */
const olderRecords = {
  begun: ({ heldCopies: _held, kept: _kept, steps: _steps, ...labels }) => ({
    ...labels,
    notes: "",
  }),
  "taken over": (labels) => ({ ...labels, notes: "" }),
};

test.each(Object.keys(olderRecords).flatMap((how) => latePoints.map((point) => [how, point])))(
  "a restore that a leader of 0.5.0 has %s completes after point %i",
  async (how, point) => {
    const hosts = await backUp();
    await hosts.restore(point, () => {
      hosts.swarm.write((tx) => {
        const { annotations, ...resource } = findResource(tx, restoreRecords, "shop_db");
        const labels = olderRecords[how](annotations.labels);
        return succeed(
          tx.update("resource", { ...resource, annotations: { ...annotations, labels } }),
        );
      });
      hosts.swarm.settle();
      hosts.changeLeader();
    });
    const named = await expectRestored(hosts);
    const unsure = hosts
      .restoreOf("shop_db")
      .notes.match(/check all volumes named \S+\.replaced-\*/g);
    expect(named.length + (unsure?.length ?? 0)).toBe(3);
  },
);

test.each([
  ["before", 2],
  ["after", 2],
  ["after", 3],
])(
  "a restore that fails %s swap %i, and is repeated, names the first kept volumes",
  async (when, count) => {
    const hosts = await backUp();
    let left = count;
    hosts.host[when].activate = () =>
      --left === 0 && Promise.reject(new Error("the connection is lost"));
    hosts.requestRestore("shop_db");
    await hosts.work();
    const { notes, phase } = hosts.restoreOf("shop_db");
    expect(phase).toBe("failed");
    for (const kept of sources.flatMap((it) => hosts.listKept(it))) expect(notes).toContain(kept);
    await hosts.restore(0);
    expect(await expectRestored(hosts)).toEqual(sources);
  },
);
