// An operator's workstation, with swarmctl installed as it would be from a release, for managing the test hosts.
import { type ChildProcess, spawn } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DebianHosts } from "../../../scripts/debian-hosts/debian-hosts.ts";
import { readSmallTree } from "../../../scripts/debian-hosts/small-release.ts";
import { type RunResult, run } from "../../../scripts/lib/base/run.ts";
import type { TreeFile } from "../../../scripts/release/install-tree.ts";
import { writeTree } from "../../../scripts/release/write-tree.ts";

const timeoutMs = 600_000;

export class Operator {
  readonly #dir: string;
  readonly #environment: NodeJS.ProcessEnv;

  private constructor(dir: string, environment: NodeJS.ProcessEnv) {
    this.#dir = dir;
    this.#environment = environment;
  }

  /** Installs the programs, which must already be built, or the unpacked archive in `release` if given. */
  static async install({ sshDir }: DebianHosts, release?: string): Promise<Operator> {
    const dir = mkdtempSync(join(tmpdir(), "swarmkit-operator-"));
    const { PATH } = process.env;
    const operator = new Operator(dir, {
      PATH: `${sshDir}:${PATH}`,
      HOME: dir,
      TMPDIR: dir,
    });
    if (release === undefined) await operator.installBuilt();
    else cpSync(release, dir, { recursive: true });
    return operator;
  }

  /** Where swarmctl keeps its temporary files. */
  get temporaryDirectory(): string {
    return this.#dir;
  }

  /** Runs swarmctl with `input` as its standard input. */
  async run(words: readonly string[], input = ""): Promise<RunResult> {
    return await run(this.#program, words, { environment: this.#environment, input, timeoutMs });
  }

  /** Runs a shell script that has swarmctl on its PATH, and stops at the first command that fails. */
  async runScript(script: string): Promise<RunResult> {
    const PATH = `${join(this.#dir, "bin")}:${this.#environment["PATH"]}`;
    return await run("sh", ["-ec", script], {
      environment: { ...this.#environment, PATH },
      timeoutMs,
    });
  }

  /** Starts swarmctl without waiting for it to exit. */
  start(words: readonly string[]): ChildProcess {
    return spawn(this.#program, words, { env: this.#environment, stdio: "pipe" });
  }

  /** Simulates a different release by reinstalling the built programs with `text` prepended to swarmd's code. */
  async changeRelease(text: string): Promise<void> {
    await this.installBuilt();
    const path = join(this.#dir, "lib/swarmkit/swarmd.cjs");
    const [first = "", ...lines] = readFileSync(path, "utf8").split("\n");
    writeFileSync(path, [first, text, ...lines].join("\n"));
  }

  remove(): void {
    rmSync(this.#dir, { recursive: true, force: true });
  }

  /** Replaces the installed release with the built programs, by default without a real Node. */
  async installBuilt(tree?: readonly TreeFile[]): Promise<void> {
    writeTree(this.#dir, tree ?? (await readSmallTree()));
  }

  get #program(): string {
    return join(this.#dir, "bin/swarmctl");
  }
}
