// User-facing errors: what failed, why, and what to do, and a stable exit code for scripts (see the README).

import { formatAdvice, type Remedy, toPrintable } from "@swarmkit/spec/text";
/** The kinds of failure, each with its exit code. */
export const exitCodes = {
  /** The request was rejected or failed. */
  failed: 1,
  /** The command line is invalid. */
  usage: 2,
  "not-found": 3,
  /** Authentication or authorization failed. */
  auth: 4,
  /** The object already exists or was modified concurrently. */
  conflict: 5,
  /** No socket, no manager, or no leader. */
  unavailable: 6,
  /** A service did not converge: its update is paused, or its tasks failed permanently. */
  "not-converged": 7,
  /** An update failed and the service was rolled back. */
  "rolled-back": 8,
  timeout: 9,
  interrupted: 130,
} as const;

export type ErrorKind = keyof typeof exitCodes;

/** The end of a failed task's log. */
export interface LogExcerpt {
  readonly title: string;
  readonly lines: readonly string[];
}

export function formatExcerpt(log: LogExcerpt | undefined): string {
  return log
    ? `${toPrintable(log.title)}:\n${log.lines.map((line) => `  ${line}\n`).join("")}`
    : "";
}

export interface ErrorParts extends Remedy {
  readonly what: string;
  readonly why: string;
  readonly log?: LogExcerpt;
  /** The rollback that the remedy names, although not first. */
  readonly wayBack?: Remedy["action"];
  /** The names of the other services that the command has changed or had yet to change, by their outcome. */
  readonly otherServices?: Readonly<Record<string, readonly string[]>>;
}

/** Formats `LABEL: WHAT: WHY`, and the remedy below it. The label is `Error`, or the name of a host. */
export function formatError(label: string, parts: ErrorParts): string {
  const { what, why, remedy, log, otherServices = {} } = parts;
  const others = Object.entries(otherServices).map(
    ([it, names]) => `  ${it}: ${names.join(", ")}\n`,
  );
  const account = others.length === 0 ? "" : `Other services:\n${others.join("")}`;
  const quoted = (formatExcerpt(log) + account).replace(/^(?=.)/gm, "  ");
  return formatAdvice({ cause: `${label}: ${what}: ${why}`, remedy }).replace(
    "\n",
    () => `\n${quoted}`,
  );
}

/** An error whose message is shown to the user unchanged. */
export class CliError extends Error {
  override readonly name = "CliError";
  readonly kind: ErrorKind;
  readonly parts: ErrorParts;
  /** The underlying cause, such as a gRPC status. Shown with --debug. */
  readonly background: string | undefined;
  /** Only set the exit code. Used when the user caused the error, for example with Ctrl-C. */
  readonly isSilent: boolean;

  constructor(
    kind: ErrorKind,
    parts: ErrorParts,
    options: {
      readonly background?: string;
      readonly cause?: unknown;
      readonly isSilent?: boolean;
    } = {},
  ) {
    super(
      `${parts.what}: ${parts.why}; ${parts.remedy}`,
      options.cause === undefined ? {} : { cause: options.cause },
    );
    this.kind = kind;
    this.parts = parts;
    this.background = options.background;
    this.isSilent = options.isSilent ?? false;
  }
}

/** Exits with the given code and no message, for a command that has already printed its own errors. */
export class CommandExit extends Error {
  override readonly name = "CommandExit";
  readonly exitCode: number;

  constructor(exitCode: number) {
    super(`exit code ${exitCode}`);
    this.exitCode = exitCode;
  }
}

/** Creates the error for an invalid command line. */
export function usageError(what: string, why: string, remedy: string): CliError {
  return new CliError("usage", { what, why, remedy });
}
