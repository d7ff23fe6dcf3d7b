import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Composer, type CST, Parser, stringify } from "yaml";
import { lexYaml } from "./lex-yaml.ts";
import { PackedSyntax } from "./packed-syntax.ts";

/** Describes every node with its position and comments, and every error. */
function compose(text: string, isPacked: boolean): string {
  const [parser, syntax] = [new Parser(), new PackedSyntax(text)];
  const tokens: CST.Token[] = [];
  for (const lexeme of lexYaml(text)) {
    tokens.push(...parser.next(lexeme));
    if (isPacked) syntax.pack(parser);
  }
  tokens.push(...parser.end());
  const composer = new Composer({ schema: "failsafe", uniqueKeys: false, strict: false });
  const documents = [...composer.compose(tokens.map((token) => syntax.restore(token)))];
  const describe = (value: unknown): unknown =>
    typeof value === "object" && value !== null
      ? Object.entries(value).map(([key, part]) => [key, describe(part)])
      : value;
  return JSON.stringify(documents.map(({ contents, errors }) => describe({ contents, errors })));
}

const piece = fc.constantFrom(
  ..."a:-[]{}?,\n\t",
  ...["- ", ": ", "? ", ", ", "\n  ", "\n- ", "\nb: ", "\n  c: ", "\r\n", " #c\n", "\n    #c\n"],
  ...["&x ", "*x", "!t ", "'q'", '"q"', "|\n   t\n", "\n---\n", "\n...\n"],
);
const written = fc
  .tuple(fc.jsonValue({ maxDepth: 3 }), fc.constantFrom("block" as const, "flow" as const))
  .map(([value, collectionStyle]) => stringify([value, { k: value }], { collectionStyle }));
const edited = fc
  .tuple(written, fc.nat(), fc.array(piece, { maxLength: 3 }))
  .map(([text, at, pieces]) => [...text].toSpliced(at % text.length, 0, ...pieces).join(""));
const arbitrary = fc.array(piece, { maxLength: 30, size: "max" }).map((all) => all.join(""));

test("packing after every lexeme changes no node, position or error", async () => {
  await fc.assert(
    fc.property(fc.oneof(edited, arbitrary), (text) => {
      expect(compose(text, true)).toBe(compose(text, false));
    }),
    { seed: 1, numRuns: 100 },
  );
});

test("a collection keeps only its last item unpacked", () => {
  const text = `a: [${"b, ".repeat(100)}c`;
  const parser = new Parser();
  for (const lexeme of lexYaml(text)) Array.from(parser.next(lexeme));
  new PackedSyntax(text).pack(parser);
  const { items } = parser.stack.at(-1) as CST.FlowCollection;
  expect(items.map((item) => typeof item)).toEqual([...Array(100).fill("number"), "object"]);
});
