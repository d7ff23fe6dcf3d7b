/**
 * The node's private key file in SwarmKit's format: a PEM block whose headers hold the data encryption key and the
 * version of the key that encrypts it. OpenSSL rejects PEM headers on a PKCS#8 key, so this module handles the file as
 * text. node-keys.ts interprets the contents.
 */

import { atomicWrite, readFileIfAny } from "../../base/atomic-file.ts";
import { SwarmdError } from "../../base/errors.ts";

/** The parts of a key file. */
export interface KeyFile {
  /** The PEM label: "PRIVATE KEY", or "ENCRYPTED PRIVATE KEY" on a locked node. */
  readonly label: string;
  /** All headers. Unknown ones are preserved. */
  readonly headers: Readonly<Record<string, string>>;
  /** The base64 lines. */
  readonly body: string;
}

/** Names of the headers in use. */
export const keyHeaders = {
  dataKey: "raft-dek",
  pendingDataKey: "raft-dek-pending",
  dataKeyNeedsRotation: "raft-dek-needs-rotation",
  keyVersion: "kek-version",
} as const;

/** Only the owner may read a key. */
const keyFileMode = 0o600;

/** Reads a key file, or returns undefined if it does not exist. Rejects with `key-file-invalid`. */
export async function readKeyFile(path: string): Promise<KeyFile | undefined> {
  const bytes = await readFileIfAny(path);
  if (bytes === undefined) return undefined;
  return parseKeyFile(Buffer.from(bytes).toString("latin1"), path);
}

/** Replaces a key file atomically. */
export async function writeKeyFile(path: string, keyFile: KeyFile): Promise<void> {
  await atomicWrite(path, formatKeyFile(keyFile), keyFileMode);
}

/** Parses the first PEM block of `text`. `path` is used in errors. Throws `key-file-invalid`. */
export function parseKeyFile(text: string, path: string): KeyFile {
  const parts = /-----BEGIN ([A-Z0-9 ]+)-----\r?\n([\s\S]*?)-----END \1-----/.exec(text);
  if (parts === null) throw invalid(path, "it contains no PEM block");
  const lines = (parts[2] as string).split(/\r?\n/);
  const headers: Record<string, string> = {};
  const body: string[] = [];
  for (const line of lines) {
    const colon = line.indexOf(":");
    if (colon > 0) headers[line.slice(0, colon).trim()] = line.slice(colon + 1).trim();
    else if (line.trim() !== "") body.push(line.trim());
  }
  if (body.length === 0) throw invalid(path, "its PEM block is empty");
  return { label: parts[1] as string, headers, body: body.join("\n") };
}

/** Formats the file with its headers in Go's order: Proc-Type first, then by name. */
export function formatKeyFile(keyFile: KeyFile): string {
  const { body, headers, label } = keyFile;
  const rank = (name: string): string => (name === "Proc-Type" ? "" : name);
  const names = Object.keys(headers).sort((left, right) => (rank(left) < rank(right) ? -1 : 1));
  const lines = names.map((name) => `${name}: ${headers[name]}\n`);
  const separator = lines.length === 0 ? "" : "\n";
  return `-----BEGIN ${label}-----\n${lines.join("")}${separator}${body}\n-----END ${label}-----\n`;
}

/** Returns a copy with some headers changed. An undefined value removes the header. */
export function withHeaders(
  keyFile: KeyFile,
  changes: Readonly<Record<string, string | undefined>>,
): KeyFile {
  const merged = Object.entries({ ...keyFile.headers, ...changes });
  const kept = merged.filter((entry): entry is [string, string] => entry[1] !== undefined);
  return { ...keyFile, headers: Object.fromEntries(kept) };
}

function invalid(path: string, what: string): SwarmdError {
  return new SwarmdError(
    "key-file-invalid",
    `the key file ${path} is corrupt: ${what}; restore it from a backup, ` +
      "or remove the node from the swarm and rejoin it with an empty state directory",
  );
}
