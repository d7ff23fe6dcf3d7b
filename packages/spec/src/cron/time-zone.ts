// Time zones and their offsets from UTC, in milliseconds.
import { accept, type Parsed, refuse } from "../parse/parsed.ts";

/**
 * Node accepts Java's abbreviations, in which BST is Bangladesh and AST is Alaska, and EST and MST, which have no
 * daylight saving time. The exceptions are the IANA names that mean what their users expect.
 */
const ambiguous = /^(?!CET|EET|GMT|HST|MET|UCT|WET)[a-z]{2}T$/i;
const remedy = "use an IANA name, such as Europe/Berlin or UTC";

/** By lowercase name. Creating a format takes far longer than using it. */
const formats = new Map<string, Intl.DateTimeFormat>();

export function parseTimeZone(text: string): Parsed<string> {
  return ambiguous.test(text)
    ? refuse("it is an ambiguous abbreviation", remedy)
    : parseStoredTimeZone(text);
}

/** Also accepts the abbreviations that earlier releases have stored. */
export function parseStoredTimeZone(text: string): Parsed<string> {
  try {
    if (/^[\w+:/-]{1,64}$/.test(text)) {
      getFormat(text);
      return accept(text);
    }
  } catch {
    // Intl has no other way to check a zone.
  }
  return refuse("it is not a known time zone", remedy);
}

/** Returns how far the zone's clocks are ahead of UTC. */
export function findOffset(zone: string, timeMs: number): number {
  const [, sign, hours = 0, minutes = 0] =
    /GMT([+-])(\d+):(\d+)/.exec(getFormat(zone).format(timeMs)) ?? [];
  return (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

/** Returns the first time with another offset than `afterMs`. The period must contain one change at most. */
export function findChange(zone: string, afterMs: number, untilMs: number): number | undefined {
  const offset = findOffset(zone, afterMs);
  if (findOffset(zone, untilMs) === offset) return undefined;
  let [low, high] = [afterMs, untilMs];
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (findOffset(zone, middle) === offset) low = middle;
    else high = middle;
  }
  return high;
}

function getFormat(timeZone: string): Intl.DateTimeFormat {
  const key = timeZone.toLowerCase();
  const format =
    formats.get(key) ?? new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  formats.set(key, format);
  return format;
}
