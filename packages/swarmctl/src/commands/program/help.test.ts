import { parseShellWords } from "@swarmkit/spec/parse";
import { expect, test } from "vitest";
import { listCommands } from "../../testing/list-commands.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";
import { nouns, topLevelVerbs } from "../command-tree.ts";
import { readCommandLine } from "./command-line.ts";
import { commandGroups } from "./help.ts";

test("every command is in exactly one group of the main help", () => {
  const names = new Set(["help", ...[...nouns, ...topLevelVerbs].map(({ name }) => name)]);
  expect(Object.values(commandGroups).flat().toSorted()).toEqual([...names].toSorted());
});

test.each([
  ...["up", "down", "doctor", "status", "port-forward"],
  ...["deploy", "ps", "logs", "rollback", "rm"].map((verb) => `stack ${verb}`),
  ...["create", "update", "ls", "ps", "logs", "scale"].map((verb) => `service ${verb}`),
  ...["task exec", "task why", "node ls", "node drain", "secret create", "gateway enable"],
  ...["backup enable", "backup restore", "context create", "user add"],
])("the help of %s has examples", async (words) => {
  expect((await runSwarmctl(`${words} --help`)).stdout).toContain("\nExamples:\n  # ");
});

const examples = (await listCommands()).flatMap(({ words, command }) =>
  (command.examples ?? []).map(([, line]) => ({ words, line })),
);

test.each(examples)("the parser accepts $line", async ({ words, line }) => {
  const [, rest = ""] = /(?:^|^sudo |\| )swarmctl (.*?)(?: [<>] \S+)?$/s.exec(line) ?? [];
  const parsed = parseShellWords(rest.replaceAll("\\\n", ""));
  const read = parsed.ok ? await readCommandLine(parsed.value, 80) : parsed;
  expect(read).toMatchObject({ kind: "run", name: words, notes: [] });
});
