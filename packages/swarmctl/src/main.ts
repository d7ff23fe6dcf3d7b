// The entry point of swarmctl. Builds the real `World`, runs the program and sets the exit code.

import { setTimeout } from "node:timers/promises";
import { isatty } from "node:tty";
import { isDeepStrictEqual } from "node:util";
import type { ByteOutput } from "./base/byte-output.ts";
import { CliError } from "./base/errors.ts";
import { isWindows, refuseOnWindows } from "./base/windows.ts";
import { ContextStore, findSettingsDir } from "./client/contexts/context-store.ts";
import { readHost } from "./client/contexts/find-place.ts";
import { startEarly } from "./client/contexts/start-early.ts";
import type { ControlClient } from "./client/control-client.ts";
import type { ConnectOptions } from "./client/ssh/connect-options.ts";
import type { KnownSwarm, ManagerPlace } from "./client/ssh/manager-place.ts";
import { openTunnel, type Tunnel } from "./client/ssh/open-tunnel.ts";
import type { InputReader } from "./local/input-reader.ts";
import type { ShowTop, Terminal, World } from "./operations/command/world.ts";

// Windows would otherwise prefer a git.exe or docker.exe in the working directory, which may come from someone else.
if (isWindows) process.env["NoDefaultCurrentDirectoryInExePath"] = "1";

const words: readonly string[] = process.argv.slice(2);
const contexts = new ContextStore(findSettingsDir(process.env));
let earlyTunnel = isWindows ? undefined : startEarly(words, process.env, contexts);

/** Avoids process.stdin, which is slow to initialize and which few commands read. */
const isInputTerminal = isatty(0);

/** Provided by the bundle's launcher. Saves the compile cache for the next start. */
declare const keepCompiled: (() => Promise<void>) | undefined;

const interruption = new AbortController();
/** By the time a command connects, most of the commonly used code has been compiled. */
let hasConnected = false;
let inputReader: InputReader | undefined;

const world: World = {
  environment: process.env,
  signal: interruption.signal,
  columns: process.stdout.columns ?? 80,
  terminal: findTerminal(),
  showTop: findScreen(),
  serveWeb: async (options) => await (await loadWeb()).runWeb(options, interruption.signal),
  serveTeam: async (options) => await (await loadWeb()).runTeam(options, interruption.signal),
  listenTcp: async (address, serve) =>
    await (await import("./local/tcp-listener.ts")).listenTcp(address, serve),
  now: () => Date.now(),
  random: () => Math.random(),
  pause: async (delayMs, signal) => {
    // Node fires a timer immediately if its delay exceeds 32 bits.
    const timer = setTimeout(Math.min(Math.max(0, delayMs), 2 ** 31 - 1), undefined, { signal });
    await timer.catch(() => undefined);
  },
  writeOutput: (text) => void process.stdout.write(text),
  writeError: (text) => void process.stderr.write(text),
  outputs: {
    stdout: toByteOutput(process.stdout),
    stderr: toByteOutput(process.stderr),
    watchFailure: (listener) => {
      process.stdout.off("error", exitOnOutputError).on("error", listener);
      process.stderr.on("error", listener);
    },
  },
  createFile: async (path, options) => {
    const { createFile } = await import("./local/create-file.ts");
    return await createFile(path, options);
  },
  dir: process.cwd(),
  contexts,
  findFile: async (path, kind) => (await openInputReader()).findFile(path, kind),
  findHost: async () => {
    const { ShellHost } = await import("./hosts/shell-host.ts");
    return new ShellHost(interruption.signal);
  },
  describeCommit: async (dir) => (await import("./local/git-commit.ts")).describeCommit(dir),
  openLocalEngine: async () => (await import("./local/local-engine.ts")).localEngine,
  buildOwnImage: async () =>
    (await import("./local/own-image.ts")).buildOwnImage(process.argv[1] ?? ""),
  openLocalFiles: async () => (await import("./local/local-files.ts")).localFiles,
  openKeyboard: async () => {
    const { openKeyboard } = await import("./commands/program/keyboard.ts");
    return openKeyboard();
  },
  hosts: {
    run: async (target, script) => {
      const { runScript } = await import("./client/ssh/run-script.ts");
      return await runScript(target, script, interruption.signal);
    },
    findLocal: async () => (await import("./hosts/execute/local-host.ts")).localHost,
    tryManager: async (place) =>
      (await import("./client/ssh/run-script.ts")).tryManager(place, interruption.signal),
    readPackage: async (path) => {
      const { readPackage } = await import("./hosts/execute/host-package.ts");
      return await readPackage(path);
    },
    openRelease: async (source) => {
      const { openRelease } = await import("./hosts/execute/served-release.ts");
      const { signal } = interruption;
      const program = process.argv[1] ?? "";
      return await openRelease(source, { program, environment: process.env, signal });
    },
    findOwnPackages: async () => {
      const { findOwnPackages } = await import("./hosts/execute/host-package.ts");
      return await findOwnPackages(process.argv[1] ?? "");
    },
  },
  confirm: isInputTerminal && process.stderr.isTTY ? confirm : undefined,
  readInput: async (path, kind) => (await openInputReader()).readInput(path, kind),
  findRegistryAuth: async (registry) => {
    const { findRegistryAuth } = await import("./local/docker-login.ts");
    const { signal } = interruption;
    const warn = (text: string): void => void process.stderr.write(text);
    return await findRegistryAuth(registry, { environment: process.env, signal, warn });
  },
  connect,
};

