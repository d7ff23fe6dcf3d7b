// The parts of progress lines.

import { formatBytes } from "./quantity.ts";

/** Formats `0.4s`, `12s`, `3m05s` or `2h10m`. */
export function formatElapsed(elapsedMs: number): string {
  const seconds = Math.floor(Math.max(0, elapsedMs) / 1000);
  const pad = (count: number): string => String(count % 60).padStart(2, "0");
  if (seconds < 1) return `0.${Math.floor(Math.max(0, elapsedMs) / 100)}s`;
  if (seconds < 60) return `${seconds}s`;
  const minutes = Math.floor(seconds / 60);
  return minutes < 60
    ? `${minutes}m${pad(seconds)}s`
    : `${Math.floor(minutes / 60)}h${pad(minutes)}m`;
}

/** Appends the details and, after the first second, the time, which shows that the command is still running. */
export function withDetails(text: string, elapsedMs: number, detail = ""): string {
  const details = [detail, elapsedMs < 1000 ? "" : formatElapsed(elapsedMs)].filter(Boolean);
  return details.length === 0 ? text : `${text} (${details.join(", ")})`;
}

/** Formats `25%, 10 MiB of 40 MiB`. A total that is unknown (0) or has proved too low is omitted. */
export function formatTransfer(bytes: number, totalBytes: number, qualifier = ""): string {
  if (totalBytes <= 0 || bytes > totalBytes) return formatBytes(bytes);
  // Some transfers count only when they are complete, and a standing 0% looks like a hang.
  if (bytes === 0) return `${qualifier}${formatBytes(totalBytes)} in total`;
  const percent = Math.floor((bytes / totalBytes) * 100);
  return `${percent}%, ${formatBytes(bytes)} of ${qualifier}${formatBytes(totalBytes)}`;
}

/**
 * Cuts a printable line to at most `width` cells. Any character outside ASCII counts as two, which is its width at most
 * on every terminal, whereas terminals disagree on the exact width of emoji and even of Cyrillic letters.
 */
export function clip(line: string, width: number): string {
  let [cells, length] = [0, 0];
  for (const character of line) {
    cells += character <= "~" ? 1 : 2;
    if (cells > width) break;
    length += character.length;
  }
  return line.slice(0, length);
}
