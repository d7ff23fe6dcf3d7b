// Creates ustar archives in memory, for images, packages and downloads.
import { dirname } from "node:path";

/** A file, directory or symlink, owned by root. The path has no leading slash. */
export type TarEntry =
  | { readonly type: "file"; readonly path: string; readonly data: Uint8Array; mode?: number }
  | { readonly type: "directory"; readonly path: string; mode?: number }
  | { readonly type: "link"; readonly path: string; readonly target: string };

const blockBytes = 512;

/**
 * Creates a reproducible ustar archive. All entries get the same modification time, in seconds since the Unix epoch.
 */
export function packTar(entries: readonly TarEntry[], timeSeconds = 0): Uint8Array[] {
  const chunks = entries.flatMap((entry) => {
    const data = entry.type === "file" ? entry.data : new Uint8Array();
    const padding = tarPadding(data.length);
    return [tarHeader(entry, data.length, timeSeconds), data, padding].filter(
      ({ length }) => length > 0,
    );
  });
  return [...chunks, new Uint8Array(2 * blockBytes)];
}

/** Prepends entries for all parent directories, because the engine gives implicit directories unexpected modes. */
export function withDirs(entries: readonly TarEntry[]): TarEntry[] {
  const dirs = new Set<string>();
  for (const { path } of entries) {
    for (let dir = dirname(path); dir !== "."; dir = dirname(dir)) dirs.add(dir);
  }
  const known = new Set(entries.map(({ path }) => path));
  const added = [...dirs].filter((path) => !known.has(path)).sort();
  return [...added.map((path): TarEntry => ({ type: "directory", path })), ...entries];
}

/** Returns the headers of an entry whose content is streamed. PAX records lift the limits on names and sizes. */
export function paxHeaders(entry: TarEntry, size: number, timeSeconds: number): Uint8Array[] {
  const fields = {
    path: entry.path,
    size,
    ...(entry.type === "link" && { linkpath: entry.target }),
  };
  const records = Object.entries(fields).map(([key, value]) => {
    const text = ` ${key}=${value}\n`;
    const bytes = Buffer.byteLength(text);
    // The length includes its own digits.
    return `${bytes + String(bytes + String(bytes).length).length}${text}`;
  });
  const data = Buffer.from(records.join(""));
  const placeholder = { ...entry, path: "pax", target: "pax" };
  return [
    tarHeader({ type: "file", path: "pax", data }, data.length, 0, "x"),
    data,
    tarPadding(data.length),
    tarHeader(placeholder, size < 8 ** 11 ? size : 0, timeSeconds),
  ];
}

export function tarPadding(sizeBytes: number): Uint8Array {
  return new Uint8Array((blockBytes - (sizeBytes % blockBytes)) % blockBytes);
}

/** Returns the header of an entry with `sizeBytes` of content. */
export function tarHeader(
  entry: TarEntry,
  sizeBytes: number,
  timeSeconds: number,
  flag?: string,
): Uint8Array {
  const header = Buffer.alloc(blockBytes);
  const octal = (value: number, digits: number): string => value.toString(8).padStart(digits, "0");
  const kind = {
    file: { flag: "0", mode: 0o644 },
    directory: { flag: "5", mode: 0o755 },
    link: { flag: "2", mode: 0o777 },
  }[entry.type];
  const mode = entry.type === "link" ? kind.mode : (entry.mode ?? kind.mode);
  const path = entry.type === "directory" ? `${entry.path}/` : entry.path;
  const target = entry.type === "link" ? entry.target : "";
  if (Buffer.byteLength(path) > 100 || Buffer.byteLength(target) > 100) {
    throw new Error(`${path}: the path is too long for a tar archive`);
  }
  header.write(path, 0);
  header.write(`${octal(mode, 7)}\0${octal(0, 7)}\0${octal(0, 7)}\0`, 100);
  // The checksum is computed with its own field filled with spaces.
  header.write(`${octal(sizeBytes, 11)}\0${octal(timeSeconds, 11)}\0`, 124);
  header.write(`${" ".repeat(8)}${flag ?? kind.flag}`, 148);
  header.write(target, 157);
  header.write("ustar\u000000", 257);
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.write(`${octal(sum, 6)}\0 `, 148);
  return header;
}
