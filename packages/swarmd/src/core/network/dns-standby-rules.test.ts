import { expect, test } from "vitest";
import { standbyNamesScript } from "./dns-standby-rules.ts";

const udpRules = (...names: string[]) =>
  standbyNamesScript({ names, redirected: [] })
    .split("\n")
    .flatMap((line) => /l4proto udp (.*) goto hold/.exec(line)?.[1] ?? []);

test("names of one length share a rule that ignores case", () => {
  expect(udpRules("mq.", "DB.", "db.")).toEqual([
    "@th,160,32 & 0xdfdfdfdf { 0x02444200, 0x024d5100 }",
  ]);
});

test("a name without the final dot matches as a prefix", () => {
  expect(udpRules("db.1")).toEqual(["@th,160,40 & 0xdfdfdfdfdf { 0x0244420111 }"]);
});

test("a long name is compared in pieces of 16 bytes", () => {
  const [rule] = udpRules("shop.example.com.");
  expect(rule?.match(/@th,\d+,\d+/g)).toEqual(["@th,160,128", "@th,288,16"]);
});

test("text that is not a valid name is left out", () => {
  expect(udpRules("a b.", "a..b.", "", "é.", `${"a".repeat(64)}.`, "a\nflush ruleset.")).toEqual(
    [],
  );
});
