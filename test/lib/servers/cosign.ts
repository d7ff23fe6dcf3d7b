// Runs real cosign against a registry on loopback, without the public Sigstore services.
import { type RunOptions, type RunResult, run, runOrThrow } from "../../../scripts/lib/base/run.ts";
import { ensureCondaProgram } from "../../../scripts/lib/debian/conda-programs.ts";

/** For each format, the flags that keep `sign` and `attest` offline. */
export const signingFlags: Readonly<Record<"bundle" | "simple", readonly string[]>> = {
  bundle: ["--signing-config", "config.sigstore", "--trusted-root", "root.sigstore"],
  simple: ["--new-bundle-format=false", "--use-signing-config=false", "--tlog-upload=false"],
};

export class Cosign {
  readonly #program: string;
  readonly #options: RunOptions;

  private constructor(program: string, directory: string) {
    this.#program = program;
    // Only loopback bypasses the proxy, which does not exist.
    const environment = {
      ...process.env,
      COSIGN_PASSWORD: "",
      HTTPS_PROXY: "http://127.0.0.1:1",
      HOME: directory,
      DOCKER_CONFIG: directory,
    };
    this.#options = { cwd: directory, environment };
  }

  /** The directory has the registry's credentials, and receives the keys. */
  static async prepare(directory: string): Promise<Cosign> {
    const cosign = new Cosign(await ensureCondaProgram("cosign"), directory);
    await cosign.mustRun("signing-config", "create", "--out", "config.sigstore");
    await cosign.mustRun("trusted-root", "create", "--out", "root.sigstore");
    return cosign;
  }

  run(...words: readonly string[]): Promise<RunResult> {
    return run(this.#program, words, this.#options);
  }

  mustRun(...words: readonly string[]): Promise<RunResult> {
    return runOrThrow(this.#program, words, this.#options);
  }
}
