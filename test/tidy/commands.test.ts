// Documents, and swarmctl's own advice, name commands and flags that swarmctl has.

import { expect, test } from "vitest";
import { nouns } from "../../packages/swarmctl/src/commands/command-tree.ts";
import { readCommandLine } from "../../packages/swarmctl/src/commands/program/command-line.ts";
import { classify } from "../../packages/swarmctl/src/view-model/advice/reword.ts";
import { readFiles, type SourceFile } from "./repository.ts";

/** Words after `swarmctl` in a code span, or wherever a shell block can start a command. */
const inDocuments =
  /(?<=(?:^ *(?:\$ |- )?|`|(?<!^)[|&;] |\$\(|run: )(?:sudo |ssh \S+ |[A-Z_]+=\S+ )*)swarmctl ((?:\\\n|[^`\n])+)/gm;
/** The same in what swarmctl prints. */
const inAdvice = /(?<=')swarmctl ([^'\n]+)(?=')/g;
/** The same in a string literal: in quotes, or wherever the name of a command group follows. */
const inSource = new RegExp(
  `(?:'(?:sudo )?swarmctl |(?<=[\`"]|[:|;] )swarmctl (?=(?:${nouns.map(({ name }) => name).join("|")}) ))([^'"\`\\n]+)(?=['\`]|"(?!:))`,
  "g",
);

/** Each line loads its command; a busy machine takes its time. */
const timeoutMs = 120_000;

/** Reads the words of one command, up to a comment, a redirection or the next command. */
function readWords(text: string): readonly string[] {
  const word = /(?:'[^']*'|"[^"]*"|\$\([^)]*\)|[^\s;)])+|[;)]/g;
  // A conditional expansion is checked as if its variable were set.
  const words =
    text
      .replace(/\\(?:\n|$)/g, "")
      .replace(/\$\{\w+:\+(.*?)\}/g, "$1")
      .match(word) ?? [];
  const end = words.findIndex((it) => /^(?:[#|&;)]|\d?>|<(?![a-z]))/.test(it));
  return end === -1 ? words : words.slice(0, end);
}

/** A final flag without its value would hide an unknown flag before it. */
async function findComplaint(words: readonly string[]): Promise<string> {
  const why = await readCommandLine(words, 80).then(() => "", String);
  return why.includes("requires a value") ? await findComplaint([...words, "VALUE"]) : why;
}

/** Removes comments and optional suffixes, and replaces the other interpolations, innermost first. */
function toLiterals(source: string): string {
  const text = source
    .replace(/^ *(?:\/\/|\/?\*).*/gm, "")
    .replace(/(?<=\w)\$\{[^{}]*\}/g, "")
    .replace(/(?<!\w)\$\{[^{}]*\}/, "VALUE");
  return text === source ? text : toLiterals(text);
}

/** What swarmctl does not understand. Examples may leave out what a command needs. */
async function findUnknown(
  { path, text }: SourceFile,
  pattern: RegExp,
): Promise<readonly string[]> {
  const unknown: string[] = [];
  const search = new RegExp(pattern);
  for (let match = search.exec(text); match !== null; match = search.exec(text)) {
    // The same line can hold another command.
    search.lastIndex = match.index + "'sudo swarmctl".length;
    const words = readWords(match[1] ?? "");
    const line = words.join(" ");
    // Skip overviews of several commands.
    if (/\w\\?\||…|\.\.\./.test(line)) continue;
    const why = await findComplaint(words);
    if (/unknown (?:command|option) (?!'(?:--)?(?:COMMAND|VALUE)')|too many arguments/.test(why)) {
      unknown.push(`${path}: swarmctl ${line}: ${why}`);
    }
  }
  return unknown;
}

async function findAll(files: readonly SourceFile[], pattern: RegExp): Promise<readonly string[]> {
  expect(files.some(({ text }) => text.search(pattern) !== -1)).toBe(true);
  return (await Promise.all(files.map((file) => findUnknown(file, pattern)))).flat();
}

function readMessages(): readonly SourceFile[] {
  return (
    readFiles(/^packages\/\w+\/src\/(?!.*(?:\.test\.tsx?$|testing\/)).*\.tsx?$/)
      .filter(({ text }) => text.includes("swarmctl "))
      // help.test.ts checks the examples.
      .map(({ path, text }) => ({
        path,
        text: toLiterals(text.replace(/^ {2}examples: .*?^ {2}\w/gms, "")),
      }))
  );
}

test(
  "swarmctl accepts the commands shown in the documentation",
  async () => {
    expect(await findAll(readFiles(/\.md$/), inDocuments)).toEqual([]);
  },
  timeoutMs,
);

test(
  "swarmctl accepts the commands that it suggests",
  async () => {
    const files = readFiles(/^packages\/swarmctl\/testdata\/.*\.txt$/);
    expect(await findAll(files, inAdvice)).toEqual([]);
  },
  timeoutMs,
);

test(
  "swarmctl accepts the commands in the messages of every package",
  async () => {
    expect(await findAll(readMessages(), inSource)).toEqual([]);
  },
  timeoutMs,
);

test("view-model/advice/places.ts says whether the page can do each command in a message", () => {
  const unclassified = readMessages()
    .flatMap(({ text }) => [...text.matchAll(inSource)])
    .map(([, line = ""]) => readWords(line))
    // The name of the command is computed, or is preceded by a global flag.
    .filter((words) => !/^(?:-|(?:\S+ )?VALUE)/.test(words.join(" ")) && !classify(words))
    .map((words) => words.slice(0, 2).join(" "));
  expect([...new Set(unclassified)].sort()).toEqual([]);
});

test.each([
  "  sudo swarmctl up --locl",
  "swarmctl node ls -q | swarmctl node lst",
  "swarmctl service create \\\n  --nam web nginx",
  "id=$(swarmctl node ls --all)",
  "swarmctl service update --imag --image",
])("the mistake in %j is detected", async (text) => {
  expect(await findUnknown({ path: "x", text }, inDocuments)).toHaveLength(1);
});

test("an unknown flag in a template literal is detected", async () => {
  const text = toLiterals(`\`run 'swarmctl node rm \${quote("a")} --hard'\``);
  expect(await findUnknown({ path: "x", text }, inSource)).toHaveLength(1);
});

test("an unknown swarmctl command is detected", async () => {
  const text = "Try `swarmctl node lst`,\n\n$ swarmctl node ls --all\nswarmctl node ls  # well\n";
  expect(await findUnknown({ path: "x", text }, inDocuments)).toHaveLength(2);
  const advice = "see 'swarmctl nodes' or 'swarmctl service update --image'";
  expect(await findUnknown({ path: "x", text: advice }, inAdvice)).toHaveLength(1);
});
