// Documentation uses the standard terms of the field, which are the ones that readers search for.
import { expect, test } from "vitest";
import { readFiles, type SourceFile, stripCommentsAndStrings } from "./repository.ts";

/** Nonstandard words, each with the term to use instead. Words that also have a standard meaning are not listed. */
const replacements: readonly (readonly [RegExp, string])[] = [
  [/\banew\b/, "again, restart or recreate"],
  [/\bmend(s|ed|ing)?\b/, "fix or repair"],
  [/\bpass(es|ed|ing)?\s+over\b/, "ignore or skip"],
  [/\bhindrances?\b/, "reason"],
  [/\bstrangers?\b/, "unauthenticated client"],
  [/\bfolders?\b/, "directory"],
  [/\bplug-ins?\b/, "plugin"],
  [/\bwhole\s+numbers?\b/, "integer"],
  [/\bas\s+asked\b/, "running, or as specified"],
  [/\b(he|him|his)\b/, "you, or a noun"],
  [/\bwhoever\b/, "anyone who, or a noun"],
  [/\b(founds|founded|clusterInit)\b/, "initialize"],
  [/\bnetworks?\s+between\s+hosts\b/, "overlay network"],
  [/\bblanks\b/, "spaces"],
  [/\bfor\s+ever\b/, "forever or indefinitely"],
  [/\bbehaviours?\b/, "behavior"],
];

function findNonstandardWords({ path, text }: SourceFile): readonly string[] {
  // Code blocks are checked, because they show program output. Inline code may name an identifier, and the
  // contributors' glossary lists these words on purpose.
  const prose = text
    .replace(/^## Terms to avoid\n\n(\|.*\n)+/m, (table) => table.replace(/[^\n]/g, ""))
    .replace(/(?<!`)`[^`\n]+`/g, "")
    .toLowerCase();
  return replacements.flatMap(([pattern, instead]) =>
    [...prose.matchAll(new RegExp(pattern, "g"))].map(({ 0: word, index }) => {
      const line = prose.slice(0, index).split("\n").length;
      return `${path}:${line}: replace "${word.replace(/\s+/g, " ")}" with ${instead}`;
    }),
  );
}

test("Markdown files use standard terms", () => {
  expect(readFiles(/\.md$/).flatMap(findNonstandardWords)).toEqual([]);
});

test("nonstandard words are found across lines and in code blocks, but not in inline code", () => {
  const text = "Amend the `folder` field.\nIt is passed\nover.\n```\nFolder: x\n```\n";
  expect(findNonstandardWords({ path: "x.md", text })).toEqual([
    'x.md:2: replace "passed over" with ignore or skip',
    'x.md:5: replace "folder" with directory',
  ]);
});

const code = readFiles(/\.tsx?$/).filter(({ path }) => !/\/gen\/|vocabulary/.test(path));

test("test names use standard terms", () => {
  const found = code.flatMap(({ path, text }) => {
    const names = text.match(/(?<=\b(test|it|describe)(\.\w+\(.*\))?\(\s*").+(?=",)/g) ?? [];
    return findNonstandardWords({ path, text: names.join("\n") });
  });
  expect(found).toEqual([]);
});

/** These are in the protocol, in stored data, in JSON output, or exported by a released library. */
const releasedNames =
  /Carried(Endpoint|Network|Service|Subnet)|version6(Address|Subnet)|isVersion6|\w+ as \w+[,\s]|\b(folder|projectFolder): |loaded\.folder/g;

test("identifiers use standard terms", () => {
  const found = code.flatMap(({ path, text }) => {
    const words = stripCommentsAndStrings(text)
      .replace(releasedNames, "")
      .replace(/([a-z])([A-Z])/g, "$1 $2")
      .toLowerCase()
      .match(/\b(version6|folders?|carried|wish(es|ed)?|founding|is passing)\b/g);
    // The Compose loader's exported types have fields named `folder`.
    const isReleased = (word) => word.startsWith("folder") && path.includes("spec/src/compose/");
    return [...new Set(words)].filter((it) => !isReleased(it)).map((it) => `${path}: ${it}`);
  });
  expect(found).toEqual([]);
});
