// Injects random faults on one host and checks that it converges to the desired tasks. For a more thorough run than in
// CI, set SWARMKIT_TEST_CHAOS_MS=600000.
import { expect, test } from "vitest";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { HostChaos } from "../lib/chaos/host-chaos.ts";

const seed = Number(process.env["SWARMKIT_TEST_SEED"] ?? 20_260_101);
const durationMs = Number(process.env["SWARMKIT_TEST_CHAOS_MS"] ?? 0);
const slackMs = 240_000;

test.runIf(hasGoEngine("host-chaos.test.ts"))(
  "an engine runs what the store says, whatever happened to it",
  {
    timeout: durationMs + slackMs,
  },
  async () => {
    const counts = await HostChaos.run({ seed, durationMs });
    process.stderr.write(`chaos on one host: ${JSON.stringify(counts)}\n`);
    expect(Object.keys(counts).length).toBeGreaterThan(10);
  },
);
