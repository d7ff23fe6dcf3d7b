import { constants } from "node:os";

/** The first and last real-time signal numbers. */
const [realTimeFirst, realTimeLast] = [34, 64];

/** Parses a signal such as `SIGINT`, `int`, `2` or `RTMIN+3` into its number. Returns undefined if it is invalid. */
export function parseSignal(text: string): number | undefined {
  if (/^\d+$/.test(text)) return inRange(Number(text), 1);
  const name = text.toUpperCase().replace(/^SIG/, "");
  const realTime = /^RT(MIN|MAX)(?:([+-])(\d{1,2}))?$/.exec(name);
  if (realTime === null) return constants.signals[`SIG${name}` as NodeJS.Signals];
  const [, end, sign, distance = "0"] = realTime;
  const start = end === "MIN" ? realTimeFirst : realTimeLast;
  return inRange(start + Number(`${sign ?? ""}${distance}`), realTimeFirst);
}

function inRange(signal: number, first: number): number | undefined {
  return signal >= first && signal <= realTimeLast ? signal : undefined;
}
