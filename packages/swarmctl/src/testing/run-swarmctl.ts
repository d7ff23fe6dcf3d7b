// Runs the program in this process, against a fake manager.

import { ContextStore } from "../contexts/context-store.ts";
import type { HostAccess } from "../hosts/run/host-access.ts";
import { runProgram } from "../program.ts";
import type { ManagerPlace } from "../ssh/manager-place.ts";
import type { ShowTop, Terminal, World } from "../world.ts";
import { testNowMs } from "./builders.ts";
import { type Call, type FakeClient, fakeClient, type Handlers } from "./fake-client.ts";
import { createFakeFiles } from "./fake-files.ts";
import { type FakeHostOptions, fakeHost } from "./fake-host.ts";
import { noHosts } from "./fake-hosts.ts";

export interface Run {
  readonly stdout: string;
  readonly stderr: string;
  readonly exitCode: number;
  readonly calls: readonly Call[];
  /** The socket that was connected to; undefined when none was. */
  readonly socketPath: string | undefined;
  /** The same with the host that it is on. */
  readonly place: ManagerPlace | undefined;
}

export interface RunOptions {
  readonly handlers?: Handlers;
  readonly environment?: Readonly<Record<string, string>>;
  /** Files that are there, standard input as `-`; those that are made come to it. */
  readonly files?: Map<string, Uint8Array>;
  /** Without it none is in reach. */
  readonly hosts?: HostAccess;
  /** What `docker login` has left, by registry. */
  readonly logins?: Readonly<Record<string, string>>;
  readonly isTerminal?: boolean;
  readonly columns?: number;
  /** What stderr is, for what is written anew as things change. */
  readonly terminal?: Terminal;
  readonly showTop?: ShowTop;
  /** Whether standard input is a terminal, and how large the one is that shows the output. */
  readonly keyboard?: { readonly isTerminal?: boolean; readonly size?: Terminal };
  /** The folder of the user's settings; without it there are none. */
  readonly settingsFolder?: string;
  /** The host that the program runs on. */
  readonly host?: FakeHostOptions;
  /** What the user says when he is asked; without it nobody is there. */
  readonly answer?: boolean;
  /** Replaces parts of the fake world, such as its clock and its manager. */
  readonly world?: Partial<World>;
}

/** Runs one command line; words are split at blanks, but for those in single quotes. */
export async function runSwarmctl(line: string, options: RunOptions = {}): Promise<Run> {
  let [stdout, stderr] = ["", ""];
  let client: FakeClient | undefined;
  let place: ManagerPlace | undefined;
  const { files = new Map<string, Uint8Array>(), isTerminal = false } = options;
  let nowMs = testNowMs;
  const exitCode = await runProgram(splitWords(line), {
    environment: options.environment ?? {},
    signal: new AbortController().signal,
    columns: options.columns ?? 100,
    terminal: options.terminal,
    showTop: options.showTop,
    now: () => nowMs,
    random: () => 0.5,
    // Time passes when nothing else happens.
    pause: (delayMs, over) =>
      new Promise((resolve) => {
        over.addEventListener("abort", () => resolve(), { once: true });
        if (delayMs === Infinity) return;
        setImmediate(() => {
          if (!over.aborted) nowMs += delayMs;
          resolve();
        });
      }),
    writeOutput: (text) => {
      stdout += text;
    },
    writeError: (text) => {
      stderr += text;
    },
    outputs: {
      stdout: {
        isTerminal,
        write: async (bytes) => {
          stdout += Buffer.from(bytes).toString();
        },
      },
      stderr: {
        isTerminal,
        write: async (bytes) => {
          stderr += Buffer.from(bytes).toString();
        },
      },
    },
    createFile: createFakeFiles(files),
    folder: "/shop",
    contexts: new ContextStore(options.settingsFolder ?? "/nowhere"),
    findFile: async (path) => {
      const bytes = files.get(path);
      if (bytes !== undefined) return { ok: true, bytes };
      return { ok: false, isMissing: true, why: "it does not exist" };
    },
    findHost: async () => fakeHost(options.host),
    openKeyboard: async () => {
      const { isTerminal: isTyped = false, size } = options.keyboard ?? {};
      async function* read(): AsyncGenerator<Uint8Array, void, undefined> {
        yield files.get("-") ?? new Uint8Array();
      }
      return {
        isTerminal: isTyped,
        input: read(),
        findSize: () => size,
        watchSize: () => undefined,
        passKeys: () => undefined,
        close: () => undefined,
      };
    },
    hosts: options.hosts ?? noHosts,
    confirm: options.answer === undefined ? undefined : async () => options.answer === true,
    readInput: async (path) => files.get(path) ?? new Uint8Array(),
    findRegistryAuth: async (registry) => options.logins?.[registry],
    connect: async (target) => {
      ({ place } = target);
      client = fakeClient(options.handlers ?? {});
      return client;
    },
    ...options.world,
  });
  return {
    stdout,
    stderr,
    exitCode,
    calls: client?.calls ?? [],
    socketPath: place?.socketPath,
    place,
  };
}

/** What a user would see of some command lines, and the changes that the manager was asked for. */
export async function transcribe(
  lines: readonly string[],
  options: RunOptions = {},
): Promise<string> {
  const parts: string[] = [];
  for (const line of lines) {
    const { stdout, stderr, exitCode, calls } = await runSwarmctl(line, options);
    const changes = calls.filter(({ method }) => /^(?:Create|Update|Remove)/.test(method));
    parts.push(
      `$ swarmctl ${line}\n`,
      stdout,
      stderr.replace(/^(?=.)/gm, "stderr: "),
      ...changes.map(({ method, request }) => `>> ${method} ${describeRequest(request)}\n`),
      exitCode === 0 ? "\n" : `exit code ${exitCode}\n\n`,
    );
  }
  return parts.join("");
}

/** Messages that say something by being there. */
const presences: ReadonlySet<string> = new Set(["global", "globalJob", "runtime"]);

/** A request without what is empty: it says what was asked for. */
function describeRequest(request: object): string {
  return JSON.stringify(
    request,
    (key, value: unknown) => {
      if (isEmpty(value) && !presences.has(key)) return undefined;
      return value instanceof Uint8Array ? Buffer.from(value).toString() : value;
    },
    2,
  );
}

function isEmpty(value: unknown): boolean {
  if (value === "" || value === 0 || value === false) return true;
  if (Array.isArray(value)) return value.length === 0;
  return typeof value === "object" && value !== null && Object.keys(value).length === 0;
}

function splitWords(line: string): readonly string[] {
  return [...line.matchAll(/(?:'[^']*'|\S)+/g)].map(([word]) => word.replaceAll("'", ""));
}
