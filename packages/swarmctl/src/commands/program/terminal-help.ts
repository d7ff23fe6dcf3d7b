// The help of a subcommand on a terminal, where a reader sees one screen at a time. A pipe gets Commander's layout.

import type { Command, Help, Option } from "commander";
import { commonCommands, type Groups, optionGroups } from "./help-groups.ts";

export const globalGroup = "Global options:";

interface Item {
  readonly name: string;
  readonly term: string;
  readonly description: string;
  /** Without the colon. */
  readonly heading?: string | undefined;
}

/** `name` is the command's full name, for example `service create`. */
export function formatTerminalHelp(name: string, command: Command, help: Help): string {
  const options = help.visibleOptions(command);
  const isGlobal = (option: Option): boolean => option.helpGroupHeading === globalGroup;
  const words = help.visibleArguments(command).map((it) => ({
    name: it.name(),
    term: help.argumentTerm(it),
    description: help.argumentDescription(it),
  }));
  const commands = help.visibleCommands(command).map((it) => ({
    name: it.name(),
    term: help.subcommandTerm(it),
    description: help.subcommandDescription(it),
  }));
  const own = options
    .filter((it) => !isGlobal(it))
    .map((it) => ({
      name: it.name(),
      term: help.optionTerm(it),
      description: help.optionDescription(it),
      heading: it.helpGroupHeading?.slice(0, -1),
    }));
  const common = commonCommands[name];
  const sections = [
    ...arrange(words, "Arguments", undefined),
    ...arrange(commands, "Commands", common ? { "Common commands": common } : undefined),
    ...arrange(own, "Options", optionGroups[name]),
  ].map(([heading, items]) => {
    const width = Math.max(...items.map(({ term }) => term.length));
    const lines = items.map((it) => help.formatItem(it.term, width, it.description, help));
    return [`${heading}:`, ...lines].join("\n");
  });
  const globals = options.filter(isGlobal).map(({ long }) => long);
  const wrap = (text: string): string => help.boxWrap(text, (help.helpWidth ?? 80) - 2);
  return `${[
    `Usage: ${help.commandUsage(command)}`,
    wrap(help.commandDescription(command)),
    ...sections,
    `Global options (see 'swarmctl --help'):\n${wrap(globals.join(", ")).replace(/^/gm, "  ")}`,
  ].join("\n\n")}\n`;
}

/** The common items come first, then the items' own groups, then the further ones of `groups`, and then the rest. */
function arrange(
  items: readonly Item[],
  title: string,
  groups: Groups | undefined,
): readonly (readonly [string, readonly Item[]])[] {
  const listed = Object.entries(groups ?? {}).flatMap(([heading, names]) =>
    names.split(" ").map((name) => ({ heading, name })),
  );
  const placeOf = (item: Item): number => listed.findIndex(({ name }) => name === item.name);
  const rest = groups ? `Other ${title.toLowerCase()}` : title;
  const byHeading = Map.groupBy(
    items.toSorted((left, right) => placeOf(left) - placeOf(right)),
    (item) => listed[placeOf(item)]?.heading ?? item.heading ?? rest,
  );
  const [first = rest, ...further] = Object.keys(groups ?? {});
  const headings = [first, ...items.flatMap(({ heading }) => heading ?? []), ...further, rest];
  return [...new Set(headings)].flatMap((heading) => {
    const group = byHeading.get(heading);
    return group === undefined ? [] : [[heading, group] as const];
  });
}
