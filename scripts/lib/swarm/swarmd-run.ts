// Helpers for swarmd runs that are expected to exit on their own, to check the output and exit status.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { type RunResult, run } from "../base/run.ts";

const swarmdPath = resolve("packages/swarmd/dist/swarmd.cjs");
/** A failing swarmd exits within a second. One that unexpectedly keeps running is killed after this timeout. */
const endTimeoutMs = 20_000;

/** A temporary directory that can be removed recursively. */
export interface TestDir {
  readonly path: string;
  remove(): void;
}

/** Creates a directory whose path is short enough to hold Unix sockets. */
export function makeTestDir(): TestDir {
  const path = mkdtempSync(join(tmpdir(), "swarmkit-e2e-"));
  return { path, remove: () => rmSync(path, { recursive: true, force: true, maxRetries: 5 }) };
}

/** Runs the built swarmd until it exits. */
export function runSwarmd(...flags: readonly string[]): Promise<RunResult> {
  return run(process.execPath, [swarmdPath, ...flags], { timeoutMs: endTimeoutMs });
}

/** Like `runSwarmd`, but drops the capabilities that let root bypass file permissions. */
export function runSwarmdUnprivileged(...flags: readonly string[]): Promise<RunResult> {
  if (process.getuid?.() !== 0) return runSwarmd(...flags);
  const powers = "-dac_override,-dac_read_search";
  const without = ["--inh-caps", powers, "--bounding-set", powers, "--"];
  const command = [process.execPath, swarmdPath, ...flags];
  return run("setpriv", [...without, ...command], { timeoutMs: endTimeoutMs });
}

/** The expected result when swarmd refuses to start: one line on stderr and nothing on stdout. */
export function swarmdRefusal(status: 1 | 2, line: string): RunResult {
  return { status, signal: undefined, stdout: "", stderr: `swarmd: error: ${line}\n` };
}

/** Returns base flags that keep all of swarmd's files in one directory. */
export function flagsIn(dir: string, name: string): readonly string[] {
  return [
    ...["--state-dir", join(dir, name)],
    ...["--listen-control-api", join(dir, `${name}.sock`)],
    ...["--listen-remote-api", "127.0.0.1:0"],
  ];
}
