import * as fc from "fast-check";
import { expect, test } from "vitest";
import { aCarriedNetwork, aMapOf, aNodePlace, aTaskPlace } from "../../testing/endpoint-world.ts";
import { choosePaths, type Path } from "./paths.ts";
import { Reachability, roundMs } from "./reachability.ts";

/** The view of node `n0`. */
function start(nodes: number, hasTask: (index: number) => boolean, byGossip = false) {
  const endpoints = Array.from({ length: nodes }, (_, n) => [
    { ...aNodePlace(`n${n}`, `10.0.${n >> 8}.${n & 255}/16`), byGossip },
    ...(hasTask(n) ? [aTaskPlace({ taskId: `t${n}`, nodeId: `n${n}`, address: `${n}` })] : []),
  ]).flat();
  const paths = choosePaths(aMapOf({ networks: [aCarriedNetwork()], endpoints }), "n0");
  const reachability = new Reachability();
  reachability.setPaths(paths);
  let now = 0;
  let probesMax = 0;
  const run = (rounds: number, answers: (path: Path) => boolean, stepMs = roundMs) => {
    for (let round = 0; round < rounds; round += 1) {
      now += stepMs;
      const probes = reachability.nextRound(now, () => true);
      probesMax = Math.max(probesMax, probes.length);
      for (const { id } of probes.filter(answers)) reachability.hear(id, now);
    }
    return probesMax;
  };
  const dead = () =>
    paths.filter(({ id }) => reachability.avoided.get(id) === "dead").map((it) => it.nodeId);
  return { dead, paths, reachability, run };
}

test("the verdict depends on the latest rounds, however long they take", async () => {
  // An answer, a missed round, or a round in which no probe can be sent.
  const history = fc.string({ unit: fc.constantFrom(..."a......x"), maxLength: 30, size: "max" });
  const property = fc.property(
    history,
    fc.boolean(),
    fc.nat(60_000),
    (rounds, isForeign, stepMs) => {
      const { dead, reachability, run } = start(2, () => true, isForeign);
      for (const round of `${rounds}x`) {
        if (round === "x") reachability.nextRound(0, () => false);
        else run(1, () => round === "a", stepMs);
      }
      const pattern = isForeign ? /a\.{4,}$/ : /a\.{4,}$|^\.{10,}$/;
      expect(dead()).toEqual(pattern.test(rounds.replaceAll("x", "")) ? ["n1"] : []);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test.each([4699, 100, 2, 1])(
  "at 4,700 nodes, the cost is bounded while one in %i fails and returns",
  (share) => {
    const { dead, paths, reachability, run } = start(4700, () => true);
    const isUp = ({ nodeId }: Path) => Number(nodeId.slice(1)) % share !== 0;
    const lost = paths.filter((path) => !isUp(path)).map(({ nodeId }) => nodeId);
    const sweep = Math.ceil(4700 / 18);
    expect(run(sweep, () => true)).toBe(20);
    expect(run(sweep + Math.ceil((3 * lost.length) / 18) + 5, isUp)).toBeLessThanOrEqual(40);
    expect(dead()).toEqual(lost);
    run(2 * sweep, () => true);
    expect(reachability.avoided.size).toBe(0);
  },
);

test("at 4,700 nodes, the loss of one of 18 with tasks is found as fast as in a small swarm", () => {
  const { dead, run } = start(4700, (n) => n >= 4682);
  run(1, () => true);
  run(5, ({ nodeId }) => nodeId !== "n4690");
  expect(dead()).toEqual(["n4690"]);
});

test("constant changes to the endpoints starve no path", () => {
  const { paths, reachability, run } = start(180, () => true);
  const probed = new Set<string>();
  for (let round = 0; round < 10; round += 1) {
    reachability.setPaths(paths);
    run(1, ({ id }) => probed.add(id).size > 0);
  }
  expect(probed.size).toBe(179);
});

test("a node that was silent without tasks is used from its first answer", () => {
  const { paths, reachability, run } = start(2, () => false);
  run(1, () => true);
  run(20, () => false);
  reachability.setPaths(paths.map((path) => ({ ...path, hasTasks: true })));
  expect(reachability.avoided.size).toBe(1);
  run(1, () => true);
  expect(reachability.avoided.size).toBe(0);
});

function pathsThrough(networkIds: readonly string[]): readonly Path[] {
  const endpoints = networkIds.flatMap((networkId) => [
    ...[0, 1].map((n) => ({
      ...aNodePlace(`n${n}`, `10.0.${networkId}.${n + 1}/24`),
      id: `${networkId}.${n}`,
      networkId,
    })),
    aTaskPlace({ taskId: networkId, nodeId: "n1", networkId }),
  ]);
  const networks = networkIds.map((id) => aCarriedNetwork({ id }));
  return choosePaths(aMapOf({ networks, endpoints }), "n0");
}

test.each([
  ["known", 30],
  ["new", 8],
  ["dead", 8],
])("one working network keeps a %s peer in use, among %i", (history, count) => {
  const ids = Array.from({ length: count }, (_, n) => `${10 + n}`);
  for (const working of ids) {
    const { reachability, run } = start(1, () => false);
    const answers = ({ networkId }: Path) => networkId === working;
    reachability.setPaths(pathsThrough(history === "known" ? [working] : ids));
    if (history === "dead") run(20, () => false);
    if (history !== "new") run(count, answers);
    for (let round = 0; round < 20; round += 1) {
      reachability.setPaths(pathsThrough(ids));
      run(1, answers);
      expect(reachability.avoided.size).toBe(0);
    }
  }
});

test("at 4,700 nodes, a node that returns is used again right after its hold", () => {
  const { dead, reachability, run } = start(4700, () => true);
  run(270, () => true);
  run(270, ({ nodeId }) => nodeId !== "n3000");
  expect(dead()).toEqual(["n3000"]);
  run(22, () => true);
  expect(reachability.avoided.size).toBe(0);
});

test.each([1, 18, 50, 4699])("each of %i hosts returns at most 2,000 probes a second", (hosts) => {
  const { reachability, run } = start(4700, (n) => n >= 4700 - hosts);
  const probed: string[] = [];
  run(300, ({ nodeId }) => probed.push(nodeId) > 0);
  const seconds = (300 * reachability.roundMsFor(4700)) / 1000;
  expect((4700 * probed.filter((id) => id === "n4699").length) / seconds).toBeLessThanOrEqual(2000);
  run(2, () => false);
  expect(reachability.roundMsFor(4700)).toBe(roundMs);
});
