import type { Duration } from "@swarmkit/proto/types";

const smallUnits = [
  { name: "ms", nanos: 1_000_000 },
  { name: "µs", nanos: 1000 },
  { name: "ns", nanos: 1 },
] as const;

/** Formats a duration as Go does: `1h0m5s`, `1.5s`, `20ms`. */
export function formatDuration({ seconds, nanos }: Duration): string {
  if (seconds === 0 && nanos === 0) return "0s";
  const sign = seconds < 0 || nanos < 0 ? "-" : "";
  const [whole, rest] = [Math.abs(seconds), Math.abs(nanos)];
  if (whole === 0) {
    const unit = smallUnits.find((small) => rest >= small.nanos) ?? smallUnits[2];
    return `${sign}${rest / unit.nanos}${unit.name}`;
  }
  const fraction = rest === 0 ? "" : `.${String(rest).padStart(9, "0").replace(/0+$/, "")}`;
  const hours = whole >= 3600 ? `${Math.floor(whole / 3600)}h` : "";
  const minutes = whole >= 60 ? `${Math.floor(whole / 60) % 60}m` : "";
  return `${sign}${hours}${minutes}${whole % 60}${fraction}s`;
}
