import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createPrng } from "../../../../core/lib/prng.ts";
import { ManualClock } from "../../../../testing/manual-clock.ts";
import { silentLogger } from "../../../base/log.ts";
import { makeTempDir } from "../../../manager/raft/testing/temp-dir.ts";
import { ImageLedger } from "./image-ledger.ts";

const digest = `sha256:${"1".repeat(64)}`;
const reference = `r.example/web@${digest}`;
const pulled = { id: "a", names: [reference], reference, before: new Map() };

async function open() {
  const directory = makeTempDir();
  const options = {
    path: join(directory.path, "images.json"),
    clock: new ManualClock(),
    log: silentLogger,
  };
  const ledger = await ImageLedger.open(options);
  onTestFinished(() => ledger.save().then(() => directory.remove()));
  await ledger.use("the-password", async () => pulled);
  return { ledger, options };
}

test("a task has its image afterward, however its lookup and a removal interleave", async () => {
  const { ledger, options } = await open();
  const prng = createPrng(1);
  const delay = async (): Promise<void> => {
    while (prng() < 0.8) await Promise.resolve();
  };
  const outcomes = new Set<boolean>();
  for (let round = 0; round < 500; round++) {
    let isPresent = true;
    const setPresent = async (next: boolean): Promise<boolean> => {
      await delay();
      isPresent = next;
      await delay();
      return true;
    };
    const [candidate] = ledger.entries;
    options.clock.advance(1);
    const [isRemoved] = await Promise.all([
      delay().then(() => ledger.remove(candidate, () => setPresent(false))),
      delay().then(() => ledger.use("", () => setPresent(true).then(() => pulled))),
    ]);
    outcomes.add(isRemoved);
    expect([isPresent, ledger.entries.length]).toEqual([true, 1]);
  }
  expect(outcomes.size).toBe(2);
});

test("entries survive a restart, and credentials go neither to disk nor to another registry", async () => {
  const { ledger, options } = await open();
  await ledger.save();
  expect((await ImageLedger.open(options)).entries).toEqual(ledger.entries);
  expect(readFileSync(options.path, "utf8")).not.toContain("the-password");
  expect(ledger.credentialsFor(`r.example/api@${digest}`)).toContain("the-password");
  expect([...ledger.credentialsFor(`other.example/web@${digest}`)]).toEqual([""]);
  for (const text of ["{", '{"version":1}', '{"version":2,"images":[{}]}']) {
    writeFileSync(options.path, text);
    expect((await ImageLedger.open(options)).entries).toEqual([]);
  }
});
