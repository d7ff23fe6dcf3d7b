import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { parseFlags } from "./flags.ts";

const keys = ["AAgQGCAoMDhASFBYYGhweICIkJigqLC4wMjQ2ODo8Pg", "A".repeat(43)].map(
  (text) => `SWMKEY-1-${text}`,
);
const [first = "", second = ""] = keys;

let dir: string;
let file: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "flags-"));
  file = join(dir, "key");
  writeFileSync(file, `${first}\n`);
});

afterEach(() => rmSync(dir, { recursive: true, force: true }));

function keyOf(argv: readonly string[], SWARMD_UNLOCK_KEY?: string): string | undefined {
  const command = parseFlags(argv, { SWARMD_UNLOCK_KEY });
  const key = command.kind === "run" ? command.flags.unlockKey : undefined;
  if (key === undefined) return undefined;
  return `SWMKEY-1-${Buffer.from(key).toString("base64").replaceAll("=", "")}`;
}

test("the unlock key comes from a flag, a file, or else the environment", () => {
  expect(keyOf([], "")).toBeUndefined();
  expect(keyOf([], ` ${second}\n`)).toBe(second);
  expect(keyOf(["--unlock-key-file", file])).toBe(first);
  expect(keyOf(["--unlock-key-file", file], second)).toBe(first);
  expect(keyOf(["--unlock-key", first], second)).toBe(first);
});

test("an invalid key source is reported without the key", () => {
  const none = "a valid unlock key: provide the complete SWMKEY-1-... value and nothing else";
  expect(() => keyOf([], "SWMKEY-1-x")).toThrow(`$SWARMD_UNLOCK_KEY does not contain ${none}`);
  writeFileSync(file, "");
  expect(() => keyOf(["--unlock-key-file", file])).toThrow(
    `--unlock-key-file does not contain ${none}`,
  );
  expect(() => keyOf(["--unlock-key-file", join(dir, "none")])).toThrow("cannot be read: ENOENT");
  const both = ["--unlock-key", first, "--unlock-key-file", file];
  expect(() => keyOf(both)).toThrow("--unlock-key and --unlock-key-file cannot be used together");
});

test("a group is given by name or GID", () => {
  const groupOf = (group: string): number | undefined => {
    const command = parseFlags(["--control-socket-group", group]);
    return command.kind === "run" ? command.flags.controlSocketGroup : undefined;
  };
  expect(groupOf("root")).toBe(0);
  expect(groupOf("4242")).toBe(4242);
  expect(() => groupOf("no-such-group")).toThrow(
    '--control-socket-group: /etc/group has no group "no-such-group": create it with ' +
      "'groupadd no-such-group', or use its numeric ID if it is defined elsewhere",
  );
  expect(() => groupOf("4294967295")).toThrow("has no group");
});
