import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { toRaw } from "../shape/raw.ts";
import { Problems } from "./problems.ts";
import { readYaml } from "./read-yaml.ts";
import { Budget } from "./size.ts";

function read(text: string, budget?: Budget) {
  const problems = new Problems();
  const trees = readYaml({ name: "a.yml", text }, problems, budget);
  const faults = problems.all.map(({ place, why }) => `${place?.line}:${place?.column} ${why}`);
  return { trees, faults };
}

describe("a YAML file", () => {
  test("keeps scalars as they were written", () => {
    const { trees } = read("a: 010\nb: 1.10\nc: yes\nd: 22:22\ne: ~\nf: 0x1F\ng: '5'\nh:\n");
    const [tree] = trees;
    const entries = tree?.kind === "mapping" ? [...tree.entries.values()] : [];
    const texts = entries.map(({ value }) => (value.kind === "text" ? value.text : value.kind));
    expect(texts).toEqual(["010", "1.10", "yes", "22:22", "nothing", "0x1F", "5", "nothing"]);
  });

  test("resolves aliases and merge keys: explicit keys win, then the first mapping", () => {
    const text = "a: &a {x: 1, y: 1}\nb: &b {y: 2, z: 2}\nc:\n  <<: [*a, *b]\n  x: 3\n";
    const [tree] = read(text).trees;
    const raw = tree === undefined ? undefined : toRaw(tree);
    expect(raw instanceof Map ? raw.get("c") : raw).toEqual(
      new Map([
        ["x", 3],
        ["y", 1],
        ["z", 2],
      ]),
    );
  });

  test("may contain several documents, or none", () => {
    expect(read("a: 1\n---\nb: 2\n").trees).toHaveLength(2);
    expect(read("# nothing\n---\n")).toEqual({ trees: [], faults: [] });
  });

  test.each([
    ["a: 1\nb: 2\na: 3\n", "3:1 it is already defined on line 1"],
    ["a:\n\tb: 1\n", "2:1 a line is indented with a tab"],
    ["a: *.example.com\n", "1:4 there is no anchor &.example.com before it"],
    ["a: @home\n", "1:4 a value starts with a character that YAML reserves"],
    ["a: &a [*a]\n", "1:8 the alias is inside the value that it refers to"],
    ['a: "C:\\x"\n', "1:7 unknown escape sequence in double quotes"],
    ["a: &a {}\nb:\n  <<: *a\n  <<: *a\n", "4:3 each key may appear only once in a mapping"],
    ["a:\n  b: [c\n  d: e\nf: g\n", "2:6 this [ is not closed"],
    ["a: {b: [c, d}\n", "1:8 this [ is not closed"],
    ['a:\n  b: "c\n  d: "e"\n', '2:6 this " is not closed'],
    ["a: 'b\nc: d\n", "1:4 this ' is not closed"],
    ["a: 1\nb:\u00a0c\nd: 2\n", "2:3 YAML does not treat a no-break space (U+00A0) as a space"],
    ["a:\n\u00a0 b: c\n", "2:1 YAML does not treat a no-break space (U+00A0) as a space"],
    ["# caf\udcff\na: caf\udcff\n", "2:7 it is not valid UTF-8"],
    ["a: !!binary Y2Fm6Q==\n", "1:13 it is not valid UTF-8"],
    ["a: 1\rb: 2\ra: 3\r", "3:1 it is already defined on line 1"],
    [
      'a:\n  b: [\n"c"#d\n, -]\n  e: "\\\'\nf"\n  g: @h\n',
      "7:6 a value starts with a character that YAML reserves",
    ],
  ])("%j is rejected with its location", (text, fault) => {
    expect(read(text).faults).toEqual([fault]);
  });
});

