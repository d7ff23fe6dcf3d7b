// Checks that the copy of a volume equals its original, whatever happens to either during the move.
import { spawn } from "node:child_process";
import { once } from "node:events";
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { createPrng } from "../../packages/swarmd/src/core/lib/prng.ts";
import { describeTree, isPossible, prepare, prepareLarge, settleMs, shell } from "./copier.ts";
import { RandomWriter } from "./random-writer.ts";

const [firstSeed = 0, seedCount = 0] = (process.env["SWARMKIT_TEST_COPIER_SEEDS"] ?? "1+4")
  .split("+")
  .map(Number);
const seeds = Array.from({ length: seedCount }, (_, index) => firstSeed + index);

/** The bytes that this process and its finished children have read. */
function countReadBytes() {
  return Number(/rchar: (\d+)/.exec(fs.readFileSync("/proc/self/io", "utf8"))?.[1]);
}

describe.runIf(isPossible)("a copy is exact", () => {
  test.each(seeds)("after random changes between and during its passes: seed %d", async (seed) => {
    const { expectExactCopy, hooks, source, transfer } = await (seed % 2 === 0
      ? prepare()
      : prepareLarge(seed % 4 === 1 ? { source: "manager" } : { target: "manager" }));
    const random = createPrng(seed);
    const writer = new RandomWriter(source, random);
    const changeSome = () => {
      for (let count = random() * 8; count >= 1; count -= 1) writer.change();
    };
    await transfer.prepare(0);
    fs.rmSync(join(source, "filler"), { force: true });
    for (let passes = 1 + Math.floor(random() * 3); passes > 0; passes -= 1) {
      const activity = random() ** 2;
      const mayChange = () => void (random() < activity && writer.change());
      hooks.onData = mayChange;
      const timer = setInterval(mayChange, 2);
      await transfer.copy().finally(() => clearInterval(timer));
      changeSome();
    }
    hooks.onData = () => {};
    await expectExactCopy();
  });

  test("after directories are swapped and hard links are broken as the task stops", async () => {
    const { copyLive, expectExactCopy, source } = await prepare();
    shell(
      source,
      `mkdir live next; echo AAA > live/f; echo BBB > next/f; touch -r live/f next/f
      for name in a b c "$(printf '\\377')"; do echo version-1 > $name; ln $name $name.snap; done`,
    );
    await copyLive();
    shell(
      source,
      `mv live old; mv next live
      echo version-2 > tmp; mv tmp a
      for name in b "$(printf '\\377')"; do echo version-2 > tmp; touch -r $name tmp; mv tmp $name; done
      cp -p c tmp; mv tmp c`,
    );
    await expectExactCopy();
  });

  // rsync 3.2.7 needs the last pass for this, whereas 3.5.0 does not.
  test("after the end of a file has become zeros", async () => {
    const { copyLive, expectExactCopy, source } = await prepare();
    shell(source, "head -c 16384 /dev/urandom > pages");
    await copyLive();
    shell(source, "truncate -s 8000 pages; head -c 8384 /dev/zero >> pages");
    await expectExactCopy();
  });

  test("after writes to a mapped page", async () => {
    // On a shared file system, the target's sync would hide a missing one on the source.
    const { expectExactCopy, source, transfer } = await prepare([], "/dev/shm");
    fs.writeFileSync(join(source, "mapped"), "0");
    // Node cannot map a file. Each byte of input is read into the mapping, and acknowledged.
    const [mmap, read] = process.arch === "arm64" ? [222, 63] : [9, 0];
    const script = `open F, "+<mapped"; $page = syscall ${mmap}, 0, 1, 3, 1, fileno F, 0;
      syswrite STDOUT, "." while syscall(${read}, 0, $page, 1) == 1`;
    const perl = spawn("perl", ["-e", script], { cwd: source });
    onTestFinished(() => void perl.kill());
    const write = async (byte: string) => {
      perl.stdin.write(byte);
      await once(perl.stdout, "data");
    };
    await transfer.prepare(0);
    await write("1");
    await pause(2 * settleMs);
    await transfer.copy();
    await write("2");
    expect(fs.readFileSync(join(source, "mapped"), "utf8")).toBe("2");
    await expectExactCopy();
  });
});

