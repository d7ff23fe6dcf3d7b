import type { ByteOutputs } from "../base/byte-output.ts";
import type { Pause } from "../base/timed-iterator.ts";
import type { ControlClient } from "../client/control-client.ts";
import type { ContextStore } from "../contexts/context-store.ts";
import type { ManagerPlace } from "../ssh/manager-place.ts";
import type { FoundFile } from "../system/find-file.ts";
import type { LocalEngine } from "../system/local-engine.ts";
import type { LocalFiles } from "../system/local-files.ts";
import type { CreateFile } from "../system/new-file.ts";
import type { HostAccess } from "./host-access.ts";
import type { Keyboard, ServeWeb, ShowTop, Terminal, ThisHost } from "./world.ts";

/** Everything that a command can use to interact with its environment. */
export interface CommandContext {
  /** The manager client. It connects on the first call. */
  readonly client: ControlClient;
  /** Returns a client that works after an interrupt, for undoing a request. The caller must close it. */
  readonly connectAgain: () => ControlClient;
  /**
   * Writes text, including newlines, to stdout. On a terminal, other control characters become `?`, as they always do
   * in `tell`.
   */
  readonly write: (text: string) => void;
  /** The terminal width of stdout, or Infinity if it is not a terminal. */
  readonly widthMax: number;
  /** Raw streams, for passing through the output of tasks. */
  readonly outputs: ByteOutputs;
  readonly createFile: CreateFile;
  /** Reads a whole file, or standard input for `-`. Throws CliError. */
  readonly readInput: (path: string) => Promise<Uint8Array>;
  readonly openLocalFiles: () => Promise<LocalFiles>;
  readonly openLocalEngine: () => Promise<LocalEngine>;
  /** The absolute path of the working directory. */
  readonly folder: string;
  /** The user's saved contexts. */
  readonly contexts: ContextStore;
  /** Reads a file that may be missing. */
  readonly findFile: (path: string) => Promise<FoundFile>;
  /** Returns the selected manager's address. Throws CliError if the selection is ambiguous or invalid. */
  readonly findPlace: () => ManagerPlace;
  readonly findHost: () => Promise<ThisHost>;
  /** Takes over standard input. The caller must close it. */
  readonly openKeyboard: () => Promise<Keyboard>;
  readonly hosts: HostAccess;
  /** Asks the user a yes/no question. Undefined if there is no terminal. */
  readonly confirm: ((question: string) => Promise<boolean>) | undefined;
  /**
   * Returns the user's registry credentials, encoded for a service spec, or undefined if there are none. Throws
   * CliError.
   */
  readonly findRegistryAuth: (registry: string) => Promise<string | undefined>;
  /** Writes progress or diagnostics, including newlines, to stderr. */
  readonly tell: (text: string) => void;
  /** The terminal behind stderr. Undefined if it is not a terminal or cannot move the cursor. */
  readonly terminal: Terminal | undefined;
  /** Undefined if stdin or stdout is not a terminal. */
  readonly showTop: ShowTop | undefined;
  readonly serveWeb: ServeWeb;
  /** The command's start time, in Unix milliseconds. */
  readonly nowMs: number;
  /** Returns the current time, in Unix milliseconds. */
  readonly now: () => number;
  /** Returns a random number in [0, 1), for generated names. */
  readonly random: () => number;
  readonly pause: Pause;
  /** Aborted when the user interrupts. */
  readonly signal: AbortSignal;
  /** The value of --timeout, or undefined if it is not set. */
  readonly timeoutMs: number | undefined;
  /** The environment variables. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** False to show IDs instead of names. */
  readonly resolvesNames: boolean;
}