describe("a large YAML file", () => {
  test("is rejected quickly when its aliases expand too far", () => {
    const levels = Array.from({ length: 12 }, (_, level) =>
      level === 0
        ? "l0: &l0 [x, x, x, x, x, x, x, x, x, x]"
        : `l${level}: &l${level} [${Array(10).fill(`*l${level - 1}`)}]`,
    );
    expect(read(levels.join("\n")).faults).toEqual([
      expect.stringContaining("it expands to more than 1000000 values"),
    ]);
  });

  test.each([
    ["- a\n- b\n- c\n- @", "4:1"],
    ["a: &a {x: 1, y: 1}\nb: @", "2:2"],
    ["[a, b, c, @", "1:11"],
    ["a\n---\n---\n---\n---\n@", "5:1"],
  ])("is refused before it is parsed when %j exceeds a shared budget", (text, place) => {
    const budget = new Budget();
    budget.spendWritten(999_996, () => expect.unreachable());
    expect(read(text, budget).faults).toEqual([`${place} it expands to more than 1000000 values`]);
  });

  test("charges merged entries to a shared budget", () => {
    const text = "a: &a {x: 1, y: 1, z: 1}\nb: {<<: *a}";
    const faultsWith = (room: number) => {
      const budget = new Budget();
      budget.spendWritten(1_000_000 - room, () => expect.unreachable());
      return read(text, budget).faults.length;
    };
    expect([faultsWith(9), faultsWith(8)]).toEqual([0, 1]);
  });

  test.each([
    ["[", "1:101 it is nested more than 100 levels deep"],
    ["- ", "1:201 it is nested more than 100 levels deep"],
    ["]", "1:1 unexpected text"],
    ["&a ", "1:4 A node can have at most one anchor"],
  ])("containing only %j is rejected at the first error", (piece, fault) => {
    expect(read(piece.repeat(5000)).faults).toEqual([fault]);
  });

  test.each(["\n", "\r\n", "\r"])("keeps values and lines around long gaps of %j", (end) => {
    const gap = "\n \t\n# a: [\n    # b".repeat(400);
    const blank = "\n".repeat(1200);
    const text =
      `${gap}\na:${gap}\n  - b${gap}\n  - [c,${gap}\n d]\ne:${gap}\nf: |${blank} g${gap}\n`
        .replace(/g\n \t/, "g\n")
        .replaceAll("\n", end);
    const { trees, faults } = read(text);
    expect(faults).toEqual([]);
    const entries = { a: ["b", ["c", "d"]], e: null, f: `${blank.slice(1)}g\n` };
    expect(trees.map(toRaw)).toEqual([new Map(Object.entries(entries))]);
    expect(read(`${text}h: *h`).faults).toEqual([
      `${text.split(end).length}:4 there is no anchor &h before it`,
    ]);
  });

  test("counts the bytes that aliases expand to", () => {
    const levels = [1, 2, 3, 4, 5].map((n) => `l${n}: &l${n} [${Array(9).fill(`*l${n - 1}`)}]`);
    const text = [`l0: &l0 ${"x".repeat(10_000)}`, ...levels].join("\n");
    expect(read(text).faults).toEqual(["5:42 it expands to more than 64 MiB"]);
  });

  test("counts the nesting depth that aliases expand to", () => {
    const nest = (inner: string) => `${"[".repeat(60)}${inner}${"]".repeat(60)}`;
    const { faults } = read(`a: &a ${nest("x")}\nb: ${nest("*a")}\n`);
    expect(faults).toEqual(["2:64 it is nested more than 100 levels deep"]);
  });
});

describe("YAML beyond the 1.2 grammar", () => {
  // The values are those of Docker Compose 5.5.
  test.each([
    ['s:\n  a: [\n  "b", "-f"\n  ]\n', ["b", "-f"]],
    ["s:\n  a: [b,\nc\nd,\n\te\n]\n", ["b", "c d", "e"]],
    ['s:\n  a: "sh -c\n  date"\n', "sh -c date"],
    ["s:\n  a: 'b\n\n# c\nd'\n", "b\n# c d"],
    ['s:\n  a:\n  - "b\n  - c"\n', ["b - c"]],
    ['s:\n  a: "b"# note\n', "b"],
    ["s:\n  a: [# note\n   b,# note\n   c]# note\n", ["b", "c"]],
    ["s:\n  a: |# note\n   b\n", "b\n"],
    ["s:\n  a:\n  |\n   b\n", "b\n"],
    ["s:\n  a: |\n   b", "b"],
    ["s:\n  a: [cat, -, -]\n", ["cat", "-", "-"]],
    ["s:\n  a: \"it\\'s \\\\'\"\n", "it's \\'"],
    ["k: &k a\ns:\n  *k: b\n", "b"],
    ["k: &k b\n---\ns:\n  a: *k\n", "b"],
    ["s:\n  a: !!binary dQ==\n", "u"],
    ["s:\r  a: |\r   b\r   c\r", "b\nc\n"],
  ])("%j is read as Compose reads it", (text, value) => {
    const { trees, faults } = read(text);
    expect(faults).toEqual([]);
    const last = trees.map(toRaw).at(-1);
    expect(last instanceof Map && last.get("s")).toEqual(new Map([["a", value]]));
  });

  test("keeps values and exact positions when brackets and quotes span lines", async () => {
    const gap = fc.constantFrom(" ", "\n", "\n ", "\n\t", "\n    ", "\r\n", "\r", "#c\n", "\n#c\n");
    const item = fc.tuple(gap, fc.constantFrom('"', "'"), fc.constantFrom(" ", "\n", "\n  "));
    await fc.assert(
      fc.property(fc.array(item), gap, (items, last) => {
        const written = items.map(
          ([before, quote, inner]) => `${before}${quote}x${inner}y${quote},`,
        );
        const text = `s:\n  a: [${written.join("")}${last}]\n  z: end\n`;
        const { trees, faults } = read(text);
        expect(faults).toEqual([]);
        const a = items.map(() => "x y");
        expect(trees.map(toRaw)).toEqual([
          new Map([["s", new Map(Object.entries({ a, z: "end" }))]]),
        ]);
        const line = text.split(/\r\n|\r|\n/).length;
        expect(read(`${text}  w: *w`).faults).toEqual([
          `${line}:6 there is no anchor &w before it`,
        ]);
      }),
      { seed: 35, numRuns: 300 },
    );
  });
});

describe("a file", () => {
  test("with arbitrary text is parsed or rejected", async () => {
    const piece = fc.constantFrom(
      ..."ab:-[]{}&*!|>'\"#%@`,? \n\t\r\\\u00a0",
      "<<",
      "!reset ",
      "  ",
    );
    const texts = fc.array(piece, { maxLength: 30 }).map((pieces) => pieces.join(""));
    await fc.assert(
      fc.property(texts, (text) => {
        const lines = text.split(/\r\n|\r|\n/).length;
        for (const fault of read(text).faults) {
          expect(Number.parseInt(fault, 10)).toBeLessThanOrEqual(lines);
        }
      }),
      { seed: 18, numRuns: 3000 },
    );
  });
});
