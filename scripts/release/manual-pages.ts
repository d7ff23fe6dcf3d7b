// Manual pages in the format of man(7), made from what the programs know of their own commands and flags.
import {
  type Noun,
  nouns,
  topLevelVerbs,
  type Verb,
} from "../../packages/swarmctl/src/commands/command-tree.ts";
import {
  type AnyCommand,
  type AnyFlag,
  flagName,
} from "../../packages/swarmctl/src/define-command.ts";
import { globalFlags } from "../../packages/swarmctl/src/global-flags.ts";

/** A command by the words that call it. */
export interface NamedCommand {
  readonly words: string;
  readonly command: AnyCommand;
}

/** All commands of swarmctl, in the order of its help. */
export async function loadCommands(): Promise<readonly NamedCommand[]> {
  const inNouns = await Promise.all(nouns.map((noun) => loadNoun(noun, "swarmctl")));
  return [...inNouns.flat(), ...(await loadVerbs(topLevelVerbs, "swarmctl"))];
}

async function loadNoun(noun: Noun, before: string): Promise<readonly NamedCommand[]> {
  const words = `${before} ${noun.name}`;
  const inner = await Promise.all((noun.nouns ?? []).map((below) => loadNoun(below, words)));
  return [...(await loadVerbs(noun.verbs, words)), ...inner.flat()];
}

async function loadVerbs(verbs: readonly Verb[], before: string): Promise<readonly NamedCommand[]> {
  const load = async ({ name, load }: Verb): Promise<NamedCommand> => {
    return { words: `${before} ${name}`, command: await load() };
  };
  return await Promise.all(verbs.map(load));
}

/** The page swarmctl(1). */
export function makeSwarmctlManual(commands: readonly NamedCommand[], version: string): string {
  return [
    ...beginPage("swarmctl", 1, version, "manage a swarm from the command line"),
    ".SH SYNOPSIS",
    ".B swarmctl",
    escapeText("[options] command [argument...]"),
    ".SH DESCRIPTION",
    "It speaks to the socket of a manager, and works on any of them.",
    escapeText("swarmctl COMMAND --help shows the same as this page."),
    ".SH GLOBAL OPTIONS",
    ...describeFlags(globalFlags),
    ".SH COMMANDS",
    ...commands.flatMap(describeCommand),
    ".SH SEE ALSO",
    ".BR swarmd (8)",
    "",
  ].join("\n");
}

/** The page swarmd(8), from the program's own help. */
export function makeSwarmdManual(help: string, version: string): string {
  const [head = "", examples = ""] = help.split("\n\nExamples:\n");
  const [, summary = ""] = head.split("\n\n");
  return [
    ...beginPage("swarmd", 8, version, "run this host as a swarm node"),
    ".SH SYNOPSIS",
    ".B swarmd",
    escapeText("[options]"),
    ".SH DESCRIPTION",
    escapeText(summary.replace(/\s+/g, " ")),
    ".SH OPTIONS",
    ...readOptions(head),
    ...(examples === "" ? [] : [".SH EXAMPLES", ".nf", escapeText(examples.trimEnd()), ".fi"]),
    ".SH SEE ALSO",
    ".BR swarmctl (1)",
    "",
  ].join("\n");
}

/** What a help text lists, its wrapped lines put together again. */
function readOptions(text: string): readonly string[] {
  return text
    .split(/^ {2}(?=-)/m)
    .slice(1)
    .flatMap((option) => {
      const [term = "", ...meaning] = option.trim().split(/\s{2,}/);
      return describeTerm(term, meaning.join(" "));
    });
}

function beginPage(
  name: string,
  section: number,
  version: string,
  summary: string,
): readonly string[] {
  const title = `.TH ${name.toUpperCase()} ${section} "" "swarmkit ${version}"`;
  return [title, ".SH NAME", `${name} \\- ${escapeText(summary)}`];
}

function describeCommand({ words, command }: NamedCommand): readonly string[] {
  const { argument, moreArguments = [], flags, summary } = command;
  const names = [
    ...(argument === undefined ? [] : [`<${argument.name}${argument.isVariadic ? "..." : ""}>`]),
    ...moreArguments.map(({ name, isVariadic }) => `[${name}${isVariadic ? "..." : ""}]`),
  ];
  const title = escapeText([words, ...names].join(" "));
  return [`.SS "${title}"`, escapeText(`${summary}.`), ...describeFlags(flags)];
}

function describeFlags(flags: Readonly<Record<string, AnyFlag>>): readonly string[] {
  return Object.entries(flags)
    .filter(([, { isHidden }]) => isHidden !== true)
    .flatMap(([key, flag]) => {
      const letter = flag.short === undefined ? "" : `-${flag.short}, `;
      const value = flag.kind === "switch" ? "" : ` <${flag.placeholder}>`;
      return describeTerm(`${letter}${flagName(key)}${value}`, flag.summary);
    });
}

function describeTerm(term: string, meaning: string): readonly string[] {
  return [".TP", `.B ${escapeText(term)}`, escapeText(meaning)];
}

/** Hyphens stay those that can be copied, and no line is taken for a command of the format. */
function escapeText(text: string): string {
  return text
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replaceAll('"', "\\(dq")
    .replace(/^(?=[.'])/gm, "\\&");
}
