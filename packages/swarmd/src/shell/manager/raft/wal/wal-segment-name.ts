/** The name of a log segment: `%016x-%016x.wal`, from its sequence number and the index of its first entry. */
export interface SegmentName {
  readonly sequence: number;
  /** The segment has no entry with a lower index, unless a later leader overwrote earlier entries. */
  readonly firstIndex: number;
  readonly fileName: string;
}

/** Suffix of segment files. */
const segmentSuffix = ".wal";

const segmentPattern = /^([0-9a-f]{16})-([0-9a-f]{16})\.wal$/;

/** Formats two numbers as in etcd's file names. */
export function formatNumberPair(first: number, second: number): string {
  return `${formatHex(first)}-${formatHex(second)}`;
}

/** The name of a segment. */
export function formatSegmentName(sequence: number, firstIndex: number): SegmentName {
  const fileName = `${formatNumberPair(sequence, firstIndex)}${segmentSuffix}`;
  return { sequence, firstIndex, fileName };
}

/** Returns undefined if the name is not that of a segment. */
export function parseSegmentName(fileName: string): SegmentName | undefined {
  const match = segmentPattern.exec(fileName);
  if (match === null) return undefined;
  const sequence = Number(`0x${match[1]}`);
  const firstIndex = Number(`0x${match[2]}`);
  if (!Number.isSafeInteger(sequence) || !Number.isSafeInteger(firstIndex)) return undefined;
  return { sequence, firstIndex, fileName };
}

function formatHex(value: number): string {
  return value.toString(16).padStart(16, "0");
}
