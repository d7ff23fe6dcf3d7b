// Parses the command line into a command and its input. Commander does the parsing, and is given only the commands that
// the arguments name.

import { Command, Option } from "commander";
import { expandSwitches, type KnownFlags, withoutFlags } from "../../base/parse/switches.ts";
import { versionText } from "../../base/version.ts";
import {
  type AnyCommand,
  type AnyFlag,
  type ArgumentRecord,
  type CommandInput,
  flagName,
  flagNames,
} from "../../operations/command/define-command.ts";
import { type GlobalFlags, globalFlags } from "../../operations/command/global-flags.ts";
import {
  findNamesake,
  isCalled,
  type Noun,
  nouns,
  topLevelVerbs,
  type Verb,
} from "../command-tree.ts";
import { formatExamples, formatMainHelp, formatNames } from "./help.ts";
import { isNegative, readFlags } from "./read-flags.ts";
import { formatTerminalHelp, globalGroup } from "./terminal-help.ts";
import { explainCommanderError } from "./usage-errors.ts";

/** The parsed command line. */
export type CommandLine =
  | { readonly kind: "help"; readonly text: string }
  | {
      readonly kind: "run";
      readonly command: AnyCommand;
      /** The full command name, for example `service create`. */
      readonly name: string;
      readonly input: CommandInput<Record<string, unknown>>;
      readonly globals: Partial<GlobalFlags>;
      /** Notes for the user about how the flags were interpreted. */
      readonly notes: readonly string[];
    };

/** Thrown to stop Commander, which would otherwise continue parsing after printing help. */
class HelpShown extends Error {}

const shownCodes: ReadonlySet<string> = new Set([
  "commander.help",
  "commander.helpDisplayed",
  "commander.version",
]);

/** Flag descriptions are wrapped only if their column is at least this wide. */
const summaryWidthMin = 20;

const flagsOfAll: Readonly<Record<string, AnyFlag>> = globalFlags;

/** Parses the arguments after the program name. Throws CliError for an invalid command line. */
export async function readCommandLine(
  given: readonly string[],
  helpColumns: number,
  isTerminal = false,
): Promise<CommandLine> {
  const words = expandHelp(given);
  let help = "";
  const write = (text: string): void => {
    help += text;
  };
  const program = new Command("swarmctl")
    .description("Manage a swarm from the command line")
    .configureOutput({
      writeOut: write,
      writeErr: write,
      getOutHelpWidth: () => helpColumns,
      getErrHelpWidth: () => helpColumns,
      outputError: () => undefined,
    })
    .configureHelp({
      subcommandTerm: describeWords,
      minWidthToWrap: summaryWidthMin,
      ...(isTerminal && { formatHelp: (at, helper) => formatTerminalHelp(nameOf(at), at, helper) }),
    })
    .helpCommand("help [command]", "Show help for a command");
  setUp(program);
  addFlags(program, flagsOfAll, { group: globalGroup });
  program.version(versionText, "-v, --version", "print the version");
  const found: CommandLine[] = [];
  // Only global flags can precede the verb.
  const path = withoutFlags(words, knownGlobalFlags());
  const leaves = await addCommands(
    program,
    { nouns, verbs: topLevelVerbs },
    path[0] === "help" ? path.slice(1) : path,
  );
  // Subcommands inherit the configuration when they are added, so this applies only to the main help.
  program.configureHelp({ ...program.configureHelp(), formatHelp: formatMainHelp });
  for (const [leaf, command] of leaves) {
    leaf.action(() => void found.push(toRun(leaf, command)));
  }
  try {
    program.parse(expandSwitches(words, knownFlags(leaves)), { from: "user" });
  } catch (error) {
    if (!(error instanceof HelpShown)) throw error;
  }
  return found[0] ?? { kind: "help", text: help };
}

/** Rewrites `help node ls` to `node ls --help`. An unknown command still gets the usual error. */
function expandHelp(words: readonly string[]): readonly string[] {
  const [first, ...topic] = words;
  if (first !== "help" || topic.length === 0) return words;
  const exists = [...nouns, ...topLevelVerbs].some((entry) => isCalled(entry, topic[0]));
  return exists ? [...topic, "--help"] : topic;
}