function loadWeb(): Promise<typeof import("./ui/web/server/run-web.ts")> {
  return import("./ui/web/server/run-web.ts").catch(missingPart("web UI", "swarmctl-web.mjs"));
}

async function openInputReader(): Promise<InputReader> {
  const { InputReader } = await import("./local/input-reader.ts");
  inputReader ??= new InputReader(interruption.signal);
  return inputReader;
}

function findTerminal(): Terminal | undefined {
  const { stderr } = process;
  if (!stderr.isTTY || process.env["TERM"] === "dumb") return undefined;
  // The user can resize the window. Some terminals report no size, or a size of 0.
  return {
    get columns(): number {
      return stderr.columns || 80;
    },
    get rows(): number {
      return stderr.rows || 24;
    },
  };
}

function findScreen(): ShowTop | undefined {
  const isTerminal = isInputTerminal && process.stdout.isTTY;
  if (!isTerminal || process.env["TERM"] === "dumb") return undefined;
  return async (options) => {
    const { runTop } = await import("./ui/terminal/run-top.tsx").catch(
      missingPart("terminal UI", "swarmctl-ui.mjs"),
    );
    const { stdin, stdout, env } = process;
    const props = { ...options, stdin, stdout, now: world.now, hasColor: !env["NO_COLOR"] };
    return await runTop(props, interruption.signal);
  };
}

async function confirm(question: string, byDefault = false): Promise<boolean> {
  const { createInterface } = await import("node:readline/promises");
  const { stdin: input, stderr: output } = process;
  const reader = createInterface({ input, output });
  try {
    const choices = byDefault ? "[Y/n]" : "[y/N]";
    const answer = await reader.question(`${question} ${choices} `, {
      signal: interruption.signal,
    });
    if (byDefault) return !/^no?$/i.test(answer.trim());
    return /^y(?:es)?$/i.test(answer.trim());
  } catch {
    // An interrupt counts as no, unless that would be a choice against the default.
    if (byDefault) interruption.abort();
    return false;
  } finally {
    reader.close();
  }
}

