import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type KnownSetting, parseSettings } from "./parse-settings.ts";

const known: readonly KnownSetting[] = [
  { name: "hostname", kind: "value" },
  { name: "join-addr", kind: "value" },
  { name: "join-token", kind: "value" },
  { name: "external-ca", kind: "values" },
  { name: "manager", kind: "switch" },
];

/** `NAME=VALUE` of each line, or where and why it is refused. */
function read(text: string): readonly string[] | string {
  const outcome = parseSettings(text, known);
  if (!outcome.ok) return `${outcome.line}: ${outcome.why}`;
  return outcome.settings.map(({ name, value, line }) => `${line} ${name}=${value}`);
}

test("each line sets a flag, ignoring whitespace, comments and line endings", () => {
  const expected = [
    "2 hostname=web 1",
    "4 manager=true",
    "5 external-ca=a=b,c=d",
    "6 external-ca=e",
  ];
  const text =
    "# a node\nhostname = web 1\n\n\tmanager=True \nexternal-ca = a=b,c=d\nexternal-ca = e";
  expect(read(text)).toEqual(expected);
  expect(read(text.replaceAll("\n", "\r\n"))).toEqual(expected);
  expect(read(text.replaceAll("\n", "\r"))).toEqual(expected);
  expect(read("")).toEqual([]);
});

test.each([
  ["hostnam = a", 'unknown flag "hostnam": did you mean hostname?'],
  ["join_addr = a", 'unknown flag "join_addr": did you mean join-addr?'],
  ["weather = a", 'unknown flag "weather": see swarmd --help, and omit the hyphens'],
  ["--join-addr = a", "write join-addr = VALUE, without hyphens"],
  ["--join-addr a", "write join-addr = VALUE, without hyphens"],
  ["Join-Addr = a", "write join-addr = VALUE, in lowercase"],
  ["join-addr: a", "write join-addr = VALUE"],
  ["join-addr a:1", "write join-addr = VALUE"],
  ["join-addr", "join-addr has no value: write join-addr = VALUE"],
  ["join-addr =", "join-addr has no value: write join-addr = VALUE, or remove the line"],
  ["[swarmd]", "invalid line; use FLAG = VALUE, or start a comment with #"],
  ["manager", "manager has no value: write manager = true"],
  ["manager = yes", "manager is a boolean setting: write manager = true, or remove the line"],
  ['hostname = "a"', "write the value of hostname without quotes"],
  ["hostname = “a”", "write the value of hostname without quotes"],
  [
    "hostname = a # mine",
    "the value of hostname contains a comment: move the comment to its own line",
  ],
  ["hostname = a\u200bb", "the value of hostname contains an invisible character: retype it"],
  ["hostname = a\nhostname = a", "hostname is already set on line 1; remove one of them"],
  [
    "join-addr = a\njoin-addr = b",
    "join-addr is already set on line 1; list all addresses on one line",
  ],
])("%j is refused", (text, why) => {
  expect(read(text)).toContain(`${text.split("\n").length}: ${why}`);
});

const token = `SWMTKN-1-${"0".repeat(50)}-${"a".repeat(25)}`;

test("no error message includes a secret", () => {
  for (const text of [token, `${token} = `, `join-token ${token}`, `join-token = "${token}"`])
    expect(read(text)).not.toContain("SWMTKN");
});

test("an arbitrary file is parsed fully, or one line is rejected without showing its value", async () => {
  const word = fc.constantFrom(
    "hostname",
    "manager",
    "external-ca",
    "join-addr",
    "true",
    "=",
    " = ",
    " ",
    "#",
    '"',
    "--",
    "\n",
    "\r\n",
    "\r",
    "\ufeff",
    "\0",
    "é",
    "a",
  );
  const texts = fc.oneof(
    fc.array(word, { maxLength: 30 }).map((words) => words.join("")),
    fc.string(),
  );
  await fc.assert(
    fc.property(texts, (text) => {
      const lines = text.split(/\r\n|\r|\n/);
      const outcome = parseSettings(`${text}\njoin-token ${token}`, known);
      expect(outcome.ok).toBe(false);
      if (!outcome.ok) expect(outcome.why).not.toContain(token);
      const whole = parseSettings(text, known);
      if (!whole.ok) {
        expect(lines[whole.line - 1]?.trim()).not.toBe("");
        return;
      }
      const meant = lines.map((line) => line.trim()).filter((line) => !/^(#|$)/.test(line));
      expect(whole.settings).toHaveLength(meant.length);
      for (const { name, value, line } of whole.settings)
        expect(lines[line - 1]?.replace(/\s/g, "")).toBe(`${name}=${value}`.replace(/\s/g, ""));
    }),
    { numRuns: 2000, seed: 20_261_221 },
  );
});
