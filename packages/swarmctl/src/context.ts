import type { ByteOutputs } from "./byte-output.ts";
import type { ControlClient } from "./client/control-client.ts";
import type { ContextStore } from "./contexts/context-store.ts";
import type { FoundFile } from "./find-file.ts";
import type { HostAccess } from "./hosts/run/host-access.ts";
import type { CreateFile } from "./new-file.ts";
import type { ManagerPlace } from "./ssh/manager-place.ts";
import type { Pause } from "./timed-iterator.ts";
import type { Keyboard, ShowTop, Terminal, ThisHost } from "./world.ts";

/** All that a command sees of the world. */
export interface CommandContext {
  /** The manager. It is reached for at the first call, not before. */
  readonly client: ControlClient;
  /** Data for stdout, line ends included. On a terminal other control characters become `?`, as always with `tell`. */
  readonly write: (text: string) => void;
  /** How wide lines on stdout may be: as its terminal, or Infinity where it is none. */
  readonly widthMax: number;
  /** For what others have written. */
  readonly outputs: ByteOutputs;
  /** Makes a file. */
  readonly createFile: CreateFile;
  /** Reads a file whole, or standard input for `-`. Throws CliError. */
  readonly readInput: (path: string) => Promise<Uint8Array>;
  /** Where the user is; an absolute path. */
  readonly folder: string;
  /** What the user calls managers. */
  readonly contexts: ContextStore;
  /** Reads a file that may be missing. */
  readonly findFile: (path: string) => Promise<FoundFile>;
  /** Where the manager is. Throws CliError when that is not clear. */
  readonly findPlace: () => ManagerPlace;
  readonly findHost: () => Promise<ThisHost>;
  /** Takes standard input; whoever opens it closes it. */
  readonly openKeyboard: () => Promise<Keyboard>;
  readonly hosts: HostAccess;
  /** Has the user say yes or no; undefined where nobody could answer. */
  readonly confirm: ((question: string) => Promise<boolean>) | undefined;
  /** The user's credentials for a registry, as a service's spec has them; undefined for none. Throws CliError. */
  readonly findRegistryAuth: (registry: string) => Promise<string | undefined>;
  /** What there is to say about what goes on, for stderr, line ends included. */
  readonly tell: (text: string) => void;
  /** The terminal that stderr is; undefined when it is none, or one that cannot go back. */
  readonly terminal: Terminal | undefined;
  /** Undefined where input or output is no terminal. */
  readonly showTop: ShowTop | undefined;
  /** The time at which the command began, in milliseconds since 1970. */
  readonly nowMs: number;
  /** The time now, in milliseconds since 1970. */
  readonly now: () => number;
  /** A number from 0 to below 1, for names that are made up. */
  readonly random: () => number;
  readonly pause: Pause;
  /** Aborted when the user interrupts. */
  readonly signal: AbortSignal;
  /** How long the user wants to wait; undefined when he has not said. */
  readonly timeoutMs: number | undefined;
  /** The variables of the user's shell. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** False to show ids instead of names. */
  readonly resolvesNames: boolean;
}
