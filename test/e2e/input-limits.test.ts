// The built swarmctl applies its limits to the bytes that it reads, and stays within a memory limit while it does.
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import { LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

const swarmctlPath = resolve("packages/swarmctl/dist/swarmctl.cjs");
const dir = makeTestDir();
// Before it reads a file for a service or a secret, swarmctl asks the swarm whether the path has been lent.
const swarm = new LocalSwarm({ directory: dir.path, flags: ["--executor", "fake"] });
let controlSocket: string;

beforeAll(async () => {
  ({ controlSocket } = await swarm.startManager());
});

afterAll(async () => {
  await swarm.stopAll();
  dir.remove();
});

const head = "services: {a: {image: box}}\nx-a:";

/** Runs a shell command, in which `$0` is swarmctl and `file` has the text. Node itself needs over half of the default limit. */
function runLimited(command: string, text: string, kibibytesMax = 1_000_000) {
  writeFileSync(join(dir.path, "file"), text);
  const script = `ulimit -d ${kibibytesMax}; export SWARM_SOCKET=${controlSocket}; ${command}`;
  return run("sh", ["-c", script, swarmctlPath], { cwd: dir.path, timeoutMs: 300_000 });
}

test.each([
  "$0 stack config -f file",
  "$0 stack config -f - < file",
  "cat file | $0 stack config -f /dev/stdin",
])("%s accepts 16 MiB and no more", async (command) => {
  const largest = `${head} 1\n#`.padEnd(16 * 2 ** 20, "x");
  expect(await runLimited(command, largest)).toMatchObject({ status: 0, stderr: "" });
  expect(await runLimited(command, `${largest}x`)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining("(16 MiB), the limit for a Compose file"),
  });
});

test.each([
  ["stack config -f /dev/zero", "a Compose file"],
  ["stack config -f file --env-file /dev/zero", "an env file"],
  ["service create --name a --env-file /dev/zero box", "an env file"],
  ["up --inventory - < /dev/zero", "an inventory file"],
  ["secret create a /dev/zero", "a secret must be smaller"],
  ["stack config $(for n in $(seq 20); do ln -sf /dev/zero z$n; echo -f z$n; done)", "all files"],
])("%s stops at its limit", async (words, limit) => {
  expect(await runLimited(`$0 ${words}`, head)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(limit),
  });
});

test.each([
  ["a block list", `\n${"- a\n".repeat(3_900_000)}`, "more than 1000000 values"],
  ["brackets", ` ${"[".repeat(16_000_000)}`, "nested more than 100 levels"],
  ["blank lines in a string", ` |\n a${"\n".repeat(16_000_000)} b`, "more than 8388608 lines"],
  ["commas", ` [${",".repeat(16_000_000)}]`, "unexpected text"],
])("a file full of %s is rejected in little memory", async (_, body, why) => {
  expect(await runLimited("$0 stack config -f file", head + body)).toMatchObject({
    status: 1,
    stderr: expect.stringContaining(why),
  });
});

test("the value limit applies across all files, before the last one is parsed", async () => {
  writeFileSync(join(dir.path, "first"), `${head} [${"a,".repeat(1000)}]`);
  const text = `${head} [${"a,".repeat(999_500)}@`;
  expect(await runLimited("$0 stack config -f first -f file", text)).toMatchObject({
    status: 1,
    stderr: expect.stringMatching(/^Error: file:2:\d+: .* more than 1000000 values/),
  });
});

// Reading ten times as much takes over a minute.
test.each([
  ["values", "-f file", head + repeat((n) => `\n k${n}: v #`)],
  ["variables", `-f small ${"--env-file file ".repeat(5)}`, repeat((n) => `V${n}=\n`)],
])("a tenth of the most %s that the limits allow fits in a small heap", async (_, flags, text) => {
  writeFileSync(join(dir.path, "small"), head);
  const command = `NODE_OPTIONS=--max-old-space-size=130 $0 stack config ${flags} > /dev/null`;
  expect(await runLimited(command, text)).toMatchObject({ status: 0, stderr: "" });
});

test.each([
  ["comments", "\n#".repeat(8_000_000)],
  ["blank lines", "\n".repeat(16_000_000)],
  ["blank lines in a string", ` |\n a${"\n".repeat(8_388_000)} b`],
])("a file with the most %s that the limits allow is accepted", async (_, body) => {
  const command = "$0 stack config -f file > /dev/null";
  expect(await runLimited(command, head + body, 2_000_000)).toMatchObject({
    status: 0,
    stderr: "",
  });
});

function repeat(toLine: (n: number) => string): string {
  return Array.from({ length: 100_000 }, (_, n) => toLine(n)).join("");
}
