import type { ControlClient } from "../../client/control-client.ts";
import type { ManagerPlace } from "../../client/ssh/manager-place.ts";
import type { World } from "./world.ts";

/** Everything that a command can use to interact with its environment. */
export interface CommandContext
  extends Omit<World, "columns" | "connect" | "writeError" | "writeOutput"> {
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
  /** Returns the selected manager's address. Throws CliError if the selection is ambiguous or invalid. */
  readonly findPlace: () => ManagerPlace;
  /**
   * Returns the user's registry credentials, encoded for a service spec, or undefined if there are none. Throws
   * CliError.
   */
  /** Writes progress or diagnostics, including newlines, to stderr. */
  readonly tell: (text: string) => void;
  /** The command's start time, in Unix milliseconds. */
  readonly nowMs: number;
  /** The value of --timeout, or undefined if it is not set. */
  readonly timeoutMs: number | undefined;
  /** False to show IDs instead of names. */
  readonly resolvesNames: boolean;
  /** The values of --accept-risk. */
  readonly acceptedRisks?: readonly string[] | undefined;
  /** Set by a user interface that asks for consent with the plan. Receives the name of each risk in that plan. */
  readonly onRisk?: ((name: string) => void) | undefined;
}
