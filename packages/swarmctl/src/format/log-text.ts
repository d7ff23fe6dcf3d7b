// What tasks have written, as it is shown: `web.1.tmkz8f6v7vqn@worker-1 | text`.
import type { LogMessage } from "@swarmkit/proto/types";
import { toPrintable } from "./printable.ts";

export interface LogFormat {
  readonly timestamps: boolean;
  readonly details: boolean;
  /** Neither labels nor anything else that the task has not written, unless it is asked for. */
  readonly raw: boolean;
  /** Whether control characters are made harmless. */
  readonly isTerminal: boolean;
}

const newline = 0x0a;

/** Formats what goes to one output. It remembers whose line has not ended yet. */
export class LogFormatter {
  readonly #format: LogFormat;
  #unended: string | undefined;

  constructor(format: LogFormat) {
    this.#format = format;
  }

  /** A piece of a task's output behind the task's label. */
  toBytes(message: LogMessage, label: string): Uint8Array {
    const { raw, isTerminal } = this.#format;
    const { context, data } = message;
    const isContinued = this.#unended === context.taskId;
    // Parts of long lines come one by one, and those of others may be between them.
    const gap = this.#unended === undefined || isContinued || raw ? "" : "\n";
    this.#unended = data.at(-1) === newline ? undefined : context.taskId;
    const head = isContinued ? "" : toPrintable(this.#head(message, label));
    // Terminals that are asked for raw output get what the task has written for them.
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

/** To the nanosecond and always of one length, unlike elsewhere: lines stay aligned. */
function formatTime({ seconds, nanos }: NonNullable<LogMessage["timestamp"]>): string {
  const date = new Date(seconds * 1000);
  if (Number.isNaN(date.getTime())) return `${seconds}`;
  return date.toISOString().replace(/\.000Z$/, `.${String(nanos).padStart(9, "0")}Z`);
}

const escapeCharacter = String.fromCharCode(0x1b);
const resetColors = `${escapeCharacter}[0m`;
/** Colours, which are kept, and all other control characters but tabs and line ends. */
const controls = new RegExp(`${escapeCharacter}\\[[0-9;:]*m|(?![\\t\\n])\\p{Cc}`, "gu");

/**
 * Text for a terminal. Docker passes on what tasks write; but a task's output is whatever its users sent it,
 * and could clear the screen, pose as another task's, or on some terminals type for the reader. So colours
 * pass, until the line's end, and other control characters are shown as `cat -v` does.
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
