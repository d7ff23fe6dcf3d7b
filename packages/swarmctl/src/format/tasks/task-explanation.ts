import { keepCause, type Reason } from "@swarmkit/spec/problems";
import { type Detail, formatDetails, reasonDetails } from "../details.ts";
import { toPrintable } from "../printable.ts";

export interface Report {
  readonly heading: string;
  readonly reasons: readonly Reason[];
  /** The last log lines of the task that the first reason is about. */
  readonly log: readonly string[];
}

/** Formats the effect, the cause with the log, and the remedy. The log is shortened to fit those into `linesMax` lines. */
export function formatReport(
  { heading, log, reasons }: Report,
  widthMax: number,
  linesMax: number = Infinity,
): string {
  const [cause, ...rest] = reasonDetails("Why", reasons);
  const format = (count: number, after: readonly Detail[]): string => {
    const quoted = keepCause(log, count).map((value) => ({ depth: 0, label: "Log", value }));
    const details = cause === undefined ? quoted : [cause, ...quoted, ...after];
    return `${toPrintable(heading)}\n${formatDetails(details, widthMax)}`;
  };
  let count = log.length;
  while (count > 1 && format(count, rest.slice(0, 1)).split("\n").length - 1 > linesMax) count--;
  return format(count, rest);
}
