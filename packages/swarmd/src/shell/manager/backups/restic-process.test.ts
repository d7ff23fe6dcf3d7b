// A shell script stands in for restic: like restic, it saves whatever it has read as soon as its input ends.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { makeTempDir } from "../raft/testing/temp-dir.ts";
import { type ResticCall, runRestic } from "./restic-process.ts";

const saves = 'cat > "$1.partial" && mv "$1.partial" "$1"';

let dir: ReturnType<typeof makeTempDir>;
const snapshot = () => join(dir.path, "snapshot");
const environment = () => ({ PATH: `${dir.path}:/usr/bin:/bin` });

beforeEach(() => {
  dir = makeTempDir();
});
afterEach(() => dir.remove());

function install(script: string): void {
  writeFileSync(join(dir.path, "restic"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

function run(script: string, call: Partial<ResticCall> = {}): Promise<string> {
  install(script);
  const defaults = { words: [snapshot()], idleMs: 600_000, signal: new AbortController().signal };
  return text(runRestic({ ...defaults, ...call }, environment()));
}

async function* produce(error?: Error) {
  yield Buffer.from("data");
  if (error) throw error;
}

async function* endless() {
  for (;;) yield Buffer.alloc(65_536);
}

test("saves a complete input", async () => {
  await run(saves, { input: produce() });
  expect(readFileSync(snapshot(), "utf8")).toBe("data");
});

test("saves nothing if the producer fails, and reports the producer's error", async () => {
  await expect(run(saves, { input: produce(new Error("lost")) })).rejects.toThrow("lost");
  expect(existsSync(snapshot())).toBe(false);
});

test("reports restic's error if it exits while there is more input", async () => {
  const failing = run("echo 'Fatal: wrong password' >&2; exit 1", { input: endless() });
  await expect(failing).rejects.toThrow(/^wrong password$/);
});

test("does not take a slow consumer for a stall", async () => {
  install("echo data");
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => vi.useRealTimers());
  const output = runRestic(
    { words: [], idleMs: 1000, signal: new AbortController().signal },
    environment(),
  );
  await output.next();
  vi.advanceTimersByTime(5000);
  expect(await output.next()).toMatchObject({ done: true });
});

const retry = (name: string): string =>
  `echo 'Save(<data/${name}>) returned error, retrying after 1s: 503' >&2;`;

test("times the retries of each request separately", async () => {
  const passing = [..."abcabc"].map(retry).join("");
  expect(await run(`${passing} echo saved`, { retryMs: 0 })).toBe("saved\n");
  const failing = run(`${passing}${retry("b")} sleep 600`, { retryMs: 0 });
  await expect(failing).rejects.toThrow("Save(<data/b>) returned error: 503");
});

test("reports the error that precedes a stack trace", async () => {
  const trace = [
    "blob not removed, server response: 403 Forbidden (403)",
    "github.com/restic/restic/internal/backend/rest.(*Backend).Remove",
    "\tgithub.com/restic/restic/internal/backend/rest/rest.go:387",
    "runtime.goexit",
    "\truntime/asm_amd64.s:1594",
  ];
  await expect(run(`echo '${trace.join("\n")}' >&2; exit 1`)).rejects.toThrow(/^blob .*403\)$/);
});

test("ends a command that makes no progress", async () => {
  await expect(run("sleep 600", { idleMs: 100 })).rejects.toThrow("no progress");
});

test.each([
  [
    "with",
    `(async function* () { yield Buffer.from("data"); await new Promise(() => {}); })()`,
    saves,
  ],
  ["without", "undefined", 'sleep 600; : > "$1"'],
])(
  "kills restic %s input, before it saves anything, if swarmd is killed",
  async (_, input, script) => {
    // The FIFO has a writer for as long as any process of the command lives.
    const fifo = join(dir.path, "fifo");
    await once(spawn("mkfifo", [fifo]), "exit");
    install(`exec 7> ${fifo}; echo started >&7; ${script}`);
    const program = `import { runRestic } from ${JSON.stringify(import.meta.resolve("./restic-process.ts"))};
    const call = { words: [process.argv[1]], input: ${input}, idleMs: 60000, signal: new AbortController().signal };
    for await (const _ of runRestic(call, ${JSON.stringify(environment())}));`;
    const swarmd = spawn(process.execPath, ["--input-type=module", "-e", program, snapshot()]);
    const { stdout } = spawn("cat", [fifo]);
    await once(stdout, "data");
    swarmd.kill("SIGKILL");
    await once(stdout, "end");
    expect(existsSync(snapshot())).toBe(false);
  },
);
