import type { Timestamp } from "@swarmkit/proto/types";

const dayS = 86_400;
const daysOf400Years = 146_097;

/** Formats a timestamp in UTC with nanosecond precision. As in Docker, an unset time is the Unix epoch. */
export function formatTime(
  { seconds, nanos }: Pick<Timestamp, "seconds" | "nanos"> = { seconds: 0, nanos: 0 },
  separator: string,
  zone: string,
): string {
  const days = Math.floor(seconds / dayS);
  const second = seconds - days * dayS;
  const clock = [second / 3600, (second / 60) % 60, second % 60].map(pad).join(":");
  const fraction = nanos === 0 ? "" : `.${String(nanos).padStart(9, "0").replace(/0+$/, "")}`;
  return `${formatDate(days)}${separator}${clock}${fraction}${zone}`;
}

/**
 * Formats a number of days since the Unix epoch. The calculation starts years in March, so that leap days come last.
 */
function formatDate(days: number): string {
  // Days since March 1 of year 0.
  const day = days + 719_468;
  const era = Math.floor(day / daysOf400Years);
  const ofEra = day - era * daysOf400Years;
  const leapDays =
    Math.floor(ofEra / 1460) - Math.floor(ofEra / 36_524) + Math.floor(ofEra / 146_096);
  const yearOfEra = Math.floor((ofEra - leapDays) / 365);
  const firstOfYear = yearOfEra * 365 + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100);
  const ofYear = ofEra - firstOfYear;
  // Starting from March, every five months have 153 days.
  const monthFromMarch = Math.floor((5 * ofYear + 2) / 153);
  const dayOfMonth = ofYear - Math.floor((153 * monthFromMarch + 2) / 5) + 1;
  const month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9;
  const year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0);
  return `${String(year).padStart(4, "0")}-${pad(month)}-${pad(dayOfMonth)}`;
}

function pad(value: number): string {
  return String(Math.floor(value)).padStart(2, "0");
}
