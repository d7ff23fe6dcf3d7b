// Formats task logs: `web.1.tmkz8f6v7vqn@worker-1 | text`.
import type { LogMessage } from "@swarmkit/proto/types";
import { containerOfLine, withContainer } from "@swarmkit/spec/pods";
import { toPrintable } from "./printable.ts";

export interface LogFormat {
  readonly timestamps: boolean;
  readonly details: boolean;
  /** Omit labels. Timestamps and details are still added if requested. */
  readonly raw: boolean;
  /** Whether to escape control characters. */
  readonly isTerminal: boolean;
}

const newline = 0x0a;

/** Formats the messages for one output stream, and tracks which task has an unfinished line. */
export class LogFormatter {
  readonly #format: LogFormat;
  #unended: string | undefined;

  constructor(format: LogFormat) {
    this.#format = format;
  }

  /** Formats a log message, prefixed with its task's label. */
  toBytes(message: LogMessage, label: string): Uint8Array {
    const { raw, isTerminal } = this.#format;
    const { context, data } = message;
    const logId = withContainer(context.taskId, containerOfLine(message));
    const isContinued = this.#unended === logId;
    // Long lines arrive in parts, possibly interleaved with the lines of other tasks.
    const gap = this.#unended === undefined || isContinued || raw ? "" : "\n";
    this.#unended = data.at(-1) === newline ? undefined : logId;
    const head = isContinued ? "" : toPrintable(this.#head(message, label));
    // With --raw, control characters reach the terminal unchanged.
    if (isTerminal && !raw) return new TextEncoder().encode(`${gap}${head}${toHarmless(data)}`);
    const before = new TextEncoder().encode(`${gap}${head}`);
    const bytes = new Uint8Array(before.length + data.length);
    bytes.set(before);
    bytes.set(data, before.length);
    return bytes;
  }

  #head({ timestamp, attrs }: LogMessage, label: string): string {
    const { timestamps, details, raw } = this.#format;
    const time = timestamps && timestamp !== undefined ? `${formatTime(timestamp)} ` : "";
    const pairs = attrs.map(({ key, value }) => `${key}=${value}`).sort();
    return `${time}${raw ? "" : `${label} | `}${details ? `${pairs.join(",")} ` : ""}`;
  }
}

/** Always prints nine fractional digits, unlike other timestamps, so that lines stay aligned. */
function formatTime({ seconds, nanos }: NonNullable<LogMessage["timestamp"]>): string {
  const date = new Date(seconds * 1000);
  if (Number.isNaN(date.getTime())) return `${seconds}`;
  return date.toISOString().replace(/\.000Z$/, `.${String(nanos).padStart(9, "0")}Z`);
}

const escapeCharacter = String.fromCharCode(0x1b);
const resetColors = `${escapeCharacter}[0m`;
/** Matches color sequences, which are kept, and all other control characters except tabs and newlines. */
const controls = new RegExp(`${escapeCharacter}\\[[0-9;:]*m|(?![\\t\\n])\\p{Cc}`, "gu");

/**
 * Sanitizes text for a terminal. Docker passes logs through unchanged, but they can contain untrusted input that clears
 * the screen, imitates another task, or injects keystrokes on some terminals. Colors are kept and reset at the end of
 * the line. Other control characters are shown as `cat -v` shows them.
 */
function toHarmless(data: Uint8Array): string {
  const text = new TextDecoder().decode(data).replace(/\r+\n$/, "\n");
  const shown = text.replace(controls, (control) =>
    control.length > 1 ? control : toCaret(control.charCodeAt(0)),
  );
  return shown.includes(escapeCharacter) ? shown.replace(/(?=\n?$)/, resetColors) : shown;
}

function toCaret(code: number): string {
  if (code >= 0x80) return `M-${toCaret(code - 0x80)}`;
  return `^${String.fromCharCode(code ^ 0x40)}`;
}
