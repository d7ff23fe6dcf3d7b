import * as fc from "fast-check";
import { expect, test } from "vitest";
import { toPrintableLines } from "../../format/printable.ts";
import { highlight } from "../../format/style.ts";
import type { World } from "../../operations/command/world.ts";
import { EmulatedTerminal } from "../../testing/emulated-terminal.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";
import { smallSwarm } from "../../testing/small-swarm.ts";
import { Screen } from "./screen.ts";

const pieces = [
  "a",
  "word ",
  "漢字",
  "🚀",
  "é",
  "\t",
  "\r",
  "\n",
  "\u001b[2J",
  "\u001b[31m",
  "\u009b",
];
const text = fc.array(fc.constantFrom(...pieces), { maxLength: 30 }).map((it) => it.join(""));
const step = fc.oneof(
  fc.record({ live: fc.array(text, { maxLength: 12 }) }),
  fc.record({ stream: fc.constantFrom("tell", "write"), text }),
  fc.record({ columns: fc.integer({ min: 2, max: 40 }) }),
);

test("live lines leave no trace and erase nothing else, whatever the text and the terminal's size", async () => {
  const size = fc.integer({ min: 2, max: 10 });
  const property = fc.property(size, size, fc.array(step), (columns, rows, steps) => {
    const terminal = new EmulatedTerminal(columns, rows);
    const screen = new Screen(terminal.toWorld() as World);
    let printed = "";
    for (const it of steps) {
      if ("live" in it) screen.terminal?.showLive(it.live, highlight({ dim: /.+/ }));
      else if ("columns" in it) terminal.size.columns = it.columns;
      else {
        screen[it.stream](it.text);
        printed += toPrintableLines(it.text);
      }
    }
    screen.terminal?.showLive([]);
    expect(terminal.text).toBe(printed);
  });
  await fc.assert(property);
});

test("a warning appears above the live lines, and a question replaces them", async () => {
  const terminal = new EmulatedTerminal();
  const seen: string[] = [];
  const confirm = async (): Promise<boolean> => seen.push(terminal.text) > 0;
  const screen = new Screen({ ...terminal.toWorld(), confirm } as World);
  screen.terminal?.showLive(["Working"]);
  screen.toWorld().writeError("Warning: look\n");
  seen.push(terminal.text);
  await screen.toWorld().confirm?.("Go on?");
  expect(seen).toEqual(["<yellow>Warning:</> look\nWorking\n", "<yellow>Warning:</> look\n"]);
});

const lines = ["node ls", "node inspect nobody", "stack --help"];

test.each([
  [{ TERM: "xterm" }, true],
  [{ TERM: "xterm", NO_COLOR: "" }, true],
  [{ TERM: "xterm", NO_COLOR: "0" }, false],
  [{ TERM: "dumb" }, false],
  [{}, false],
])("with %o, whether a terminal gets colors is %s", async (environment, hasColor) => {
  for (const line of lines) {
    const terminal = new EmulatedTerminal();
    await runSwarmctl(line, { handlers: smallSwarm, world: terminal.toWorld(environment) });
    expect(terminal.text.includes("</>"), line).toBe(hasColor);
  }
});

test.each(lines)("a pipe gets no colors from %s, even beside a terminal", async (line) => {
  const options = { handlers: smallSwarm, environment: { TERM: "xterm" } };
  const piped = await runSwarmctl(line, options);
  expect(piped.stdout + piped.stderr).not.toContain("\u001b");
  const { outputs, terminal, writeError } = new EmulatedTerminal().toWorld() as World;
  const stdout = { ...outputs.stdout, isTerminal: false };
  const world = { terminal, writeError, outputs: { ...outputs, stdout } };
  expect((await runSwarmctl(line, { ...options, world })).stdout).toBe(piped.stdout);
});
