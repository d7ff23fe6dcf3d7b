// The recovery kit must mean the same to swarmctl and to a shell.
import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { formatKit, type KitVariables, parseKit } from "../../packages/spec/src/backups/index.ts";
import { Random } from "../sim/engine/random.ts";

const pieces = [..."aZ0 '\"\\$`#=~*?;&|<>(){}!:,%é\u00a0\u2028\ufeff🙂", "export ", ":~", "$HOME"];
const secret = "hunter2";

function createKits(seed: number, count: number): readonly KitVariables[] {
  const random = new Random(seed, "kits");
  const text = (): string =>
    Array.from({ length: random.whole(0, 4) }, () => random.pick(pieces)).join("");
  const value = (): string => text() + secret + text();
  return Array.from({ length: count }, () => ({
    RESTIC_REPOSITORY: `s3:host/${value()}`,
    RESTIC_PASSWORD: value(),
    SWARM_ID: value(),
    AWS_ACCESS_KEY_ID: value(),
    AWS_SECRET_ACCESS_KEY: value(),
    AWS_DEFAULT_REGION: text(),
  }));
}

test("a kit is read back, also after an editor has changed its line breaks", () => {
  for (const kit of createKits(1, 300)) {
    const text = formatKit(kit);
    for (const edited of [text, `\ufeff${text.replaceAll("\n", "\r\n")}`, text.trimEnd()])
      expect(parseKit(edited)).toEqual({ ok: true, value: kit });
  }
});

test("sh reads the same values", () => {
  const kits = createKits(2, 300);
  const print = (kit: KitVariables): string =>
    `printf '%s\\n' ${Object.keys(kit)
      .map((name) => `"$${name}"`)
      .join(" ")}\n`;
  const input = kits.map((kit) => formatKit(kit) + print(kit)).join("");
  const printed = execFileSync("/bin/sh", { input, encoding: "utf8", env: {} });
  expect(printed.split("\n")).toEqual([...kits.flatMap((kit) => Object.values(kit)), ""]);
});

test("the error about a damaged kit never quotes a value", () => {
  const random = new Random(3, "damage");
  let refusedCount = 0;
  for (const kit of createKits(3, 1000)) {
    const text = formatKit(kit).replace(/^#.*\n/gm, "");
    const at = random.whole(0, text.length);
    const added = random.pick(["", "\n", "\0", random.pick(pieces)]);
    const parsed = parseKit(text.slice(0, at) + added + text.slice(at + random.whole(0, 20)));
    if (parsed.ok) continue;
    refusedCount += 1;
    expect(JSON.stringify(parsed)).not.toContain(secret);
  }
  expect(refusedCount).toBeGreaterThan(500);
});