/** Applies the configuration shared by commands at every level. */
function setUp(command: Command): void {
  command.enablePositionalOptions().showSuggestionAfterError(false);
  command.addHelpOption(new Option("-h, --help", "show help").helpGroup(globalGroup));
  command.exitOverride((error) => {
    if (shownCodes.has(error.code)) throw new HelpShown();
    throw explainCommanderError(error, {
      path: pathOf(command),
      flags: command.options.flatMap(({ long, hidden }) => (hidden || !long ? [] : [long])),
      commands: command.commands.flatMap((child) => [child.name(), ...child.aliases()]),
    });
  });
}

/** Formats a command's names and arguments for the command list in the help. */
function describeWords(command: Command): string {
  const words = command.registeredArguments.map((argument) => {
    const name = argument.variadic ? `${argument.name()}...` : argument.name();
    return argument.required ? `<${name}>` : `[${name}]`;
  });
  return [formatNames(command), ...words].join(" ");
}

function pathOf(command: Command): string {
  return command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;
}

function nameOf(command: Command): string {
  return pathOf(command).replace(/^\S+ /, "");
}

type Leaves = readonly (readonly [Command, AnyCommand])[];

/** Registers the commands below `parent`, but loads only the verb that the words lead to. */
async function addCommands(
  parent: Command,
  { nouns = [], verbs }: Pick<Noun, "nouns" | "verbs">,
  [word, ...rest]: readonly string[],
): Promise<Leaves> {
  const namesakes = verbs.map(findNamesake);
  const isMeant = (noun: Noun): boolean =>
    !namesakes.includes(noun) ||
    (isCalled(noun, word) && noun.verbs.some((verb) => isCalled(verb, rest[0])));
  const children = nouns.filter(isMeant).map((noun) => ({
    noun,
    command: parent.command(noun.name).description(noun.summary).aliases(noun.aliases),
  }));
  const named = children.find(({ noun }) => isCalled(noun, word));
  if (named !== undefined) {
    // The other nouns appear only as one line of help, so they need no flags.
    setUp(named.command);
    named.command.helpCommand(false);
    addFlags(named.command, flagsOfAll, { group: globalGroup });
    return await addCommands(named.command, named.noun, rest);
  }
  const leaves: (readonly [Command, AnyCommand])[] = [];
  const called = verbs.filter((verb) => isCalled(verb, word));
  // If no verb is named, the result is help or an error, and both need all verbs.
  for (const verb of called.length > 0 ? called : verbs) {
    const command = await verb.load();
    const leaf = addVerb(parent, verb, command);
    const namesake = findNamesake(verb);
    if (namesake !== undefined) leaf.addHelpText("after", describeNamesake(namesake));
    leaves.push([leaf, command]);
  }
  return leaves;
}

function describeNamesake({ name, summary, verbs }: Noun): string {
  return `\n${summary}:\n  swarmctl ${name} ${verbs.map((verb) => verb.name).join("|")}`;
}

function addVerb(parent: Command, { name, aliases }: Verb, record: AnyCommand): Command {
  const command = parent.command(name).description(record.summary).aliases(aliases);
  setUp(command);
  const { argument, moreArguments = [] } = record;
  if (argument !== undefined) command.argument(`<${toWord(argument)}>`, toMeaning(argument));
  for (const more of moreArguments) command.argument(`[${toWord(more)}]`, toMeaning(more));
  addFlags(command, record.flags, {});
  addFlags(command, globalsBeside(record), { group: globalGroup });
  if (record.examples !== undefined) {
    // After the options, where they are still on the screen when a long list has scrolled by.
    const text = formatExamples(record.examples).replace(/^(?=.)/gm, "  ");
    command.addHelpText("after", `\nExamples:\n${text}`);
  }
  return command;
}

/**
 * A command's own flag shadows a global one, as with `--host` of `context create`. The global flag can still precede
 * the command.
 */
function globalsBeside({ flags }: AnyCommand): Readonly<Record<string, AnyFlag>> {
  return Object.fromEntries(Object.entries(flagsOfAll).filter(([key]) => !(key in flags)));
}

function toWord({ name, isVariadic }: ArgumentRecord): string {
  return isVariadic === true ? `${name}...` : name;
}

