import { describe, expect, it } from "vitest";
import { hostFailurePrefix } from "../../../packages/spec/src/fitness/index.ts";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { minute, Swarm, second, volume, workers } from "./healing-world.ts";

it("a task stays with its data if Docker is restarted after an update has waited for it", () => {
  const swarm = new Swarm();
  swarm.create("db", { container: volume });
  swarm.setFaults("a", "engine-hung");
  swarm.update("db");
  swarm.world.advance(5 * minute);
  swarm.agent("a").loseAll();
  swarm.world.advance(20 * second);
  swarm.setFaults("a");
  swarm.world.advance(20 * second);
  expect(swarm.places()).toBe("a");
});

it("an update never separates a task from its data, even if the node is paused for the repair", () => {
  const swarm = new Swarm();
  swarm.create("db", { container: volume });
  swarm.agent("a").enter = (_, state) =>
    state === "RUNNING" ? `${hostFailurePrefix}no runtime` : undefined;
  swarm.update("db");
  swarm.setFaults("a", "starts-failing");
  swarm.world.advance(5 * minute);
  swarm.setAvailability("a", "PAUSE");
  swarm.agent("a").enter = () => undefined;
  swarm.setFaults("a");
  swarm.world.advance(minute);
  expect(swarm.places()).toBe("");
  swarm.setAvailability("a", "ACTIVE");
  expect(swarm.places()).toBe("a");
});

it("a task waits for its data while an unfit node reboots", () => {
  const swarm = new Swarm();
  swarm.create("db", { container: volume });
  swarm.setFaults("a", "disk-hung");
  swarm.agent("a").isCutOff = true;
  swarm.agent("a").loseAll();
  swarm.cut(["a"], 2 * minute);
  expect(swarm.places()).toBe("");
  swarm.cut(["a"], 30 * second);
  expect(swarm.places()).toBe("b");
});

it.each([
  [4, "a"],
  [6, "b"],
])("after a power failure of all hosts, the data's host is %i minutes late", (minutes, nodeId) => {
  const swarm = new Swarm();
  swarm.create("db", { container: volume });
  swarm.create("web", { replicas: 2 });
  swarm.cut(workers, 0);
  for (const id of workers) swarm.agent(id).loseAll();
  // The first nodes report their dead tasks before the scheduler has started.
  for (const id of ["b", "c"]) swarm.agent(id).isCutOff = false;
  swarm.world.changeLeader(0, { componentDelayMs: 3 * second });
  swarm.cut(["a"], minutes * minute);
  swarm.cut([], minute);
  const { id } = swarm.service("db");
  expect(swarm.running().filter(({ serviceId }) => serviceId === id)).toMatchObject([{ nodeId }]);
});

it.each([
  [true, "a"],
  [false, "ab"],
])(
  "only a restart of the managers (%s) makes an idle swarm wait for a silent host",
  (isFirst, places) => {
    const swarm = new Swarm();
    swarm.create("db", { container: volume });
    swarm.cut(["a"], 0);
    swarm.world.changeLeader(0, { isFirst });
    swarm.world.advance(4 * minute);
    expect(swarm.places()).toBe(places);
    swarm.world.advance(2 * minute);
    expect(swarm.places()).toBe("ab");
  },
);

describe("the repair of the node that has a task's data", () => {
  const steps = {
    wait: (swarm, prng) => swarm.world.advance(prng() * 100 * second),
    election: (swarm) => swarm.world.changeLeader(),
    reboot: (swarm, prng) => {
      swarm.cut(["a"], prng() * 100 * second);
      swarm.cut([], 10 * second);
    },
    stop: (swarm) => swarm.setFaults("a", "engine-stopped"),
    start: (swarm) => swarm.setFaults("a"),
    update: (swarm) => swarm.update("db"),
  };

  function breakEngine(swarm) {
    swarm.create("db", { container: volume });
    swarm.setFaults("a", "engine-stopped");
    swarm.agent("a").loseAll(`${hostFailurePrefix}the engine stopped`);
    swarm.world.advance(minute);
  }

  it.each(Array.from({ length: 20 }, (_, seed) => seed))(
    "may involve anything while the node is paused (seed %i)",
    (seed) => {
      const [swarm, prng] = [new Swarm(seed), createPrng(seed + 200)];
      breakEngine(swarm);
      swarm.setAvailability("a", "PAUSE");
      const choices = Object.values(steps);
      for (let count = 0; count < 12; count += 1) {
        choices[Math.floor(prng() * choices.length)](swarm, prng);
        expect(swarm.places()).toBe("");
      }
      steps.start(swarm);
      swarm.setAvailability("a", "ACTIVE");
      swarm.world.advance(minute);
      expect(swarm.places()).toBe("a");
    },
  );

  it("may end with a reboot after which the engine starts late", () => {
    const swarm = new Swarm();
    breakEngine(swarm);
    swarm.cut(["a"], 80 * second);
    swarm.cut([], minute);
    steps.start(swarm);
    expect(swarm.places()).toBe("a");
  });
});
