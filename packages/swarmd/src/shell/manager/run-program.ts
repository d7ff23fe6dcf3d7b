// Runs a provider's program, with limits on its time and output.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { finished } from "node:stream/promises";
import type { Millis } from "../../core/lib/time.ts";
import type { Clock } from "../base/clock.ts";
import { waitAtMost } from "../base/pause.ts";
import { startAsUsual } from "../base/priority.ts";
import { signalGroup } from "../base/signal-group.ts";

const killDelayMs: Millis = 5000;
/** A daemon that the provider has started may keep its output open. */
const outputDelayMsMax: Millis = 1000;
const outputCharactersMax = 1024 * 1024;
const errorTailCharacters = 8192;
const errorCharactersMax = 300;
/** The rest of swarmd's environment can hold its unlock key. */
const inheritedVariables = /^(PATH|HOME|TMPDIR|(HTTPS?|NO)_PROXY)$/i;

export interface ProgramCall {
  readonly path: string;
  readonly args: readonly string[];
  readonly cwd: string;
  readonly variables: Readonly<Record<string, string>>;
  readonly input: string;
  readonly timeoutMs: Millis;
  readonly keepsOutput: boolean;
  /** Removes secrets from a line of standard error. */
  readonly mask: (text: string) => string;
}

/** Returns the standard output. A failure's message is the last line of standard error, if there is one. */
export async function runProgram(
  call: ProgramCall,
  clock: Clock,
  signal: AbortSignal,
): Promise<string> {
  signal.throwIfAborted();
  const { args, cwd, path, timeoutMs } = call;
  const inherited = Object.entries(process.env).filter(([name]) => inheritedVariables.test(name));
  const env = { ...Object.fromEntries(inherited), ...call.variables };
  const child = startAsUsual(() => spawn(path, args, { cwd, detached: true, env }));
  await once(child, "spawn");
  let [output, errors, cause] = ["", "", ""];
  const stop = (why: string): void => {
    if (cause !== "") return;
    cause = why;
    signalGroup(child.pid, "SIGTERM");
    clock.setTimer(clock.now() + killDelayMs, () => signalGroup(child.pid, "SIGKILL"));
  };
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    if (output.length + text.length > outputCharactersMax) stop("its output is too long");
    else if (call.keepsOutput) output += text;
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    errors = (errors + text).slice(-errorTailCharacters);
  });
  // A provider need not read its input.
  child.stdin.on("error", () => undefined).end(call.input);
  const cancelTimer = clock.setTimer(clock.now() + timeoutMs, () =>
    stop(`it did not finish within ${timeoutMs / 1000} s`),
  );
  const abort = (): void => stop("it was canceled");
  signal.addEventListener("abort", abort);
  const [code, signalName] = await once(child, "exit");
  cancelTimer();
  signal.removeEventListener("abort", abort);
  const streams = [child.stdout, child.stderr];
  await waitAtMost(
    clock,
    outputDelayMsMax,
    Promise.allSettled(streams.map((stream) => finished(stream))),
  );
  for (const stream of streams) stream.destroy();
  if (code === 0 && cause === "") return output;
  // The first line of a full buffer may start in the middle of a secret.
  const whole = errors.length < errorTailCharacters ? errors : errors.replace(/^[^\n]*/, "");
  const lastLine = call
    .mask(whole.trim().split("\n").at(-1) ?? "")
    .replaceAll(/[\p{Cc};]/gu, " ")
    .slice(0, errorCharactersMax);
  throw new Error(cause || lastLine || `it exited with ${signalName ?? `code ${code}`}`);
}

/** Explains an error of `runProgram` for the user's own executable. */
export function explainProgramError(path: string, error: unknown): string {
  const { code = "", message } = error as NodeJS.ErrnoException;
  const causes: Readonly<Record<string, string>> = {
    ENOENT: `${path} or its interpreter does not exist, or it has Windows line endings`,
    EACCES: `${path} is not executable`,
  };
  return causes[code] ?? message;
}
