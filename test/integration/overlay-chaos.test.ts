// Tests overlay networks under random faults. For a more thorough run than in CI, set SWARMKIT_TEST_CHAOS_MS=600000.
import { expect, test } from "vitest";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { NetworkChaos } from "../lib/chaos/network-chaos.ts";

const seed = Number(process.env["SWARMKIT_TEST_SEED"] ?? 20_260_101);
const durationMs = Number(process.env["SWARMKIT_TEST_CHAOS_MS"] ?? 0);
/** The limit of the other tests, which this one needs on top of its duration. */
const slackMs = 600_000;
const isPossible =
  hasGoEngine("overlay-chaos.test.ts") && hasNetworkLabFor("overlay network chaos");

test.runIf(isPossible)(
  "each host's kernel state converges to the managers' after random faults",
  { timeout: durationMs + slackMs },
  async () => {
    const counts = await NetworkChaos.run({ seed, durationMs });
    process.stderr.write(`chaos of networks: ${JSON.stringify(counts)}\n`);
    expect(Object.keys(counts).length).toBeGreaterThan(5);
  },
);
