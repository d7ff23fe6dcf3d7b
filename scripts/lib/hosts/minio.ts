// An S3 server for backups: MinIO from conda-forge, with its update check turned off.
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { hash } from "node:crypto";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { run, waitUntil } from "../base/run.ts";
import { ensureCondaProgram } from "../debian/conda-programs.ts";

export interface MinioOptions {
  /** The command prefix that runs a program on the server's machine. */
  readonly launcher: readonly string[];
  readonly address: string;
  readonly port?: number;
  readonly directory: string;
}

export const minioCredentials = {
  AWS_ACCESS_KEY_ID: "backup-user",
  AWS_SECRET_ACCESS_KEY: "backup-secret-7f3a",
} as const;

export class Minio {
  readonly #options: MinioOptions;
  #process: ChildProcess | undefined;

  constructor(options: MinioOptions) {
    this.#options = options;
  }

  /** Returns the restic location of a bucket. */
  locate(bucket: string): string {
    return `s3:${this.#url}/${bucket}`;
  }

  /** Stores an object. `path` starts with the bucket. */
  async put(path: string, content: string | Uint8Array): Promise<void> {
    await this.request("PUT", path, content);
  }

  /** Returns the response's body. */
  async request(method: string, path: string, content: string | Uint8Array = ""): Promise<Buffer> {
    const { AWS_ACCESS_KEY_ID: user, AWS_SECRET_ACCESS_KEY: password } = minioCredentials;
    const [program = "", ...words] = [
      ...[...this.#options.launcher, "curl", "-fsS", "--noproxy", "*", "-X", method],
      ...["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", `${user}:${password}`],
      ...["--header", `x-amz-content-sha256: ${hash("sha256", content)}`],
      ...["--header", "content-type: application/octet-stream", "--data-binary", "@-"],
    ];
    const running = promisify(execFile)(program, [...words, `${this.#url}/${path}`], {
      encoding: "buffer",
      maxBuffer: Infinity,
    });
    running.child.stdin?.end(content);
    return (await running).stdout;
  }

  async start(): Promise<void> {
    const { launcher, directory } = this.#options;
    mkdirSync(directory, { recursive: true });
    const server = [await ensureCondaProgram("minio"), "server", "--quiet"];
    const flags = ["--address", new URL(this.#url).host, "--certs-dir", join(directory, ".certs")];
    const tied = ["setpriv", "--pdeathsig", "KILL"];
    const [program = "", ...words] = [...launcher, ...tied, ...server, ...flags, directory];
    const env = {
      PATH: process.env["PATH"],
      HOME: directory,
      MINIO_UPDATE: "off",
      MINIO_BROWSER: "off",
      MINIO_ROOT_USER: minioCredentials.AWS_ACCESS_KEY_ID,
      MINIO_ROOT_PASSWORD: minioCredentials.AWS_SECRET_ACCESS_KEY,
    };
    this.#process = spawn(program, words, { env, stdio: "ignore" });
    const probe = [
      ...launcher,
      "curl",
      "-fs",
      "--noproxy",
      "*",
      `${this.#url}/minio/health/cluster`,
    ];
    const isReady = async (): Promise<true | undefined> =>
      (await run(probe[0] ?? "", probe.slice(1))).status === 0 || undefined;
    await waitUntil(isReady, { what: "MinIO to start", timeoutMs: 60_000 });
  }

  async kill(): Promise<void> {
    const child = this.#process;
    this.#process = undefined;
    if (child?.kill("SIGKILL")) await once(child, "exit");
  }

  get #url(): string {
    return `http://${this.#options.address}:${this.#options.port ?? 9000}`;
  }
}
