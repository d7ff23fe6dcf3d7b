// Reads the entry names of a tar stream. tar's own listing escapes and converts them, depending on system and locale.
import { tarPadding } from "./tar.ts";

/** A directory's entries, in which only subdirectories have a value. Each character of a name is one byte. */
export type NameTree = Map<string, NameTree | undefined>;

const blockBytes = 512;
/** The limit of Go's archive/tar, with which the engine writes archives. */
const extendedHeaderBytesMax = 1 << 20;

/** Passes the archive through, and adds its entries to `names`. Detecting damage is left to tar. */
export async function* recordNames(
  archive: AsyncIterable<Uint8Array>,
  names: NameTree,
): AsyncIterable<Uint8Array> {
  const parser = parseHeaders((path, type) => addPath(names, path, type === "5"));
  let step = parser.next();
  let [position, text] = [0, ""];
  for await (const chunk of archive) {
    while (!step.done) {
      const [start, end] = step.value;
      const part = chunk.subarray(Math.max(start - position, 0), end - position);
      text += Buffer.from(part).toString("latin1");
      if (end > position + chunk.length) break;
      step = parser.next(text);
      text = "";
    }
    position += chunk.length;
    yield chunk;
  }
}

/** Yields each range of the archive that it needs, and receives its bytes as Latin-1. */
export function* parseHeaders(
  onEntry: (path: string, type: string, start: number, end: number) => void,
): Generator<[start: number, end: number], void, string> {
  let extended = new Map<string, string>();
  for (let at = 0; ;) {
    const header = yield [at, at + blockBytes];
    at += blockBytes;
    const field = (start: number, end: number): string => untilNul(header.slice(start, end));
    const type = field(156, 157);
    const size = Number(extended.get("size") ?? Number.parseInt(field(124, 136), 8));
    // The end marker has no size.
    if (!Number.isSafeInteger(size) || size < 0) return;
    if (/[xgLK]/.test(type)) {
      const text = yield [at, at + Math.min(size, extendedHeaderBytesMax)];
      if (type === "x") extended = new Map(parsePaxRecords(text));
      if (type === "L") extended.set("path", untilNul(text));
    } else {
      const prefix = field(257, 263) === "ustar" ? field(345, 500) : "";
      onEntry(extended.get("path") ?? `${prefix}/${field(0, 100)}`, type, at, at + size);
      extended.clear();
    }
    at += size + tarPadding(size).length;
  }
}

function untilNul(text: string): string {
  return text.replace(/\0.*/s, "");
}

function* parsePaxRecords(text: string): Iterable<[string, string]> {
  for (let rest = text; ;) {
    const [head, length, key = ""] = /^([1-9]\d*) ([^=]*)=/.exec(rest) ?? [];
    if (head === undefined) return;
    yield [key, rest.slice(head.length, Number(length) - 1)];
    rest = rest.slice(Number(length));
  }
}

function addPath(root: NameTree, path: string, isDirectory: boolean): void {
  const parts = path.split("/").filter((part) => part !== "" && part !== ".");
  const file = isDirectory ? undefined : parts.pop();
  let directory = root;
  for (const part of parts) {
    const child: NameTree = directory.get(part) ?? new Map();
    directory.set(part, child);
    directory = child;
  }
  if (file !== undefined) directory.set(file, undefined);
}
