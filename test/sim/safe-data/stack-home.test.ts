// A relative path keeps a replica on the stack's home, whether or not it has data there.
import { expect, test } from "vitest";
import { runSequence } from "./sequences.ts";

test.each([
  ["./data", "h2", { refused: 1, started: 1 }],
  ["./data:ro", "h2", { refused: 1, started: 1 }],
  ["./data", "h1", { refused: 0, started: 2 }],
  ["./data:ro", "h1", { refused: 0, started: 2 }],
])(
  "a replica with %s does not stop unasked for a path with files on %s",
  async (own, host, counts) => {
    const steps = `files ${host} /srv/files; safe; file accept db /b=${own}; wait 4; file script db /a=/srv/files`;
    const scenario = await runSequence({ seed: 1, steps: steps.split("; ") });
    expect(scenario.counts).toMatchObject(counts);
  },
);