async function connect({ place, ...options }: ConnectOptions): Promise<ControlClient> {
  if (place.address === undefined) refuseOnWindows("cannot connect to a manager", "connection");
  hasConnected = true;
  const { context, swarm } = place;
  if (swarm === undefined) return await connectToOne(place, {}, options);
  const { createFailoverClient } = await import("./client/failover/failover-client.ts");
  return createFailoverClient(swarm, {
    ...options,
    open: async (url, known, limits) =>
      await connectToOne(readHost(context ?? "", url), known, limits),
    remember: (known) => context !== undefined && contexts.remember(context, known),
    tell: options.mayAsk ? options.tell : undefined,
  });
}

async function connectToOne(
  { address, socketPath, ssh }: ManagerPlace,
  { ca = "", key }: Partial<KnownSwarm>,
  options: Omit<ConnectOptions, "place">,
): Promise<ControlClient> {
  if (address !== undefined) {
    const { connectOverTls } = await import("./client/tls/connect-over-tls.ts");
    return connectOverTls({ address, ca, key }, options);
  }
  if (ssh === undefined) {
    const { createGrpcClient } = await import("./client/grpc-client.ts");
    return createGrpcClient({ ...options, socketPath });
  }
  const { connectOverSsh } = await import("./client/ssh/connect-over-ssh.ts");
  const tunnel = takeEarlyTunnel({ socketPath, ssh }) ?? openTunnel({ socketPath, ssh }, options);
  return await connectOverSsh(tunnel, options);
}

/** Returns the early tunnel if it leads to this manager, and otherwise closes it. */
function takeEarlyTunnel(place: ManagerPlace): Tunnel | undefined {
  const tunnel = earlyTunnel;
  earlyTunnel = undefined;
  if (isDeepStrictEqual(tunnel?.place, place)) return tunnel;
  tunnel?.close();
  return undefined;
}

/** Each UI is a separate bundle, because no other command needs it. */
function missingPart(name: string, file: string): (error: unknown) => never {
  return (error) => {
    const why = error instanceof Error ? error.message : String(error);
    const remedy = `install ${file} in the same directory as swarmctl`;
    throw new CliError(
      "failed",
      { what: `cannot load the ${name}`, why, remedy },
      { cause: error },
    );
  };
}

function toByteOutput(stream: NodeJS.WriteStream): ByteOutput {
  return {
    isTerminal: stream.isTTY === true,
    write: (bytes) => new Promise((resolve) => stream.write(bytes, () => resolve())),
  };
}

function exitOnOutputError(error: NodeJS.ErrnoException): void {
  // EPIPE means that the reader, such as `head`, has all the output it wants.
  if (error.code === "EPIPE") process.exit(0);
  // Fail loudly, so that truncated output is not mistaken for complete output.
  process.stderr.write(`Error: cannot write the output: ${error.message}\n`, () => {
    process.exit(1);
  });
}

process.stdout.on("error", exitOnOutputError);

// Handle only the first Ctrl-C. A second one terminates the process.
process.once("SIGINT", () => interruption.abort());
// CI systems cancel a job with SIGTERM. Nobody is there to repeat it for a command that is stuck.
const terminationMsMax = 10_000;
process.once("SIGTERM", async () => {
  interruption.abort();
  await setTimeout(terminationMsMax, undefined, { ref: false });
  process.kill(process.pid, "SIGTERM");
});

// If a command waits for something that can no longer happen, Node would exit with code 0 and no output.
process.once("beforeExit", () => {
  if (process.exitCode !== undefined) return;
  process.stderr.write("Error: the command stopped without a result; please report this bug\n");
  process.exitCode = 1;
});

// Load the rest of the program while ssh is connecting.
void import("./commands/program/program.ts").then(async ({ runProgram }) => {
  process.exitCode = await runProgram(words, world);
  // Close the early tunnel if the command never used it.
  earlyTunnel?.close();
  if (hasConnected && typeof keepCompiled === "function") await keepCompiled();
  // Exit explicitly, because Node would otherwise wait for connections to close.
  if (isWritten(process.stdout) && isWritten(process.stderr)) process.exit();
});

function isWritten({ errored, writableLength }: NodeJS.WriteStream): boolean {
  return writableLength === 0 && errored === null;
}
