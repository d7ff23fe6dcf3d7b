export const portMax = 65_535;

/** An inclusive range of ports. For a single port, both ends are equal. */
export interface PortRange {
  readonly first: number;
  readonly last: number;
}

/** Parses `PORT` or `FIRST-LAST`, or returns undefined. Port 0 is allowed; callers decide what it means. */
export function parsePortRange(text: string): PortRange | undefined {
  const match = /^([0-9]{1,5})(?:-([0-9]{1,5}))?$/.exec(text);
  if (match === null) return undefined;
  const first = Number(match[1]);
  const last = Number(match[2] ?? first);
  return first <= last && last <= portMax ? { first, last } : undefined;
}
