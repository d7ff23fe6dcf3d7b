// Generates the pages of docs/reference/cli from the command definitions that --help uses.

import {
  type Noun,
  nouns,
  topLevelVerbs,
  type Verb,
} from "../../packages/swarmctl/src/commands/command-tree.ts";
import { formatExamples } from "../../packages/swarmctl/src/commands/program/help.ts";
import { globalFlags } from "../../packages/swarmctl/src/operations/command/global-flags.ts";
import { parseFlags } from "../../packages/swarmd/src/shell/node/flags.ts";
import {
  type DocumentedFlag,
  formatArguments,
  listVisibleFlags,
  parseHelpFlags,
} from "./command-syntax.ts";

/** Markdown blocks, which a page separates with blank lines. */
type Blocks = readonly string[];

const notice = "<!-- Generated from the command definitions. Do not edit: run `pnpm generate`. -->";
const globalOptionsNote =
  "All commands also accept the [global options](README.md#global-options).";

/** The text of each page, by file name. */
export async function makeCliReference(): Promise<Readonly<Record<string, string>>> {
  const pages: Record<string, string> = {
    "README.md": formatPage(await describeIndex()),
    "swarmd.md": formatPage(describeSwarmd()),
    "general.md": formatPage([
      "# General commands",
      globalOptionsNote,
      ...(await describeVerbs(topLevelVerbs, "swarmctl")),
    ]),
  };
  for (const noun of nouns) {
    pages[`${noun.name}.md`] = formatPage([
      `# swarmctl ${noun.name}`,
      toSentence(noun.summary),
      ...describeAliases(noun, "swarmctl"),
      globalOptionsNote,
      ...(await describeNoun(noun, "swarmctl")),
    ]);
  }
  return pages;
}

async function describeIndex(): Promise<Blocks> {
  const groups = nouns.map(({ name, summary }) => [
    `[\`swarmctl ${name}\`](${name}.md)`,
    escapeMarkdown(summary),
  ]);
  const general = await Promise.all(
    topLevelVerbs.map(async ({ name, load }) => [
      `[\`swarmctl ${name}\`](general.md#swarmctl-${name})`,
      escapeMarkdown((await load()).summary),
    ]),
  );
  return [
    "# CLI reference",
    "These pages list the same commands and options as `--help`. " +
      "See also the [exit codes](../errors.md#swarmctl) and the [options of swarmd](swarmd.md).",
    "## Commands",
    formatTable(["Command", "Description"], [...groups, ...general]),
    "## Global options",
    formatFlags(listVisibleFlags(globalFlags)),
  ];
}

function describeSwarmd(): Blocks {
  const command = parseFlags(["--help"]);
  if (command.kind !== "print") throw new Error("swarmd --help printed no help text");
  const flags = parseHelpFlags(command.text).map(({ syntax, summary }) => ({
    syntax,
    summary: summary.replace(/ ?\(default: (""|\[\])\)$/, ""),
  }));
  return [
    "# swarmd options",
    "```\nswarmd [options]\n```",
    "For details, the configuration file and exit codes, see [swarmd](../swarmd.md).",
    formatFlags(flags),
  ];
}

async function describeNoun(noun: Noun, parent: string): Promise<Blocks> {
  const path = `${parent} ${noun.name}`;
  const nested = await Promise.all((noun.nouns ?? []).map((child) => describeNoun(child, path)));
  return [...(await describeVerbs(noun.verbs, path)), ...nested.flat()];
}

async function describeVerbs(verbs: readonly Verb[], parent: string): Promise<Blocks> {
  return (await Promise.all(verbs.map((verb) => describeVerb(verb, parent)))).flat();
}

async function describeVerb(verb: Verb, parent: string): Promise<Blocks> {
  const command = await verb.load();
  const path = `${parent} ${verb.name}`;
  const usage = [path, "[options]", ...formatArguments(command)].join(" ");
  const groups = Map.groupBy(listVisibleFlags(command.flags), ({ group }) => group);
  // Ungrouped flags come first, because they would otherwise appear under another group's heading.
  const tables = [...groups]
    .toSorted(([a], [b]) => Number(a !== undefined) - Number(b !== undefined))
    .flatMap(([group, flags]) =>
      group === undefined
        ? [formatFlags(flags)]
        : [`### ${group.replace(/:$/, "")}`, formatFlags(flags)],
    );
  const choices = [command.argument, ...(command.moreArguments ?? [])].flatMap((argument) =>
    argument?.choices === undefined
      ? []
      : [`Values for \`${argument.name}\`: ${formatList(argument.choices)}.`],
  );
  return [
    `## ${path}`,
    toSentence(command.summary),
    `\`\`\`\nUsage: ${usage}\n\`\`\``,
    ...describeAliases(verb, parent),
    ...choices,
    ...(command.examples ? [`\`\`\`sh\n${formatExamples(command.examples)}\n\`\`\``] : []),
    ...tables,
  ];
}

function describeAliases({ aliases }: Noun | Verb, parent: string): Blocks {
  if (aliases.length === 0) return [];
  const label = aliases.length === 1 ? "Alias" : "Aliases";
  return [`${label}: ${formatList(aliases.map((alias) => `${parent} ${alias}`))}.`];
}

function formatFlags(flags: readonly DocumentedFlag[]): string {
  const rows = flags.map(({ syntax, summary }) => [`\`${syntax}\``, escapeMarkdown(summary)]);
  return formatTable(["Option", "Description"], rows);
}

function formatTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => "---"), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`)
    .join("\n");
}

function formatList(items: readonly string[]): string {
  return items.map((item) => `\`${item}\``).join(", ");
}

function formatPage(blocks: Blocks): string {
  return `${[notice, ...blocks].join("\n\n")}\n`;
}

function toSentence(summary: string): string {
  return `${escapeMarkdown(summary)}.`;
}

/** Escapes plain help text, so that Markdown does not treat it as HTML, emphasis, math or a link. */
function escapeMarkdown(text: string): string {
  return text.replace(/[\\<*$[`]/g, "\\$&");
}
