// Documents: links lead somewhere, named paths exist, every page can be reached, sizes keep to their limits.
import { existsSync } from "node:fs";
import { basename, dirname, join, normalize } from "node:path";
import { expect, test } from "vitest";
import { findCode, findLinks, withoutFences } from "./markdown.ts";
import { listFiles, readFiles, readText, type SourceFile } from "./repository.ts";

const documents = readFiles(/\.md$/);
const allPaths = listFiles();

/** Limits count words, because lines can have any length. */
const wordsMax: Readonly<Record<string, number>> = {
  "README.md": 900,
  "ARCHITECTURE.md": 2500,
  "CONTRIBUTING.md": 1500,
  "CHANGELOG.md": 2000,
  // The rules about data must stay few enough for one short page.
  "docs/how-to/storage.md": 900,
};
/** Splitting a page must not be a way around its limit. */
const directoryWordsMax = { "docs/how-to/": 35_000, "docs/inside/": 32_000 };
const pageWordsMax = 3000;
const checklistWordsMax = 600;
/** The length of these pages depends on the number of commands and flags, so they have no limit. */
const generatedPages = "docs/reference/cli/";

/** Where readers come in without a link. */
const entrances: ReadonlySet<string> = new Set(["README.md"]);

function findDeadLinks({ path, text }: SourceFile): readonly string[] {
  return findLinks(text)
    .filter((target) => !/^[a-z]+:|^#/.test(target))
    .filter((target) => !existsSync(join(dirname(path), target.replace(/#.*$/, ""))))
    .map((target) => `${path}: the link to ${target} leads nowhere`);
}

/** What a link to a heading says behind its `#`, as GitHub makes it. */
function findAnchors(text: string): readonly string[] {
  return [...withoutFences(text).matchAll(/^#+ (.+)$/gm)].map(([, title = ""]) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
}

/** Links to headings that are not on their page. */
function findDeadAnchors({ path, text }: SourceFile, read: typeof readText): readonly string[] {
  return findLinks(text)
    .map((target) => /^(?![a-z]+:)(.*\.md|)#(.+)$/.exec(target))
    .filter((match) => match !== null)
    .filter(([, page = "", anchor = ""]) => {
      return !findAnchors(page === "" ? text : read(join(dirname(path), page))).includes(anchor);
    })
    .map(([target]) => `${path}: ${target} names no heading`);
}

/** Paths from the top, short ones into swarmd, ones from a package's own page, and bare names of sources. */
function findMissingPaths(
  { path, text }: SourceFile,
  exists: (path: string) => boolean,
): readonly string[] {
  return findCode(text)
    .filter((code) => /^[\w.@{},*/-]+$/.test(code))
    .filter((code) => {
      const [top = "", ...rest] = code.split("/");
      if (rest.length === 0)
        return /^\w.*\.(ts|tsx|mjs|proto)$/.test(code) && !exists(`**/${code}`);
      if (["core", "shell"].includes(top)) return !exists(`packages/swarmd/src/${code}`);
      if (["src", "testdata"].includes(top)) return !exists(join(dirname(path), code));
      return ["packages", "docs", "scripts", "test", ".ci"].includes(top) && !exists(code);
    })
    .map((code) => `${path}: there is no ${code}`);
}

/** True when a path, which may hold `*` and end in `/`, stands for something in the repository. */
function isInRepository(named: string): boolean {
  if (named.startsWith("**/")) return allPaths.some((path) => basename(path) === named.slice(3));
  if (!named.includes("*")) return existsSync(named) || named.includes("/dist/");
  const pattern = normalize(named)
    .replace(/[.+?^$()|[\]\\{}]/g, "\\$&")
    .replaceAll("*", "[^/]*");
  return named.includes("/dist") || allPaths.some((path) => new RegExp(`^${pattern}`).test(path));
}

function findBadTitles({ path, text }: SourceFile): readonly string[] {
  const titles = withoutFences(text).match(/^# .+$/gm) ?? [];
  return titles.length === 1 ? [] : [`${path}: it has ${titles.length} titles ("# ..."), not one`];
}

function findUnlinked(pages: readonly SourceFile[]): readonly string[] {
  const linked = new Set(
    pages.flatMap(({ path, text }) =>
      findLinks(text)
        .map((target) => normalize(join(dirname(path), target.replace(/#.*$/, ""))))
        .filter((target) => target !== path),
    ),
  );
  return pages
    .filter(({ path }) => !linked.has(path) && !entrances.has(path))
    .map(({ path }) => `${path}: no other page links to it`);
}

function countWords(text: string): number {
  return text.trim().split(/\s+/).length;
}

function findTooLong({ path, text }: SourceFile): readonly string[] {
  if (path.startsWith(generatedPages)) return [];
  const limit =
    wordsMax[path] ??
    (path.startsWith("docs/inside/checklists/") ? checklistWordsMax : pageWordsMax);
  const words = countWords(text);
  return words <= limit ? [] : [`${path}: ${words} words, at most ${limit}: say less, or split it`];
}

test("no document has a broken link", () => {
  expect(documents.flatMap(findDeadLinks)).toEqual([]);
});

test("a broken link is detected", () => {
  const page = {
    path: "docs/x.md",
    text: "See [a](gone.md), [b](benchmarks.md) and [c](https://a.b).",
  };
  expect(findDeadLinks(page)).toEqual(["docs/x.md: the link to gone.md leads nowhere"]);
});

test("every link to a heading resolves", () => {
  expect(documents.flatMap((page) => findDeadAnchors(page, readText))).toEqual([]);
});

test("a link to a missing heading is detected", () => {
  const text = "# X\n\n## Who's `there`?\n[a](#whos-there) [b](#gone) [c](y.md#x) [d](y.md#y)";
  const found = findDeadAnchors({ path: "docs/x.md", text }, () => "# Y\n```sh\n# X\n```\n");
  expect(found).toEqual([
    "docs/x.md: #gone names no heading",
    "docs/x.md: y.md#x names no heading",
  ]);
});

test("every path that a document names exists", () => {
  expect(documents.flatMap((page) => findMissingPaths(page, isInRepository))).toEqual([]);
});

test("a nonexistent path is detected in any notation", () => {
  const text =
    "`core/gone.ts` `shell/` `scripts/*.gone` `gone.ts` `docs/reference/swarmd.md` `a/b` `x.id`";
  const found = findMissingPaths({ path: "docs/x.md", text }, isInRepository);
  expect(found.map((line) => line.replace(/.* no /, ""))).toEqual([
    "core/gone.ts",
    "scripts/*.gone",
    "gone.ts",
  ]);
});

test("every document has one title", () => {
  expect(documents.flatMap(findBadTitles)).toEqual([]);
});

test("a page with no title or two titles is detected", () => {
  expect(findBadTitles({ path: "x.md", text: "## A\n" })).toHaveLength(1);
  expect(findBadTitles({ path: "x.md", text: "# A\n# B\n" })).toHaveLength(1);
  expect(findBadTitles({ path: "x.md", text: "# A\n```sh\n# comment\n```\n" })).toEqual([]);
});

test("every document is linked from another one", () => {
  expect(findUnlinked(documents)).toEqual([]);
});

test("a page that is linked only from itself is detected", () => {
  const page = { path: "docs/x.md", text: "# X\n[x](x.md)" };
  expect(findUnlinked([page])).toEqual(["docs/x.md: no other page links to it"]);
});

test("no document is longer than its limit", () => {
  expect(documents.flatMap(findTooLong)).toEqual([]);
});

test.each(Object.entries(directoryWordsMax))("%s has at most %i words", (directory, limit) => {
  const pages = documents.filter(({ path }) => path.startsWith(directory));
  expect(pages).not.toEqual([]);
  expect(countWords(pages.map(({ text }) => text).join("\n"))).toBeLessThanOrEqual(limit);
});

test("a page that is too long is detected", () => {
  expect(findTooLong({ path: "README.md", text: "x ".repeat(901) })).toHaveLength(1);
  expect(findTooLong({ path: "docs/inside/checklists/x.md", text: "x ".repeat(601) })).toHaveLength(
    1,
  );
  expect(findTooLong({ path: "README.md", text: "x ".repeat(900) })).toEqual([]);
});

test("the standard project documents exist", () => {
  const wanted = ["README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "CHANGELOG.md", "LICENSE"];
  expect(wanted.filter((path) => !existsSync(path))).toEqual([]);
});

test("the changelog has instructions and a section for unreleased changes", () => {
  const changelog = documents.find(({ path }) => path === "CHANGELOG.md")?.text ?? "";
  expect(changelog).toMatch(/^<!--[\s\S]+?-->\s+# Changelog\s+## Unreleased\s/);
});
