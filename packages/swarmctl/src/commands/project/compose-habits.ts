// Accepts a command line that was written for `docker compose`, or names the one to use instead.

import { type KnownFlags, withoutFlags } from "../../base/parse/switches.ts";
import type { World } from "../../operations/command/world.ts";
import type { FileContext } from "../../stack/load/load-files.ts";
import { isCalled, nouns, projectVerbs } from "../command-tree.ts";

export type HabitContext = FileContext & Pick<World, "confirm">;

/** A command line, divided as Compose divides it. */
export interface ComposeLine {
  /** swarmctl's own flags before the command. */
  readonly globals: readonly string[];
  /** Compose's flags before the command, by their long names. */
  readonly project: readonly (readonly [name: string, value: string])[];
  readonly verb: string;
  readonly rest: readonly string[];
  /** The flags that every command accepts. */
  readonly known: KnownFlags;
}

/** Compose takes these before the command, so that `-f` can mean `--follow` after it. */
const projectFlagNames: Readonly<Record<string, string>> = {
  "-f": "--file",
  "-p": "--project-name",
  "--file": "--file",
  "--project-name": "--project-name",
  "--env-file": "--env-file",
  "--profile": "--profile",
  "--project-directory": "--project-directory",
};

/** These mean something else here, or nothing. */
const otherVerbs: readonly string[] = ["up", "down", "build", "pull", "watch", "config"];

/** Returns the words to parse. Throws CliError for a command of Compose that has another name here. */
export async function adaptComposeLine(
  words: readonly string[],
  known: KnownFlags,
  context: HabitContext,
): Promise<readonly string[]> {
  const line = splitLine(words, known);
  if (line === undefined) return words;
  const { globals, project, rest, verb } = line;
  if (projectVerbs.some((it) => isCalled(it, verb)))
    return [...globals, verb, ...project.flat(), ...rest];
  const asksForHelp = rest.includes("--help") || rest.includes("-h");
  if (!otherVerbs.includes(verb) || asksForHelp || namesSubcommand(line)) return words;
  const { translateCommand } = await import("./translate-compose.ts");
  return (await translateCommand(line, context)) ?? words;
}

function namesSubcommand({ known, rest, verb }: ComposeLine): boolean {
  const isGroup = nouns.some((noun) => isCalled(noun, verb));
  return isGroup && withoutFlags(rest, known).length > 0;
}

function splitLine(words: readonly string[], known: KnownFlags): ComposeLine | undefined {
  const globals: string[] = [];
  const project: (readonly [string, string])[] = [];
  const left = [...words];
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    if (!word.startsWith("-")) return { globals, project, verb: word, rest: left, known };
    const [, flag = "", attached] = /^(--[^=]+|-.)(?:=?(.+))?$/s.exec(word) ?? [];
    const name = projectFlagNames[flag];
    if (name !== undefined) project.push([name, attached ?? left.shift() ?? ""]);
    else globals.push(word, ...left.splice(0, known.valued.has(word) ? 1 : 0));
  }
  return undefined;
}
