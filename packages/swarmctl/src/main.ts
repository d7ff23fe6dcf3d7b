// The swarmctl program: the world as it is, and the exit code.
import { setTimeout } from "node:timers/promises";
import { isatty } from "node:tty";
import { isDeepStrictEqual } from "node:util";
import type { ByteOutput } from "./byte-output.ts";
import type { ControlClient } from "./client/control-client.ts";
import { ContextStore, findSettingsFolder } from "./contexts/context-store.ts";
import { CliError } from "./errors.ts";
import type { ManagerPlace } from "./ssh/manager-place.ts";
import { openTunnel, type Tunnel } from "./ssh/open-tunnel.ts";
import { startEarly } from "./ssh/start-early.ts";
import type { ConnectOptions, ShowTop, Terminal, World } from "./world.ts";

const words: readonly string[] = process.argv.slice(2);
const contexts = new ContextStore(findSettingsFolder(process.env));
let earlyTunnel = startEarly(words, process.env, contexts);

/** Node's stream of it takes a while to load, and few commands read it. */
const isInputTerminal = isatty(0);

/** Of the file that starts the built program: the next start has what is compiled by then. */
declare const keepCompiled: (() => Promise<void>) | undefined;

const interruption = new AbortController();
/** Then most of what any command needs has been compiled. */
let hasConnected = false;

const world: World = {
  environment: process.env,
  signal: interruption.signal,
  columns: process.stdout.columns ?? 80,
  terminal: findTerminal(),
  showTop: findScreen(),
  now: () => Date.now(),
  random: () => Math.random(),
  pause: async (delayMs, signal) => {
    // Longer ones are cut short by Node.
    const timer = setTimeout(Math.min(delayMs, 2 ** 31 - 1), undefined, { signal });
    await timer.catch(() => undefined);
  },
  writeOutput: (text) => void process.stdout.write(text),
  writeError: (text) => void process.stderr.write(text),
  outputs: { stdout: toByteOutput(process.stdout), stderr: toByteOutput(process.stderr) },
  createFile: async (path, options) => {
    const { createFile } = await import("./create-file.ts");
    return await createFile(path, options);
  },
  folder: process.cwd(),
  contexts,
  findFile: async (path) => {
    const { findFile } = await import("./find-file.ts");
    return await findFile(path);
  },
  findHost: async () => {
    const { ShellHost } = await import("./hosts/shell-host.ts");
    return new ShellHost(interruption.signal);
  },
  openKeyboard: async () => {
    const { openKeyboard } = await import("./keyboard.ts");
    return openKeyboard();
  },
  hosts: {
    run: async (target, script) => {
      const { runScript } = await import("./ssh/run-script.ts");
      return await runScript(target, script, interruption.signal);
    },
    readPackage: async (path) => {
      const { readPackage } = await import("./hosts/run/host-package.ts");
      return await readPackage(path);
    },
    packOwnTree: async () => {
      const { packOwnTree } = await import("./hosts/run/host-package.ts");
      return await packOwnTree(process.argv[1] ?? "");
    },
  },
  confirm: isInputTerminal && process.stderr.isTTY ? confirm : undefined,
  readInput: async (path) => {
    const { readInput } = await import("./read-input.ts");
    return await readInput(path, interruption.signal);
  },
  findRegistryAuth: async (registry) => {
    const { findRegistryAuth } = await import("./docker-login.ts");
    const { signal } = interruption;
    const warn = (text: string): void => void process.stderr.write(text);
    return await findRegistryAuth(registry, { environment: process.env, signal, warn });
  },
  connect,
};

function findTerminal(): Terminal | undefined {
  const { isTTY, columns, rows } = process.stderr;
  if (!isTTY || process.env["TERM"] === "dumb") return undefined;
  // Some terminals do not say how large they are, or say 0.
  return { columns: columns || 80, rows: rows || 24 };
}

function findScreen(): ShowTop | undefined {
  const isTerminal = isInputTerminal && process.stdout.isTTY;
  if (!isTerminal || process.env["TERM"] === "dumb") return undefined;
  return async (sights) => {
    const { runTop } = await loadView();
    await runTop(sights, { hasColor: !process.env["NO_COLOR"] });
  };
}

async function confirm(question: string): Promise<boolean> {
  const { createInterface } = await import("node:readline/promises");
  const { stdin: input, stderr: output } = process;
  const reader = createInterface({ input, output });
  try {
    const answer = await reader.question(`${question} [y/N] `, { signal: interruption.signal });
    return /^y(?:es)?$/i.test(answer.trim());
  } catch {
    // Whoever interrupts has not said yes.
    return false;
  } finally {
    reader.close();
  }
}

async function connect({ place, ...options }: ConnectOptions): Promise<ControlClient> {
  hasConnected = true;
  const { socketPath, ssh } = place;
  if (ssh === undefined) {
    const { createGrpcClient } = await import("./client/grpc-client.ts");
    return createGrpcClient({ ...options, socketPath });
  }
  const { connectOverSsh } = await import("./ssh/connect-over-ssh.ts");
  const tunnel = takeEarlyTunnel(place) ?? openTunnel({ socketPath, ssh }, options);
  return await connectOverSsh(tunnel, options);
}

/** What was begun for this place; what was begun for another ends. */
function takeEarlyTunnel(place: ManagerPlace): Tunnel | undefined {
  const tunnel = earlyTunnel;
  earlyTunnel = undefined;
  if (isDeepStrictEqual(tunnel?.place, place)) return tunnel;
  tunnel?.close();
  return undefined;
}

/** The one part of the program that is a file of its own, since all other commands do without it. */
async function loadView(): Promise<typeof import("./ui/run-top.tsx")> {
  try {
    return await import("./ui/run-top.tsx");
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    const remedy = "install swarmctl-ui.mjs in the folder of swarmctl";
    throw new CliError("failed", { what: "cannot load the view", why, remedy }, { cause: error });
  }
}

function toByteOutput(stream: NodeJS.WriteStream): ByteOutput {
  return {
    isTerminal: stream.isTTY === true,
    write: (bytes) => new Promise((resolve) => stream.write(bytes, () => resolve())),
  };
}

// Whoever read our output has had enough, as `head` has after ten lines.
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (error.code === "EPIPE") process.exit(0);
  // Half a list that looks whole would be worse than none.
  process.stderr.write(`Error: the output cannot be written: ${error.message}\n`, () => {
    process.exit(1);
  });
});

// Once: whoever presses Ctrl-C again wants out.
process.once("SIGINT", () => interruption.abort());

// All the rest is loaded while ssh is on its way.
void import("./program.ts").then(async ({ runProgram }) => {
  process.exitCode = await runProgram(words, world);
  // The command has asked no manager after all.
  earlyTunnel?.close();
  if (hasConnected && typeof keepCompiled === "function") await keepCompiled();
  // By itself Node would wait for connections to say goodbye.
  if (isWritten(process.stdout) && isWritten(process.stderr)) process.exit();
});

function isWritten({ errored, writableLength }: NodeJS.WriteStream): boolean {
  return writableLength === 0 && errored === null;
}
