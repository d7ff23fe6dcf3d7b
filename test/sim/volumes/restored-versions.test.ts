// After a restore, each task's own spec is compared with what its data has seen, whatever the service's newest spec is.

import { expect, test } from "vitest";
import { prepareSnapshot } from "../../../packages/swarmd/src/core/restore/record-fates.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

const one = "--volume data:/a box:1";
const two = "--replicas 2 --volume data-{{.Task.Slot}}:/a box:1";
const update = (flags: string) => `service update -d db ${flags}`;
const release = "service update db --image box:2";
const canary = update("--image box:2 --update-canary 1");
const mount = "--volume new-{{.Task.Slot}}:/b";

interface Story {
  /** Commands before the snapshot. */
  readonly saved?: readonly string[];
  readonly lost: readonly string[];
  /** Commands between the restore and the nodes' reports. */
  readonly early?: readonly string[];
}

class RestoredWorld extends AnonymousWorld {
  /** The tasks that have run since the restore, as `SLOT IMAGE MOUNTS`. */
  readonly started = new Set<string>();

  get images(): readonly string[] {
    return this.list().map(({ task }) => task.spec.container.image);
  }

  async restoreAfter(create: string, { early = [], lost, saved = [] }: Story): Promise<void> {
    await this.ctl("cluster update --defaults safe", `service create --name db ${create}`);
    this.write("first");
    for (const line of saved) await this.settle(line);
    await this.wait(5000);
    const snapshot = this.swarm.save();
    for (const line of lost) await this.settle(line);
    for (const target of ["/a", "/b"])
      if (this.list(target).every(({ source }) => source)) this.write("later", target);
    await this.wait(5000);
    const lostIds = this.taskIds;
    this.swarm.restore(prepareSnapshot(snapshot, { ...this.swarm.controlContext(), index: 1 }));
    const { onStep } = this;
    this.onStep = () => {
      onStep();
      for (const { id, slot, spec } of this.list().map(({ task }) => task))
        if (slot > 0 && !lostIds.includes(id))
          this.started.add(`${slot} ${spec.container.image} ${spec.container.mounts.length}`);
    };
    for (const line of early) {
      const { exitCode, stderr } = await this.run({ line });
      expect(exitCode, stderr).toBe(0);
    }
    await this.report();
  }

  async report(): Promise<void> {
    for (const { node } of this.hosts) node.restart();
    await this.wait(40_000);
  }

  async settle(line: string): Promise<void> {
    await this.ctl(line);
    await this.wait(30_000);
  }

  async follow(task: string, advice: RegExp): Promise<void> {
    const { stdout } = await this.run({ line: `task why ${task}` });
    await this.settle(advice.exec(stdout)[1]);
  }
}

async function restore(create: string, story: Story): Promise<RestoredWorld> {
  const world = new RestoredWorld();
  await world.restoreAfter(create, story);
  return world;
}

const laterImage = /'swarmctl (service update --image .*?)'/;
const consent = /'swarmctl (service update --force .*?)'/;

test.each(["--label-add a=b", "--env-add A=1", "--force", "--image box:1.5"])(
  "an update with %s before the node's report does not hide the later image",
  async (flags) => {
    const world = await restore(one, { lost: [release], early: [update(flags)] });
    expect([...world.started]).toEqual([]);
    await world.follow("db", laterImage);
    expect([...world.started]).toEqual(["1 box:2 1"]);
  },
);

test("a replica that was stopped in the snapshot waits too", async () => {
  const [stop, start] = [update("--replicas 0"), update("--replicas 1")];
  const world = await restore(one, { saved: [stop], lost: [start, release], early: [start] });
  expect([...world.started]).toEqual([]);
});

test.each([
  ["after the reports", { lost: [release] }, [canary]],
  ["before the reports", { lost: [release], early: [canary] }, []],
  ["in the snapshot", { saved: [canary], lost: ["service promote db"] }, []],
])(
  "with canaries from %s, the other replica waits for their promotion",
  async (_, story, lines) => {
    const world = await restore(two, story);
    for (const line of lines) await world.settle(line);
    expect(world.images).toEqual(["box:2"]);
    expect((await world.run({ line: "task why db" })).stdout).toContain("promote any canaries");
    expect((await world.run({ line: update("--image box:1.5") })).stderr).toContain(
      "downgrade:db:",
    );
    await world.settle("service promote db");
    expect(world.images).toEqual(["box:2", "box:2"]);
    expect([...world.started].filter((it) => it.includes("box:1"))).toEqual([]);
  },
);

