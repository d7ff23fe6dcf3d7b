// Cost is counted in function calls, which include every read of a stored object.
import { expect, test } from "vitest";
import { countSteps } from "../../testing/count-steps.ts";
import { buildSwarm, listOperations, planOn } from "../../testing/large-swarm.ts";
import { aPod, listSharingOperations, prepareUpdate } from "../../testing/sharing-swarms.ts";
import { listOmissions } from "../backups/saved-data.ts";
import { findSecondWriter } from "../local-data/second-writers.ts";

test("the plan of a small service costs the same among 100 times as many tasks", () => {
  const stores = [20, 2000].map((replicas) => buildSwarm(10, [{ replicated: { replicas } }]));
  for (const [nanoCpus, action] of [
    [0, "START"],
    [64e9, "WAIT"],
  ] as const) {
    const task = { container: { image: "web" }, resources: { reservations: { nanoCpus } } };
    const spec = { annotations: { name: "web" }, task, replicated: { replicas: 3 } };
    const [few = 0, many = 0] = stores.map((store) =>
      countSteps(() => {
        const { plan } = planOn(store.fork(), [{ createService: { spec } }]);
        expect(plan).toMatchObject({ value: { counts: { [action]: 3 } } });
      }),
    );
    expect(many).toBeLessThan(1.1 * few);
  }
});

test("no operation costs more than five times as much in a swarm of five times the size", () => {
  const [small, large] = [listOperations(10), listOperations(50)];
  for (const name of Object.keys(small)) {
    const [few, many] = [countSteps(small[name]), countSteps(large[name])];
    expect.soft(many / few, name).toBeLessThan(5.25);
  }
});

test("a review does not compare each user of shared data with all others", () => {
  const [small, large] = [listSharingOperations(5), listSharingOperations(25)];
  // Above 5, because lookups in the store take logarithmic time.
  for (const name of Object.keys(small)) {
    const [few, many] = [countSteps(small[name]), countSteps(large[name])];
    expect.soft(many / few, name).toBeLessThan(6.5);
  }
});

test("the review of an update that keeps its mounts does not search each replica's copies", () => {
  const [few, many] = [20, 100].map((count) => countSteps(prepareUpdate(count)));
  expect(many / few).toBeLessThan(5.25);
});

test("the check for a second writer does not decode the pods that have other volumes", () => {
  const pods = Array.from({ length: 100 }, (_, at) => aPod(at));
  const [view, spec] = [buildSwarm(1, pods).view(), aPod(pods.length)];
  expect(countSteps(() => findSecondWriter(view, "", spec))).toBeLessThan(10 * pods.length);
});

test("the search for unsaved directories does not compare each service with all others", () => {
  const [few, many] = [10, 50].map((count) => {
    const specs = Array.from({ length: count }, (_, at) => ({
      replicated: { replicas: 0 },
      task: { container: { mounts: [{ type: "BIND", source: `/srv/${at}`, target: "/data" }] } },
    }));
    const view = buildSwarm(1, specs).view();
    return countSteps(() =>
      view.find("service", { by: "all" }).map((it) => listOmissions(view, it)),
    );
  });
  expect(many / few).toBeLessThan(6.5);
});
