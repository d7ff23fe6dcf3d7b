// Searches a swarm's files and output for secrets, in plaintext and in common encodings.
import { lstatSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** A value that must not appear outside its intended location. */
export interface Secret {
  readonly name: string;
  readonly value: Uint8Array;
}

/** Content to search, such as a file or a command's output. */
export interface Place {
  readonly name: string;
  readonly content: Uint8Array;
}

/** Returns `SECRET in PLACE` for each match, sorted. */
export function findSecrets(
  secrets: readonly Secret[],
  places: readonly Place[],
): readonly string[] {
  const found = secrets.flatMap(({ name, value }) => {
    const forms = formsOf(value);
    return places
      .filter(({ content }) => {
        const bytes = Buffer.from(content);
        return [bytes, joinLines(bytes)].some((text) => forms.some((form) => text.includes(form)));
      })
      .map((place) => `${name} in ${place.name}`);
  });
  return [...new Set(found)].sort();
}

/** Removes line breaks, which PEM inserts at arbitrary points, including PEM embedded in JSON. */
function joinLines(bytes: Buffer): Buffer {
  return Buffer.from(bytes.toString("latin1").replace(/\r?\n|\\n/g, ""), "latin1");
}

/** Reads every file under a directory, named by its relative path. */
export function readPlaces(directory: string): readonly Place[] {
  return readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((path) => lstatSync(join(directory, path)).isFile())
    .map((path) => ({ name: path, content: readFileSync(join(directory, path)) }));
}

/** Returns the value as raw bytes, in hexadecimal, and in base64 at each of the three possible alignments. */
function formsOf(value: Uint8Array): readonly Buffer[] {
  const bytes = Buffer.from(value);
  const encoded = [0, 1, 2].map((offset) => {
    const text = Buffer.concat([Buffer.alloc(offset), bytes]).toString("base64");
    // Drop the first and last characters, which depend on the adjacent bytes.
    return text.slice(Math.ceil((offset * 8) / 6), Math.floor(((offset + bytes.length) * 8) / 6));
  });
  const hex = bytes.toString("hex");
  return [bytes, ...[hex, hex.toUpperCase(), ...encoded].map((text) => Buffer.from(text))];
}
