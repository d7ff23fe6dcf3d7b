// Formats errors for stderr, as text or a JSON object.

import { keepAction, wireTexts } from "@swarmkit/spec/text";
import { CliError, CommandExit, exitCodes, formatError, formatExcerpt } from "../base/errors.ts";
import { describeRpcError, preferOwnRemedy, RpcError } from "./rpc-error.ts";

export interface ErrorReport {
  readonly text: string;
  readonly exitCode: number;
}

export interface ReportOptions {
  /** The command name, for example `service update`. */
  readonly command: string;
  /** The arguments of the command line. */
  readonly words: readonly string[];
  readonly isDebug: boolean;
  readonly isJson: boolean;
}

/** Returns the text to print for an error, and the exit code. */
export function reportError(error: unknown, options: ReportOptions): ErrorReport {
  if (error instanceof AggregateError) return reportEach(error.errors, options);
  if (error instanceof CommandExit) return { text: "", exitCode: error.exitCode };
  const refusals = options.isJson ? [] : listRefusals(error);
  if (refusals.length > 1) return reportEach(refusals, options);
  const known = toCliError(error, options.command);
  const exitCode = exitCodes[known.kind];
  if (known.isSilent) return { text: "", exitCode };
  const background = options.isDebug ? known.background : undefined;
  if (options.isJson) {
    const { log, wayBack: _, ...parts } = known.parts;
    const { action } = keepAction(parts);
    const content = { kind: known.kind, ...parts, action, exitCode, background };
    return { text: `${formatExcerpt(log)}${JSON.stringify({ error: content })}\n`, exitCode };
  }
  const parts = preferOwnRemedy(known, options.words);
  const why = background === undefined ? parts.why : `${parts.why} (${background})`;
  const stack =
    options.isDebug && known.kind === "failed" && !isExpected(error) ? stackOf(error) : "";
  return { text: `${formatError("Error", { ...parts, why })}\n${stack}`, exitCode };
}

/** Reports each error, with the exit code of the first. */
function reportEach(errors: readonly unknown[], options: ReportOptions): ErrorReport {
  const reports = errors.map((error) => reportError(error, options));
  const exitCode = reports[0]?.exitCode ?? exitCodes.failed;
  return { text: reports.map(({ text }) => text).join(""), exitCode };
}

/** On one line, a later refusal would be taken for the remedy of the first. */
function listRefusals(error: unknown): readonly RpcError[] {
  if (!(error instanceof RpcError) || error.finding !== undefined) return [];
  return wireTexts.splitRefusals(error.message).map((it) => new RpcError(error.status, it));
}

export function toCliError(error: unknown, command: string): CliError {
  if (error instanceof CliError) return error;
  if (error instanceof RpcError) return describeRpcError(error, command);
  return new CliError(
    "failed",
    {
      what: `${command === "" ? "swarmctl" : command} failed`,
      why: error instanceof Error ? error.message : String(error),
      remedy: "this is a bug in swarmctl; run the command again with --debug and report the output",
    },
    { cause: error },
  );
}

function isExpected(error: unknown): boolean {
  return error instanceof CliError || error instanceof RpcError;
}

function stackOf(error: unknown): string {
  return error instanceof Error ? `${error.stack ?? ""}\n` : "";
}
