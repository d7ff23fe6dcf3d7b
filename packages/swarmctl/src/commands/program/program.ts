// Runs a command line and returns its exit code.

import { findPlace } from "../../client/contexts/find-place.ts";
import { reportError } from "../../client/report-error.ts";
import { toPrintable, toPrintableLines } from "../../format/printable.ts";
import { connectLater } from "../../operations/command/connect-later.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { World } from "../../operations/command/world.ts";
import { adaptComposeLine } from "../project/compose-habits.ts";
import { expandShortNames } from "../project/short-names.ts";
import { type CommandLine, knownGlobalFlags, readCommandLine } from "./command-line.ts";

/** Runs the arguments after the program name and returns the exit code. Never throws. */
export async function runProgram(words: readonly string[], given: World): Promise<number> {
  const world = withPrintableText(given);
  if (words[0] === "__complete") {
    const { complete } = await import("./completion/complete.ts");
    world.writeOutput(await complete(words.slice(1), world));
    return 0;
  }
  let command = "";
  try {
    const adapted = await adaptComposeLine(words, knownGlobalFlags(), world);
    const line = await readCommandLine(adapted, world.columns);
    if (line.kind === "help") {
      world.writeOutput(line.text);
      return 0;
    }
    command = line.name;
    await runCommand(line, world);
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
  }
}

/**
 * Escapes control characters, because names, labels and errors come from nodes and other users. Piped data is left
 * unchanged, and only `outputs` passes raw bytes to a terminal.
 */
function withPrintableText(world: World): World {
  const { confirm, outputs } = world;
  return {
    ...world,
    writeOutput: (text) =>
      world.writeOutput(outputs.stdout.isTerminal ? toPrintableLines(text) : text),
    writeError: (text) => world.writeError(toPrintableLines(text)),
    confirm: confirm && ((question, byDefault) => confirm(toPrintableLines(question), byDefault)),
  };
}

async function runCommand(
  line: CommandLine & { readonly kind: "run" },
  world: World,
): Promise<void> {
  const { command, input, globals, notes } = line;
  // --quiet also suppresses notes about the flags.
  if (input.flags["quiet"] !== true) {
    for (const note of notes) world.writeError(`Note: ${toPrintable(note)}\n`);
  }
  const client = connectLater(world, globals);
  try {
    const context: CommandContext = {
      ...world,
      client,
      connectAgain: () => connectLater({ ...world, signal: new AbortController().signal }, globals),
      write: (text) => world.writeOutput(text),
      widthMax: world.outputs.stdout.isTerminal ? world.columns : Infinity,
      findPlace: () => findPlace(globals, world),
      tell: (text) => world.writeError(text),
      nowMs: world.now(),
      timeoutMs: globals.timeout,
      resolvesNames: globals.noResolve !== true,
      acceptedRisks: globals.acceptRisk,
    };
    await command.run(context, await expandShortNames(context, line));
  } finally {
    client.close();
  }
}