function toMeaning({ choices = [] }: ArgumentRecord): string {
  return choices.join(", ");
}

function addFlags(
  command: Command,
  flags: Readonly<Record<string, AnyFlag>>,
  { group }: { readonly group?: string },
): void {
  for (const [key, flag] of Object.entries(flags)) {
    const letter = flag.short === undefined ? "" : `-${flag.short}, `;
    const option = toOption(key, flag, `${letter}${flagName(key)}`);
    const heading = flag.group ?? group;
    if (heading !== undefined) option.helpGroup(heading);
    if (flag.isHidden === true) option.hideHelp();
    command.addOption(option);
    const others = (flag.otherNames ?? []).map(flagName);
    for (const name of others) command.addOption(toOption(key, flag, name).hideHelp());
    if (flag.kind !== "switch" || isNegative(key) || key.length === 1) continue;
    for (const name of [flagName(key), ...others]) {
      command.addOption(toOption(key, flag, name.replace("--", "--no-")).hideHelp());
    }
  }
}

/** Creates an option that stores its value under the flag's key, whichever alias is used. */
function toOption(key: string, flag: AnyFlag, name: string): Option {
  const value = flag.kind === "switch" ? "" : ` <${flag.placeholder}>`;
  const option = new Option(`${name}${value}`, flag.summary);
  option.attributeName = () => key;
  if (flag.kind !== "switch") {
    option.argParser((text, before: readonly string[] = []) => [...before, text]);
  }
  return option;
}

export function knownGlobalFlags(): KnownFlags {
  return knownFlags([]);
}

function knownFlags(leaves: Leaves): KnownFlags {
  const valued = new Set<string>();
  const switches = new Set<string>();
  for (const flags of [flagsOfAll, ...leaves.map(([, command]) => command.flags)]) {
    for (const [key, flag] of Object.entries(flags)) {
      const names = flag.kind === "switch" ? switches : valued;
      for (const name of flagNames(key, flag)) names.add(name);
    }
  }
  return { valued, switches, wordsMax: wordsBeforeRest(leaves) };
}

/** Counts the arguments that precede a container's command line. Undefined if the command takes none. */
function wordsBeforeRest(leaves: Leaves): number | undefined {
  for (const [leaf, { argument, moreArguments = [] }] of leaves) {
    const place = moreArguments.findIndex(({ endsFlags }) => endsFlags);
    if (place === -1 || leaves.length > 1) continue;
    return pathOf(leaf).split(" ").length - 1 + (argument === undefined ? 0 : 1) + place + 1;
  }
  return undefined;
}

function toRun(leaf: Command, command: AnyCommand): CommandLine {
  const parents: Command[] = [];
  for (let parent = leaf.parent; parent !== null; parent = parent.parent) parents.unshift(parent);
  // The last occurrence of a global flag wins.
  const readings = [
    ...parents.map((at) => readFlags(at, flagsOfAll).values),
    readFlags(leaf, globalsBeside(command)).values,
  ];
  const { values: flags, notes } = readFlags(leaf, command.flags);
  const nameCount = countNames(command);
  return {
    kind: "run",
    command,
    name: nameOf(leaf),
    input: {
      names: leaf.args.slice(0, nameCount) as [string, ...string[]],
      more: leaf.args.slice(nameCount),
      flags,
    },
    globals: Object.assign({}, ...readings),
    notes: [...noteRepeatedManager([...parents, leaf], command), ...notes],
  };
}

/** A user who names several managers expects a failover, so dropping one deserves a note. */
function noteRepeatedManager(levels: readonly Command[], command: AnyCommand): readonly string[] {
  return ["host", "socket", "context"].flatMap((key) => {
    const global = key in command.flags ? levels.slice(0, -1) : levels;
    const values = global.flatMap((at) => at.opts<Record<string, string[]>>()[key] ?? []);
    const note = `${flagName(key)} selects one manager; only the last one is used`;
    return new Set(values).size > 1 ? [note] : [];
  });
}

/** The maximum number of arguments that go into `names`. The rest are optional and go into `more`. */
function countNames({ argument }: AnyCommand): number {
  if (argument === undefined) return 0;
  return argument.isVariadic === true ? Infinity : 1;
}
