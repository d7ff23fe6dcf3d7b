// Every command of swarmctl has been seen as its users see it: on terminals, in a pipe, and as JSON.
import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { listCommands } from "../../packages/swarmctl/src/testing/list-commands.ts";
import { readText } from "./repository.ts";

const directory = "packages/swarmctl/testdata/views";
const titles = [
  /^On a terminal of 160 columns$/m,
  /^On a terminal of 80 columns\b/m,
  /^In a pipe\b/m,
] as const;

/** What is missing in the text that shows a command. */
function findUnseen(words: string, text: string, hasJson: boolean): readonly string[] {
  const wanted = hasJson ? [...titles, /^As JSON$/m] : titles;
  return wanted
    .filter((title) => !title.test(text))
    .map((title) => `swarmctl ${words}: nothing shows it as ${title}; see src/views.test.ts`);
}

test("every command is tested on terminals, in a pipe, and as JSON if supported", async () => {
  const commands = await listCommands();
  expect(commands.length).toBeGreaterThan(40);
  const unseen = commands.flatMap(({ words, command }) => {
    const path = `${directory}/${words.replaceAll(" ", "-")}.txt`;
    const text = existsSync(path) ? readText(path) : "";
    return findUnseen(words, text, command.flags["format"] !== undefined);
  });
  expect(unseen).toEqual([]);
});

test("a command without a pipe or JSON output test is detected", () => {
  const text = "On a terminal of 160 columns\n$ x\n\nOn a terminal of 80 columns: the same\n";
  expect(findUnseen("x", text, true)).toHaveLength(2);
  expect(findUnseen("x", `${text}In a pipe: the same\n`, false)).toEqual([]);
});
