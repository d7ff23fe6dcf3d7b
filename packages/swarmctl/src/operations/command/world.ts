import type { ByteOutputs } from "../../base/byte-output.ts";
import type { InputKind } from "../../base/input-limits.ts";
import type { Pause } from "../../base/timed-iterator.ts";
import type { ContextStore } from "../../client/contexts/context-store.ts";
import type { ControlClient } from "../../client/control-client.ts";
import type { ConnectOptions } from "../../client/ssh/connect-options.ts";
import type { FoundFile } from "../../local/input-reader.ts";
import type { LocalEngine } from "../../local/local-engine.ts";
import type { LocalFiles } from "../../local/local-files.ts";
import type { CreateFile } from "../../local/new-file.ts";
import type { SavedImage } from "../../local/saved-image.ts";
import type { listenTcp } from "../../local/tcp-listener.ts";
import type { LoginService } from "../../view-model/logins.ts";
import type { Access } from "../../view-model/rights.ts";
import type { ViewSession } from "../../view-model/session.ts";
import type { HostAccess } from "./host-access.ts";

export interface Terminal {
  readonly columns: number;
  readonly rows: number;
}

/** Standard input and its terminal, for remote commands. */
export interface Keyboard {
  /** Whether standard input is a terminal. */
  readonly isTerminal: boolean;
  /** The bytes of standard input. */
  readonly input: AsyncIterable<Uint8Array>;
  /** Returns the size of the output terminal, or undefined if the output is not a terminal. */
  findSize(): Terminal | undefined;
  /** Calls `listener` when the terminal is resized. */
  watchSize(listener: () => void): void;
  /** Enables raw mode until `close`: keys, including Ctrl-C, are delivered immediately and not echoed. */
  passKeys(): void;
  /** Restores the terminal and stops reading. */
  close(): void;
}

export interface UiOptions extends Access {
  readonly session: ViewSession;
  /** The manager's SSH destination or local socket. */
  readonly target: string;
}

/** Shows the terminal UI until the user quits. If the session fails for good, it resolves with the cause. */
export type ShowTop = (options: UiOptions) => Promise<string | undefined>;

/** Serves the web UI until the user interrupts. Rejects with the system's error if it cannot listen. */
export type ServeWeb = (
  options: UiOptions & { readonly port: number; readonly onListening: (url: string) => void },
) => Promise<void>;

/** Serves the team's web UI, and otherwise works like `ServeWeb`. */
export type ServeTeam = (options: {
  readonly logins: LoginService;
  readonly origin: string;
  readonly now: () => number;
  /** Undefined for all addresses. */
  readonly host: string | undefined;
  readonly port: number;
  readonly onListening: (url: string) => void;
}) => Promise<void>;

/** Whether a manager's address responds, and the time on its clock. */
export type ManagerProbe =
  | { readonly isReached: true; readonly clockMs?: number }
  | { readonly isReached: false; readonly why: string };

/** The host that the program runs on. */
export interface ThisHost {
  identify(): { readonly hostname: string; readonly addresses: readonly string[] };
  /** Runs a script with `sh` and returns its output up to the timeout. Throws CliError if there is no shell. */
  runScript(script: string): Promise<string>;
  /** Returns the target of a symbolic link, or undefined for any other path. */
  readLink(path: string): Promise<string | undefined>;
  /** `address` is `host:port`. */
  probeManager(address: string): Promise<ManagerProbe>;
}

/** All of the program's I/O, behind an interface that tests can replace. */
export interface World {
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Aborted when the user interrupts. */
  readonly signal: AbortSignal;
  readonly columns: number;
  /** The terminal behind stderr. Undefined if it is not a terminal or cannot move the cursor. */
  readonly terminal: Terminal | undefined;
  /** Undefined if stdin or stdout is not a terminal. */
  readonly showTop: ShowTop | undefined;
  readonly serveWeb: ServeWeb;
  readonly serveTeam: ServeTeam;
  readonly listenTcp: typeof listenTcp;
  /** Returns the current time, in Unix milliseconds. */
  now(): number;
  /** Returns a random number in [0, 1), for generated names. */
  random(): number;
  readonly pause: Pause;
  writeOutput(text: string): void;
  writeError(text: string): void;
  /** Raw streams, for passing through the output of tasks. */
  readonly outputs: ByteOutputs;
  readonly createFile: CreateFile;
  /** The absolute path of the working directory. */
  readonly dir: string;
  readonly contexts: ContextStore;
  /** Reads a whole file, or standard input for `-`, up to the limit for its kind. Throws CliError. */
  readInput(path: string, kind: InputKind): Promise<Uint8Array>;
  /** Reads a file that may be missing. Throws CliError only if the command cannot continue. */
  findFile(path: string, kind: InputKind): Promise<FoundFile>;
  openLocalFiles(): Promise<LocalFiles>;
  openLocalEngine(): Promise<LocalEngine>;
  /** Assembles an image that runs this program. Throws CliError. */
  buildOwnImage(): Promise<SavedImage>;
  /** Describes the Git commit that a directory is checked out at. Empty if there is no Git or no repository. */
  describeCommit(dir: string): Promise<string>;
  /** Takes over standard input. The caller must close it. */
  openKeyboard(): Promise<Keyboard>;
  readonly hosts: HostAccess;
  /** Asks the user a yes/no question. Undefined if there is no terminal. */
  readonly confirm: ((question: string, byDefault?: boolean) => Promise<boolean>) | undefined;
  /** Returns the user's registry credentials, encoded for a service spec, or undefined if there are none. Throws CliError. */
  findRegistryAuth(registry: string): Promise<string | undefined>;
  findHost(): Promise<ThisHost>;
  /** Creates a client. Not called for commands that need no manager. */
  connect(options: ConnectOptions): Promise<ControlClient>;
}
