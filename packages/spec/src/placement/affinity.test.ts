import { expect, test } from "vitest";
import { compilePattern } from "../patterns/pattern.ts";
import { formatAffinity, listImageNames, parseAffinity } from "./affinity.ts";

function normalize(text: string): string {
  const parsed = parseAffinity(text);
  return parsed.ok ? formatAffinity(parsed.value) : `refused: ${parsed.why}`;
}

function matches(source: string, text: string): boolean {
  const pattern = compilePattern(source);
  if (!pattern.ok) throw new Error(pattern.why);
  return pattern.value(text);
}

test.each([
  ["", ""],
  [" Service != db* , IMAGE==~redis ", "service!=db*,image==~redis"],
  ["service!=web per node", "service!=web"],
  ["service!=web  per node.labels.zone", "service!=web per node.labels.zone"],
  [
    "service==/^a{1,2}$/,image!=/b,c/ per engine.labels.rack",
    "service==/^a{1,2}$/,image!=/b,c/ per engine.labels.rack",
  ],
  ["node.labels.team==a b", "node.labels.team==a b"],
])("%j is stored as %j", (text, stored) => {
  expect(normalize(text)).toBe(stored);
});

test.each([
  ["service=db", "is not a rule"],
  ["service==~", "is not a rule"],
  ["container==db", "container is not a known key"],
  ["service==a service==b", "contains a space"],
  ["service==a per zone", "zone is not a node attribute"],
  ["node.role==worker per node", 'cannot have "per"'],
  ["service==/(/", "not a valid regular expression"],
  ["service==/(?!a)/", "not a valid regular expression"],
  ["service==/abc", "not a complete regular expression"],
  ["service==/((a{30}){30})b{200}/", "too complex"],
  [`service==${"a".repeat(257)}`, "longer than 256"],
  [Array(17).fill("service!=a").join(), "more than 16 rules"],
])("%j is refused", (text, why) => {
  expect(normalize(text)).toContain(why);
});

test.each([
  ["db", "db", true],
  ["db", "db2", false],
  ["DB", "db", false],
  ["a.c", "abc", false],
  ["*", "", true],
  ["us-*-1", "us-east-1", true],
  ["a*a", "a", false],
  ["/b/", "abc", true],
  ["/(?i)^DB$/", "db", true],
])("the pattern %s on %j is %s", (source, text, expected) => {
  expect(matches(source, text)).toBe(expected);
});

test("patterns that cause catastrophic backtracking do not hang", () => {
  const text = `${"a".repeat(4096)}!`;
  expect([matches("/^(a+)+$/", text), matches(`${"*a".repeat(100)}b`, text)]).toEqual([
    false,
    false,
  ]);
});

test("an image matches with or without its tag and digest", () => {
  expect(listImageNames("host:5000/db:1@sha256:ab")).toEqual([
    "host:5000/db:1@sha256:ab",
    "host:5000/db:1",
    "host:5000/db",
  ]);
});

test("arbitrary text is rejected, or stored in a form that round-trips", () => {
  const pieces = [
    "service",
    "image",
    "node.labels.a",
    "service!=a",
    "image==",
    "==",
    "!=",
    "~",
    "/",
    ",",
    " per ",
    "node",
    "*",
    "(",
    "a",
    " ",
    "\n",
    "é",
  ];
  let [state, accepted] = [1, 0];
  const draw = (bound: number): number => {
    state = (state * 48_271) % 2_147_483_647;
    return state % bound;
  };
  for (let count = 0; count < 20_000; count += 1) {
    const text = Array.from({ length: 1 + draw(7) }, () => pieces[draw(pieces.length)]).join("");
    const stored = normalize(text);
    if (stored.startsWith("refused: ")) continue;
    accepted += 1;
    expect(normalize(stored), JSON.stringify(text)).toBe(stored);
  }
  expect(accepted).toBeGreaterThan(500);
});
