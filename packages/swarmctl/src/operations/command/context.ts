import type { ControlClient } from "../../client/control-client.ts";
import type { ManagerPlace } from "../../client/ssh/manager-place.ts";
import type { Style } from "../../format/style.ts";
import type { Step, Verdict } from "../../view-model/steps.ts";
import type { Terminal, World } from "./world.ts";

/** `error` is what the operation has thrown, if anything. */
export type Judge = (error: unknown) => Promise<Verdict | undefined>;

/** The text for stdout or stderr that stands for some steps. Without any step, it is meant only for a terminal. */
export type Printed = ({ readonly write: string } | { readonly tell: string }) & {
  readonly style?: Style;
};

/** The terminal behind stderr. Its size is the current one. */
export interface LiveTerminal extends Terminal {
  /** Replaces the lines at the bottom, which are cut to fit. Whatever `write` and `tell` print appears above them. */
  showLive(lines: readonly string[], style?: Style): void;
}

/** Everything that a command can use to interact with its environment. */
export interface CommandContext
  extends Omit<World, "columns" | "connect" | "terminal" | "writeError" | "writeOutput"> {
  /** The manager client. It connects on the first call. */
  readonly client: ControlClient;
  /** Returns a client that works after an interrupt, for undoing a request. The caller must close it. */
  readonly connectAgain: () => ControlClient;
  /**
   * Writes text, including newlines, to stdout. On a terminal, other control characters become `?`, as they always do
   * in `tell`. Only a terminal gets the style.
   */
  readonly write: (text: string, style?: Style) => void;
  /** Undefined if stderr is not a terminal, or cannot move the cursor. */
  readonly terminal: LiveTerminal | undefined;
  /** The terminal width of stdout, or Infinity if it is not a terminal. */
  readonly widthMax: number;
  /** Returns the selected manager's address. Throws CliError if the selection is ambiguous or invalid. */
  readonly findPlace: () => ManagerPlace;
  /** Writes progress or diagnostics, including newlines, to stderr. */
  readonly tell: (text: string, style?: Style) => void;
  /** The command's start time, in Unix milliseconds. */
  readonly nowMs: number;
  /** The value of --timeout, or undefined if it is not set. */
  readonly timeoutMs: number | undefined;
  /** False to show IDs instead of names. */
  readonly resolvesNames: boolean;
  /** The values of --accept-risk. */
  readonly acceptedRisks?: readonly string[] | undefined;
  /**
   * Reports what an operation plans, does or has found, so that every user interface can show it. A terminal prints a
   * message or a progress line on stderr, unless `printed` gives its text.
   */
  readonly report: (steps: Step | readonly Step[], printed?: Printed) => void;
  /** Sets how the operation's verdict is found, even after an error. Undefined if none is shown, as in a pipe. */
  readonly conclude?: ((judge: Judge) => void) | undefined;
}
