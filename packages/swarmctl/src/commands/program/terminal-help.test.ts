import { expect, test } from "vitest";
import { flagName } from "../../operations/command/define-command.ts";
import { listCommands } from "../../testing/list-commands.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";
import { nouns } from "../command-tree.ts";
import { commonCommands, optionGroups } from "./help-groups.ts";

/** With their descriptions, more would not fit on a screen. */
const groupSizeMax = 15;

const commands = await listCommands();

async function showHelp(words: string, isTerminal: boolean): Promise<string> {
  return (await runSwarmctl(`${words} --help`, { isTerminal, columns: 80 })).stdout;
}

function listTerms(help: string): readonly string[] {
  return [...help.matchAll(/^ {2}(\S+(?: \S+)*) {2}/gm)].map(([, term = ""]) => term);
}

test("a terminal lists every option once, in groups that fit on a screen", async () => {
  for (const { words } of commands) {
    const [grouped, piped] = [await showHelp(words, true), await showHelp(words, false)];
    const own = piped.replace(/\nGlobal options:\n(?:.+\n)+/, "");
    expect(listTerms(grouped).toSorted(), words).toEqual(listTerms(own).toSorted());
    const groups = grouped.split("\n\n").filter((it) => !it.startsWith("Common options:"));
    const sizeMax = words.startsWith("service ") ? 2 * groupSizeMax : groupSizeMax;
    for (const group of groups)
      expect(listTerms(group).length, `group the options of ${words}`).toBeLessThanOrEqual(sizeMax);
  }
});

test("the groups name only options and subcommands that exist", () => {
  for (const groups of new Set(Object.values(optionGroups))) {
    const known = commands
      .filter(({ words }) => optionGroups[words] === groups)
      .flatMap(({ command }) => Object.keys(command.flags))
      .map((key) => flagName(key).replace(/^-+/, ""));
    expect(known).toEqual(expect.arrayContaining(Object.values(groups).join(" ").split(" ")));
  }
  for (const [noun, names] of Object.entries(commonCommands)) {
    const verbs = nouns.find(({ name }) => name === noun)?.verbs.map(({ name }) => name);
    expect(verbs).toEqual(expect.arrayContaining(names.split(" ")));
  }
});

test.each([
  ["stack", "Common commands", "deploy|up [stack]"],
  ["stack deploy", "Common options", "-f, --file <path>"],
  ["service create", "Common options", "--name <name>"],
  ["node ls", "Options", ""],
])(
  "the help of %s starts with %s, and only names the global options",
  async (words, heading, term) => {
    const help = await showHelp(words, true);
    expect(help.split("\n\n")[2]).toContain(`${heading}:\n  ${term}`);
    expect(help).toContain("Global options (see 'swarmctl --help'):\n  --socket, ");
  },
);
