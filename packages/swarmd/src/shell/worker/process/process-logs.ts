// Reads the logs of a process executor task from its files.
import { setImmediate } from "node:timers/promises";
import { compareTimestamps } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import type { OutputOptions, OutputPiece, OutputStream } from "../executor/port.ts";
import type { OutputFile } from "./output-file.ts";
import { newline, OutputReader } from "./output-reader.ts";

/** The polling interval when following logs, in milliseconds. */
const pollIntervalMs = 200;
/** The size in bytes at which a batch of entries is emitted. */
const groupBytes = 64 * 1024;
/** Maximum number of entries per batch, including those that are filtered out. */
const groupPiecesMax = 1000;
/** The number of bytes scanned for newlines at a time. */
const countedBytes = 2 ** 20;

/** A timestamp earlier than any entry. */
const beginning = { seconds: 0, nanos: 0 };

export interface ProcessLogsOptions {
  readonly wanted: OutputOptions;
  readonly files: Readonly<Record<OutputStream, OutputFile>>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Whether the task has exited and no more output can follow. */
  hasEnded(): boolean;
}

/** Implements `Executor.logs`. */
export async function* readProcessLogs(
  options: ProcessLogsOptions,
): AsyncGenerator<readonly OutputPiece[], void, undefined> {
  const { wanted, files, clock, signal } = options;
  for (const file of Object.values(files)) file.mark(clock.now());
  let skippedLines = 0;
  if (wanted.linesMax !== Infinity) {
    let lines = 0;
    for (const file of Object.values(files)) lines += await countLines(file);
    skippedLines = Math.max(0, lines - wanted.linesMax);
  }
  const since = wanted.since ?? beginning;
  const isWanted = ({ stream, timestamp }: OutputPiece): boolean =>
    wanted.streams.some((wantedStream) => wantedStream === stream) &&
    compareTimestamps(timestamp ?? beginning, since) >= 0;
  // Always read both streams, because the line limit counts both.
  const readers = [
    new OutputReader(files.LOG_STREAM_STDOUT, "LOG_STREAM_STDOUT"),
    new OutputReader(files.LOG_STREAM_STDERR, "LOG_STREAM_STDERR"),
  ];
  while (!signal.aborted) {
    // Check for the exit before marking, so that all output written before the exit is included.
    const isOver = !wanted.isFollowed || options.hasEnded();
    for (const file of Object.values(files)) file.mark(clock.now());
    for (const group of groupsOf(readers, isOver)) {
      const kept = group.filter((piece) => {
        const isSkipped = skippedLines > 0;
        if (isSkipped && piece.data.at(-1) === newline) skippedLines -= 1;
        return !isSkipped && isWanted(piece);
      });
      if (kept.length > 0) yield kept;
      else await setImmediate();
      if (signal.aborted) return;
    }
    if (isOver) return;
    await pause(clock, pollIntervalMs, signal);
  }
}

/** Merges the available entries of all readers in timestamp order, in batches. */
function* groupsOf(
  readers: readonly OutputReader[],
  isOver: boolean,
): Generator<readonly OutputPiece[], void, undefined> {
  // An exhausted reader is not polled again for each entry of the others.
  const unread = new Set(readers);
  let group: OutputPiece[] = [];
  let bytes = 0;
  for (;;) {
    const piece = takeEarliest(unread, isOver);
    if (piece !== undefined) {
      group.push(piece);
      bytes += piece.data.length;
      if (bytes < groupBytes && group.length < groupPiecesMax) continue;
    }
    if (group.length > 0) yield group;
    if (piece === undefined) return;
    group = [];
    bytes = 0;
  }
}

function takeEarliest(unread: Set<OutputReader>, isOver: boolean): OutputPiece | undefined {
  let earliest: { readonly reader: OutputReader; readonly piece: OutputPiece } | undefined;
  for (const reader of unread) {
    const piece = reader.peek(isOver);
    if (piece === undefined) unread.delete(reader);
    else if (earliest === undefined || isEarlier(piece, earliest.piece)) {
      earliest = { reader, piece };
    }
  }
  earliest?.reader.take();
  return earliest?.piece;
}

function isEarlier(left: OutputPiece, right: OutputPiece): boolean {
  return compareTimestamps(left.timestamp ?? beginning, right.timestamp ?? beginning) < 0;
}

async function countLines(file: OutputFile): Promise<number> {
  let lines = 0;
  for (let next = 0; ;) {
    const { position, bytes } = file.read(next, countedBytes);
    if (bytes.length === 0) return lines;
    for (let end = bytes.indexOf(newline); end !== -1; end = bytes.indexOf(newline, end + 1)) {
      lines += 1;
    }
    next = position + bytes.length;
    await setImmediate();
  }
}