describe.runIf(isPossible)("a copy succeeds", () => {
  test.each([
    ["removed", "rm listed sub/copy"],
    ["replaced with a symbolic link", "ln -sf missing listed; ln -sf missing sub/copy"],
  ])("if a hard link is %s after rsync has listed it", async (_, change) => {
    const { expectExactCopy, hooks, source, staging, transfer } = await prepare();
    shell(source, "echo 1 > listed; mkdir sub; ln listed sub/copy");
    hooks.onData = (chunk) => {
      if (!chunk.includes("listed")) return;
      hooks.onData = () => {};
      shell(source, change);
    };
    await transfer.prepare(0);
    await transfer.copy();
    expect(describeTree(staging())).toEqual(describeTree(source));
    await expectExactCopy();
  });

  test("if rsync hangs after a file has vanished", async () => {
    const { hooks, source, staging, transfer } = await prepare();
    shell(source, "echo 1 > listed");
    let hasVanished = false;
    hooks.onData = (chunk, operation) => {
      if (operation !== "send") return;
      if (hasVanished) {
        hooks.onData = () => {};
        // rsync's own deadlock depends on timing, so the sender is silenced instead.
        return new Promise(() => {});
      }
      if (chunk.includes("listed")) shell(source, "rm -f listed; echo 2 > other");
      hasVanished = chunk.includes("vanished");
      return;
    };
    await transfer.prepare(0);
    await transfer.copy();
    expect([hasVanished, fs.readdirSync(staging())]).toEqual([true, ["other"]]);
  });

  test("if the nodes cannot store their caches", async () => {
    const { copyLive, expectExactCopy, source } = await prepare();
    fs.mkdirSync(join(dirname(source), "swarmkit-hashes"));
    shell(source, "echo 1 > file; touch -d @5 file");
    await copyLive();
    shell(source, "echo 2 > file; touch -d @5 file");
    await expectExactCopy();
  });

  test.each(["source", "target"])("after a rewrite, if the %s runs version 0.3.0", async (node) => {
    const { copyLive, expectExactCopy, source } = await prepare([node]);
    shell(source, "echo 1 > file; touch -d @5 file");
    await copyLive();
    shell(source, "echo 2 > file; touch -d @5 file");
    await expectExactCopy();
  });
});

describe.runIf(isPossible)("the final pass", () => {
  test.each([
    ["a byte differs", "printf x | dd of=a conv=notrunc status=none; touch -d @5 a"],
    ["two files are swapped", "mv a tmp; mv b a; mv tmp b"],
    ["a hard link is missing", "cp -p c tmp; mv tmp c"],
    ["two equal files are linked", "ln -f b twin"],
  ])("fails if, in the staging volume, %s", async (_, corrupt) => {
    const { copyLive, hooks, source, staging, transfer } = await prepare();
    shell(source, "echo a > a; echo b > b; echo b > twin; echo c > c; ln c link; touch -d @5 *");
    await copyLive();
    hooks.afterResponse = (operation) =>
      void (operation === "receive" && shell(staging(), corrupt));
    await expect(transfer.finish()).rejects.toThrow(
      "the copy of volume data differs from the original",
    );
  });

  test("reads no unchanged file, even if it has to repair another", async () => {
    const { copyLive, source, staging, transfer } = await prepare();
    const largeBytes = 32 * 2 ** 20;
    shell(
      source,
      `truncate -s ${largeBytes} large; ln large link; setfacl -m u:70:r large; echo 1 > small; touch -d @5 small`,
    );
    await copyLive();
    shell(source, "echo 2 > small; touch -d @5 small");
    const before = countReadBytes();
    await transfer.finish();
    expect(countReadBytes() - before).toBeLessThan(largeBytes / 2);
    expect(fs.readFileSync(join(staging(), "small"), "utf8")).toBe("2\n");
  });
});

test.runIf(isPossible).each(["before", "after"])(
  "a sparse file that appears %s the volume is measured keeps its holes",
  async (when) => {
    const { source, staging, transfer } = await prepare();
    const create = () => shell(source, "truncate -s 80M sparse; ln sparse link");
    if (when === "before") create();
    await transfer.prepare(0);
    if (when === "after") create();
    await transfer.copy();
    await transfer.finish();
    expect(fs.statSync(join(staging(), "sparse"))).toMatchObject({ blocks: 0, nlink: 2 });
  },
);
