// Runs a command line and returns its exit code.

import { findPlace } from "../../client/contexts/find-place.ts";
import { reportError } from "../../client/report-error.ts";
import { toPrintable } from "../../format/printable.ts";
import { helpStyle } from "../../format/style.ts";
import { connectLater } from "../../operations/command/connect-later.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { printSteps } from "../../operations/command/print-steps.ts";
import type { World } from "../../operations/command/world.ts";
import { adaptComposeLine } from "../project/compose-habits.ts";
import { expandShortNames } from "../project/short-names.ts";
import { type CommandLine, knownGlobalFlags, readCommandLine } from "./command-line.ts";
import { Screen } from "./screen.ts";

/** Runs the arguments after the program name and returns the exit code. Never throws. */
export async function runProgram(words: readonly string[], given: World): Promise<number> {
  const screen = new Screen(given);
  const world = screen.toWorld();
  if (words[0] === "__complete") {
    const { complete } = await import("./completion/complete.ts");
    world.writeOutput(await complete(words.slice(1), world));
    return 0;
  }
  let command = "";
  try {
    const adapted = await adaptComposeLine(words, knownGlobalFlags(), world);
    const line = await readCommandLine(adapted, world.columns, world.outputs.stdout.isTerminal);
    if (line.kind === "help") {
      screen.write(line.text, helpStyle);
      return 0;
    }
    command = line.name;
    await runCommand(line, world, screen);
    return 0;
  } catch (error) {
    const { text, exitCode } = reportError(error, {
      command,
      words,
      // Parsing may have failed, so look for these two flags in the raw arguments.
      isDebug: words.some((word) => word === "--debug" || word === "-D"),
      isJson: words.some(
        (word, index) =>
          word === "--format=json" || (word === "json" && words[index - 1] === "--format"),
      ),
    });
    world.writeError(text);
    return exitCode;
  } finally {
    screen.tellLastLine();
  }
}

async function runCommand(
  line: CommandLine & { readonly kind: "run" },
  world: World,
  screen: Screen,
): Promise<void> {
  const { command, input, globals, notes } = line;
  // --quiet also suppresses notes about the flags.
  if (input.flags["quiet"] !== true) {
    for (const note of notes) world.writeError(`Note: ${toPrintable(note)}\n`);
  }
  const client = connectLater(world, globals);
  let failure: unknown;
  try {
    const context: CommandContext = {
      ...world,
      client,
      connectAgain: () => connectLater({ ...world, signal: new AbortController().signal }, globals),
      write: screen.write,
      terminal: screen.terminal,
      widthMax: world.outputs.stdout.isTerminal ? world.columns : Infinity,
      findPlace: () => findPlace(globals, world),
      tell: screen.tell,
      report: printSteps(screen),
      conclude: screen.terminal && screen.conclude,
      nowMs: world.now(),
      timeoutMs: globals.timeout,
      resolvesNames: globals.noResolve !== true,
      acceptedRisks: globals.acceptRisk,
    };
    await command.run(context, await expandShortNames(context, line));
  } catch (error) {
    failure = error;
    throw error;
  } finally {
    await screen.finish(failure);
    client.close();
  }
}
