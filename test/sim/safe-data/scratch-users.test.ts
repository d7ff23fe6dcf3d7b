// A service for which some data is scratch space may leave its node. The data stays, with the services that need it.
import { expect, test } from "vitest";
import { runSequence } from "./sequences.ts";

const sources = [
  ["/srv/files", "/srv/files"],
  ["/srv/files", "/srv/files/sub"],
  ["own", "own"],
];
const events = ["rejoin h1", "power-off h1; wait 45", "ctl script node drain h1; wait 6"];

test.each(sources.flatMap((it) => events.map((event) => [...it, event])))(
  "scratch space in %s takes no data in %s along after '%s'",
  async (scratch, data, event) => {
    const steps = `safe; file accept db /a=${scratch} roles=/a=scratch; file accept web /a=${data}; wait 6; ${event}`;
    const { counts } = await runSequence({ seed: 1, steps: steps.split("; ") });
    expect(counts).toMatchObject({ accepted: 1 });
  },
);
