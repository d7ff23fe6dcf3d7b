// A user's machine: a Docker Engine outside the swarm, a project directory, and swarmctl.
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type RunResult, run } from "../base/run.ts";
import { ensureTestImage } from "../images/test-image.ts";
import type { LocalNode } from "../swarm/local-node.ts";
import { toNodeCommand } from "../swarm/local-swarm.ts";
import { GoEngine } from "./go-engine.ts";

export class Workstation {
  readonly engine: GoEngine;
  readonly project: string;

  private constructor(engine: GoEngine) {
    this.engine = engine;
    this.project = join(engine.path, "project");
    mkdirSync(this.project);
  }

  static async start(): Promise<Workstation> {
    const engine = new GoEngine({ name: "workstation" });
    await engine.start();
    await ensureTestImage(engine.socketPath);
    return new Workstation(engine);
  }

  write(files: Readonly<Record<string, string | Uint8Array>>): void {
    for (const [name, content] of Object.entries(files)) {
      const path = join(this.project, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content);
    }
  }

  /** Builds an image that serves these files over HTTP, with one layer for each. */
  async build(name: string, files: Readonly<Record<string, string | Uint8Array>>): Promise<void> {
    const copies = Object.keys(files).map((file) => `COPY ${file} /www/\n`);
    this.write({ ...files, Dockerfile: `FROM swarmkit-test:latest\n${copies.join("")}` });
    await this.engine.docker("build", "--tag", name, this.project);
  }

  ctl(manager: LocalNode, line: string): Promise<RunResult> {
    const { words, environment } = this.#toCommand(manager, line);
    return run(process.execPath, words, {
      environment,
      cwd: this.project,
      timeoutMs: 180_000,
    });
  }

  spawnCtl(manager: LocalNode, line: string): ChildProcessWithoutNullStreams {
    const { words, environment } = this.#toCommand(manager, line);
    return spawn(process.execPath, words, { env: environment, cwd: this.project });
  }

  #toCommand(manager: LocalNode, line: string): ReturnType<typeof toNodeCommand> {
    const { words, environment } = toNodeCommand(manager, line.split(" "));
    return {
      words,
      environment: { ...environment, DOCKER_HOST: `unix://${this.engine.socketPath}` },
    };
  }
}
