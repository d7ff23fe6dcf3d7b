// The user's own Docker, through its CLI, which knows their contexts, builders and credentials.

import { execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import type { BuildPaths } from "@swarmkit/spec/compose";
import { CliError } from "../base/errors.ts";
import { isWindows } from "../base/windows.ts";
import { readSavedImage, type SavedImage, type SavedPlatforms } from "./saved-image.ts";
import { chooseTar } from "./tar-dialect.ts";

export interface BuildCommand {
  /** The arguments of `docker build`. */
  readonly words: readonly string[];
  readonly paths: BuildPaths;
  readonly input: string;
  /** Added to the environment, which keeps the values out of the process list. */
  readonly variables: Readonly<Record<string, string>>;
  /** Whether the build uses the result of an earlier one, which is only in the engine. */
  readonly usesLocalImages: boolean;
}

export interface BuildOptions {
  /** Receives Docker's output, which otherwise goes to stderr. */
  readonly onOutput?: ((text: string) => void) | undefined;
  readonly signal: AbortSignal;
}

/** All methods throw CliError. */
export interface LocalEngine {
  /** Returns the result of this very build, which the caller must discard. */
  build(command: BuildCommand, options: BuildOptions): Promise<SavedImage>;
  /** Copies an image to temporary files. The caller must discard it. */
  save(name: string, signal: AbortSignal): Promise<SavedPlatforms>;
}

export const localEngine: LocalEngine = { build, save };

const outputCharactersMax = 4000;
const shortCommandMsMax = 60_000;

/**
 * The image's own tag may still name an earlier build, or already a concurrent one, so the result gets a unique tag too.
 * `--iidfile` is no substitute: with some versions of Buildx and image stores, it writes a digest that the engine does not know.
 */
async function build(command: BuildCommand, options: BuildOptions): Promise<SavedImage> {
  const tag = `swarmctl-build:${randomUUID()}`;
  try {
    await runBuild(
      {
        ...command,
        words: [`--tag=${tag}`, ...(await chooseBuildxFlags(command)), ...command.words],
      },
      options,
    );
    // A build is for one platform.
    return (await save(tag, options.signal))[0];
  } catch (error) {
    if (!(error instanceof CliError) || error.kind !== "not-found") throw error;
    throw new CliError("failed", {
      what: "docker build failed",
      why: "the builder did not load the image into your Docker Engine",
      remedy: "use another builder; 'docker buildx ls' lists them",
    });
  } finally {
    await askDocker("image", "rm", tag);
  }
}

/** Only the engine's own builder shares its images. Other builders need `--load`, which Docker rejects without Buildx. */
async function chooseBuildxFlags({ usesLocalImages }: BuildCommand): Promise<readonly string[]> {
  if (!/^\s+--load\b/m.test(await askDocker("build", "--help"))) return [];
  // Any other builder would look for the earlier result in a registry. The engine's has the name of its context.
  const builder = usesLocalImages ? (await askDocker("context", "show")).trim() : "";
  return builder === "" ? ["--load"] : ["--load", `--builder=${builder}`];
}

/** Returns the output. A failure is ignored, because the build reports any problem with Docker. */
function askDocker(...words: readonly string[]): Promise<string> {
  return new Promise((resolve) => {
    execFile("docker", words, { timeout: shortCommandMsMax }, (_, stdout) => resolve(stdout));
  });
}

async function runBuild(
  { input, variables, words }: BuildCommand,
  { onOutput, signal }: BuildOptions,
): Promise<void> {
  const output = onOutput ? "pipe" : process.stderr;
  const child = spawn("docker", ["build", ...words], {
    env: { ...process.env, ...variables },
    stdio: ["pipe", output, output],
    signal,
  });
  child.stdin?.on("error", () => undefined).end(input);
  for (const stream of [child.stdout, child.stderr])
    if (onOutput) stream?.setEncoding("utf8").on("data", onOutput);
  const failure = await findFailure(child, signal);
  if (failure === undefined) return;
  throw new CliError("failed", {
    what: "docker build failed",
    why: failure,
    remedy: (await isEngineDenied())
      ? "your user cannot use Docker Engine; run 'sudo usermod -aG docker $USER' and log in again, or repeat the command with sudo"
      : "fix the build and deploy again",
  });
}

/** The build's output is not always captured, and its steps can print anything. */
function isEngineDenied(): Promise<boolean> {
  return new Promise((resolve) => {
    execFile("docker", ["version"], { timeout: shortCommandMsMax }, (error, _, stderr) =>
      resolve(error !== null && /permission denied.*docker\.sock/i.test(stderr)),
    );
  });
}

async function save(name: string, signal: AbortSignal): Promise<SavedPlatforms> {
  const directory = await mkdtemp(join(tmpdir(), "swarmctl-image-"));
  const discard = (): Promise<void> => rm(directory, { recursive: true, force: true });
  try {
    const tar = spawn(chooseTar().program, ["-xf-"], {
      cwd: directory,
      stdio: ["pipe", "ignore", "pipe"],
      signal,
    });
    const docker = spawn("docker", ["image", "save", name], {
      stdio: ["ignore", isWindows ? "pipe" : tar.stdin, "pipe"],
      signal,
    });
    // On Windows, this end of tar's pipe is in overlapped mode, which other programs do not expect.
    if (docker.stdout === null) tar.stdin.destroy();
    else pipeline(docker.stdout, tar.stdin, () => undefined);
    const [saving, unpacking] = await Promise.all([
      findFailure(docker, signal),
      findFailure(tar, signal),
    ]);
    // If tar fails first, Docker reports only a broken pipe.
    const isTar =
      unpacking !== undefined &&
      (saving === undefined ||
        /broken pipe|pipe (?:is being closed|has been ended)|SIGPIPE/.test(saving));
    if (isTar)
      throw cannotRead(
        "failed",
        name,
        unpacking,
        `make room for the image in ${tmpdir()}, or set ${isWindows ? "%TEMP%" : "$TMPDIR"}`,
      );
    if (saving === undefined) return await readSavedImage(directory, name, discard);
    const isMissing = /No such image|reference does not exist/i.test(saving);
    throw isMissing
      ? cannotRead(
          "not-found",
          name,
          "your Docker Engine does not have it",
          "build or pull it first",
        )
      : cannotRead("failed", name, saving, "check that 'docker image ls' works on this machine");
  } catch (error) {
    await discard();
    throw error;
  }
}

/** Returns the last line of the output, or how the program ended. Undefined if it succeeded. */
async function findFailure(
  child: ReturnType<typeof spawn>,
  signal: AbortSignal,
): Promise<string | undefined> {
  let output = "";
  child.stdout?.resume();
  child.stderr?.setEncoding("utf8").on("data", (text: string) => {
    output = (output + text).slice(-outputCharactersMax);
  });
  try {
    const [status, signalName] = await once(child, "close");
    if (status === 0) return undefined;
    return output.trim().split("\n").at(-1) || `it exited with ${signalName ?? `status ${status}`}`;
  } catch {
    if (!signal.aborted) return `${child.spawnfile} is not installed on this machine`;
    throw new CliError("interrupted", {
      what: "interrupted",
      why: "the image is not ready",
      remedy: "nothing was changed",
    });
  }
}

function cannotRead(
  kind: "failed" | "not-found",
  name: string,
  why: string,
  remedy: string,
): CliError {
  return new CliError(kind, { what: `cannot read image ${name}`, why, remedy });
}
