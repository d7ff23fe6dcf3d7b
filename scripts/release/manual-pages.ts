// Generates the manual pages, in man(7) format, from the command and flag definitions.

import {
  type Noun,
  nouns,
  topLevelVerbs,
  type Verb,
} from "../../packages/swarmctl/src/commands/command-tree.ts";
import { formatExamples } from "../../packages/swarmctl/src/commands/program/help.ts";
import type { AnyCommand } from "../../packages/swarmctl/src/operations/command/define-command.ts";
import { globalFlags } from "../../packages/swarmctl/src/operations/command/global-flags.ts";
import {
  type DocumentedFlag,
  formatArguments,
  listVisibleFlags,
  parseHelpFlags,
} from "../generate/command-syntax.ts";

/** A command with its full name, such as `swarmctl node ls`. */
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
    "swarmctl connects to the control socket of a manager. Every manager accepts every command.",
    escapeText("swarmctl COMMAND --help shows the same information as this page."),
    ".SH GLOBAL OPTIONS",
    ...listVisibleFlags(globalFlags).flatMap(describeFlag),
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
    ...parseHelpFlags(head).flatMap(describeFlag),
    ...(examples === "" ? [] : [".SH EXAMPLES", ".nf", escapeText(examples.trimEnd()), ".fi"]),
    ".SH SEE ALSO",
    ".BR swarmctl (1)",
    "",
  ].join("\n");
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
  const title = escapeText([words, ...formatArguments(command)].join(" "));
  const flags = listVisibleFlags(command.flags).flatMap(describeFlag);
  const examples = command.examples
    ? [".PP", ".nf", escapeText(formatExamples(command.examples)), ".fi"]
    : [];
  return [`.SS "${title}"`, escapeText(`${command.summary}.`), ...examples, ...flags];
}

function describeFlag({ syntax, summary }: DocumentedFlag): readonly string[] {
  return [".TP", `.B ${escapeText(syntax)}`, escapeText(summary)];
}

/** Escapes text for roff, so that hyphens can be copied and no line is read as a macro. */
function escapeText(text: string): string {
  return text
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replaceAll('"', "\\(dq")
    .replace(/^(?=[.'])/gm, "\\&");
}
