// Looks for secrets in whatever a swarm leaves behind, in the forms that they get written in.
import { lstatSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Something that nobody may find except where it belongs. */
export interface Secret {
  readonly name: string;
  readonly value: Uint8Array;
}

/** Something that may hold one: a file, or what a command has printed. */
export interface Place {
  readonly name: string;
  readonly content: Uint8Array;
}

/** `SECRET in PLACE` for everything that was found, in order. */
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

/** PEM breaks its lines anywhere, and so does JSON with PEM in it. */
function joinLines(bytes: Buffer): Buffer {
  return Buffer.from(bytes.toString("latin1").replace(/\r?\n|\\n/g, ""), "latin1");
}

/** Every file below a directory, by its path from there. */
export function readPlaces(directory: string): readonly Place[] {
  return readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((path) => lstatSync(join(directory, path)).isFile())
    .map((path) => ({ name: path, content: readFileSync(join(directory, path)) }));
}

/** As it is, in hexadecimal, and in base64 at each of the three offsets that it may begin at. */
function formsOf(value: Uint8Array): readonly Buffer[] {
  const bytes = Buffer.from(value);
  const encoded = [0, 1, 2].map((offset) => {
    const text = Buffer.concat([Buffer.alloc(offset), bytes]).toString("base64");
    // The first and the last characters depend on what stands beside.
    return text.slice(Math.ceil((offset * 8) / 6), Math.floor(((offset + bytes.length) * 8) / 6));
  });
  const hex = bytes.toString("hex");
  return [bytes, ...[hex, hex.toUpperCase(), ...encoded].map((text) => Buffer.from(text))];
}
