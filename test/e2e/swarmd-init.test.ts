import { setTimeout as delay } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { seededRandom } from "../../scripts/lib/base/random.ts";
import { LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir, type TestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

const seed = Number(process.env["SWARMKIT_TEST_SEED"] ?? 20_260_101);
/** A first start takes about this long, and is killed somewhere on the way. */
const firstStartMs = 400;
const killsMax = 4;

let dir: TestDir;
beforeAll(() => {
  dir = makeTestDir();
});
afterAll(() => dir.remove());

test("a first manager that is killed repeatedly during startup still initializes its swarm", async () => {
  const random = seededRandom(seed);
  for (let round = 1; round <= 3; round += 1) {
    const swarm = new LocalSwarm({ directory: dir.path, flags: ["--executor", "fake"] });
    const node = swarm.addNode(`first-${round}`, ["--listen-remote-api", "127.0.0.1:0"]);
    try {
      for (let kill = 0; kill < killsMax; kill += 1) {
        node.start();
        await delay(random() * firstStartMs);
        await node.stop("SIGKILL");
      }
      node.start();
      await node.waitUntilReady();
      expect(await swarm.list("node", "ls"), `seed ${seed}, round ${round}`).toHaveLength(1);
      expect(await swarm.list("cluster", "ls")).toHaveLength(1);
    } finally {
      await swarm.stopAll();
    }
  }
});
