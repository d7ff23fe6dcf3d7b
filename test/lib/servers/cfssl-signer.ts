import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  type Authority,
  createRootAuthority,
} from "../../../packages/swarmd/src/shell/tls/x509.ts";
import { freePort } from "../../../scripts/lib/swarm/local-swarm.ts";

const program = resolve("test/lib/servers/cfssl-signer-program.ts");

/** An external CA in a separate process that tests can start and stop. */
export class CfsslSigner {
  readonly root: Authority;
  readonly rootPath: string;
  readonly keyPath: string;
  readonly url: string;
  readonly #directory: string;
  readonly #port: number;
  #child: ChildProcess | undefined;

  private constructor(directory: string, port: number) {
    this.#directory = directory;
    this.#port = port;
    this.root = createRootAuthority(Date.now());
    this.rootPath = join(directory, "root.crt");
    this.keyPath = join(directory, "root.key");
    this.url = `https://localhost:${port}/sign`;
  }

  /** Creates the root certificate without starting the server. */
  static async create(parent: string): Promise<CfsslSigner> {
    const directory = join(parent, "signer");
    mkdirSync(directory);
    // A manager needs the URL before the server starts, so the server cannot bind port 0.
    const signer = new CfsslSigner(directory, await freePort());
    writeFileSync(signer.rootPath, signer.root.certificatePem);
    writeFileSync(signer.keyPath, signer.root.key.export({ type: "pkcs8", format: "pem" }));
    return signer;
  }

  async start(): Promise<void> {
    const words = ["--conditions=@swarmkit/source", program, this.#directory, String(this.#port)];
    const child = spawn(process.execPath, words, { stdio: ["ignore", "pipe", "inherit"] });
    this.#child = child;
    await new Promise<void>((done, fail) => {
      child.stdout?.once("data", () => done());
      child.once("exit", (code) => fail(new Error(`the signer ended with status ${code}`)));
    });
  }

  async stop(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child === undefined) return;
    const ended = new Promise((done) => child.once("exit", done));
    if (child.kill("SIGKILL")) await ended;
  }
}