test.each([
  ["canaries", "--update-canary 1", false],
  ["canaries", "--update-canary 1", true],
  ["a hook", "--pre-deploy migrate", false],
  ["a hook", "--pre-deploy migrate", true],
])(
  "with %s (%s, early: %s), no replica starts without its later mount",
  async (_, hold, isEarly) => {
    // Before the reports, the managers cannot tell whether the new mount hides an anonymous volume.
    const line = update(`${mount} ${hold}${isEarly ? " --accept-risk drop:db:/b" : ""}`);
    const world = await restore(two, { lost: [update(mount)], early: isEarly ? [line] : [] });
    if (!isEarly) await world.settle(line);
    if (hold.includes("canary")) await world.settle("service promote db");
    await world.wait(30_000);
    expect([...world.started].sort()).toEqual(["1 box:1 2", "2 box:1 2"]);
    expect(world.read("/b").map(Object.keys)).toEqual([["later"], ["later"]]);
    expect(await world.ctl("volume ls --old")).not.toContain("new-");
  },
);

test("a replica with a templated path waits for its later mount", async () => {
  const world = await restore("--volume /s/{{.Task.Slot}}:/a box:1", { lost: [update(mount)] });
  expect([...world.started]).toEqual([]);
  await world.follow("db", consent);
  expect([...world.started]).toEqual(["1 box:1 1"]);
});

test("of two later images, only the service's last one starts without consent", async () => {
  const world = await restore(two, { lost: [release, update("--image box:3 --update-canary 1")] });
  const { stderr } = await world.run({ line: release });
  expect(new Set(stderr.match(/downgrade:db:data-\d/g)).size).toBe(1);
  expect(stderr).toContain("--image box:3");
  const { stdout } = await world.run({ line: "task why db" });
  expect(stdout).not.toContain("--image box:2");
  await world.follow("db", laterImage);
  expect(world.images).toEqual(["box:3", "box:3"]);
});

test("the risk of a rollback does not hide that of the restore", async () => {
  const world = await restore("--replicas 2 --volume data-{{.Task.Slot}}:/a box:0", {
    saved: ["service update db --image box:1"],
    lost: [release],
  });
  const { exitCode, stderr } = await world.run({ line: "rollback db" });
  expect(exitCode).not.toBe(0);
  expect(stderr).toContain("would return to an earlier image");
  for (const slot of [1, 2]) expect(stderr).toContain(`data-${slot}, on which box:2 had run`);
});

test("a downgrade stays accepted while the node still reports the later image", async () => {
  const world = await restore(one, { lost: [release] });
  await world.ctl(update("--replicas 0"), update("--force --accept-risk downgrade:db:data"));
  await world.report();
  await world.settle(update("--replicas 1"));
  expect(world.images).toEqual(["box:1"]);
});

test("the advised consent works after an update before the node's report", async () => {
  const world = await restore(one, { lost: [release], early: [update("--env-add A=1")] });
  await world.follow("db", consent);
  await world.report();
  expect(world.images).toEqual(["box:1"]);
});

test.each([
  ["a rollback from the later image", [release], update("--image box:2"), "service rollback -d db"],
  [
    "an upgrade of the same image",
    [update("--env-add A=1")],
    update("--label-add a=b"),
    update("--image box:3"),
  ],
])("%s makes no replica wait", async (_, lost, early, line) => {
  const world = await restore(one, { lost, early: [update("--replicas 0"), early] });
  await world.ctl(line);
  await world.report();
  await world.settle(update("--replicas 1"));
  expect(world.images).toHaveLength(1);
});

test("a deployment of the old files before the node's report does not hide the later image", async () => {
  const world = new RestoredWorld();
  const toServices = (image: string, labels: readonly string[] = []) => ({
    db: { image, volumes: ["data:/a"], deploy: { labels } },
  });
  await world.ctl("cluster update --defaults safe");
  await world.deploy(toServices("box:1"));
  world.write("first");
  await world.wait(5000);
  const snapshot = world.swarm.save();
  await world.deploy(toServices("box:2"));
  world.swarm.restore(prepareSnapshot(snapshot, { ...world.swarm.controlContext(), index: 1 }));
  const services = toServices("box:1", ["a=b"]);
  const files = { "compose.yaml": JSON.stringify({ services, volumes: { data: {} } }) };
  const line = "stack deploy -d --resolve-image never shop";
  const { exitCode, stderr } = await world.run({ line, files });
  expect(exitCode, stderr).toBe(0);
  await world.report();
  expect(world.images).toEqual([]);
  await world.deploy(toServices("box:2"));
  expect(world.images).toEqual(["box:2"]);
});
