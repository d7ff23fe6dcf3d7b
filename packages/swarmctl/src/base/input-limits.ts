// How much swarmctl reads of each kind of input. A limit applies to the bytes that arrive, because a pipe or a device
// has no size that could be checked first.
import { configBytesLimit, secretBytesLimit } from "@swarmkit/spec";

export type InputKind =
  | "compose"
  | "config"
  | "docker-config"
  | "env-file"
  | "inventory"
  | "package"
  | "pem"
  | "recovery-kit"
  | "release-metadata"
  | "seccomp"
  | "secret"
  | "token";

export interface InputLimit {
  readonly bytesMax: number;
  /** The reason and the remedy for a larger input. */
  readonly why: string;
  readonly remedy: string;
}

const mebibyte = 2 ** 20;
/** Larger than any handwritten file. */
const textBytesMax = 16 * mebibyte;

export const inputLimits: Readonly<Record<InputKind, InputLimit>> = {
  compose: atMost(textBytesMax, "a Compose file or an env file"),
  config: storedInSwarm(configBytesLimit, "a config"),
  "docker-config": atMost(textBytesMax, "Docker's configuration file"),
  "env-file": atMost(textBytesMax, "an env file"),
  inventory: atMost(textBytesMax, "an inventory file"),
  // A release is about 50 MiB.
  package: atMost(512 * mebibyte, "a package"),
  pem: atMost(1000 * 1024, "a certificate or key file"),
  "recovery-kit": atMost(mebibyte, "a recovery kit"),
  "release-metadata": atMost(mebibyte, "a release's key, checksums or signature"),
  seccomp: atMost(textBytesMax, "a seccomp profile"),
  secret: storedInSwarm(secretBytesLimit, "a secret"),
  token: atMost(mebibyte, "an ID token"),
};

/** A project or an inventory can name thousands of files, and all of them stay in memory. */
export const totalInputLimit: InputLimit = {
  bytesMax: 256 * mebibyte,
  why: `with it, the input is larger than ${formatLimit(256 * mebibyte)}, the limit for all files of a command`,
  remedy: "use fewer or smaller files",
};

function atMost(bytesMax: number, name: string): InputLimit {
  const why = `it is larger than ${formatLimit(bytesMax)}, the limit for ${name}`;
  return { bytesMax, why, remedy: "check that it is the right file, or make it smaller" };
}

/** The managers reject data that reaches the limit. */
function storedInSwarm(bytesLimit: number, name: string): InputLimit {
  const why = `it is too large: ${name} must be smaller than ${formatLimit(bytesLimit)}`;
  const remedy = "use a smaller file, or put the data in the image or a volume";
  return { bytesMax: bytesLimit - 1, why, remedy };
}

function formatLimit(bytes: number): string {
  const rounded = bytes % mebibyte === 0 ? `${bytes / mebibyte} MiB` : `${bytes / 1024} KiB`;
  return `${bytes} bytes (${rounded})`;
}

export class InputTooLarge extends Error {
  readonly remedy: string;

  constructor({ why, remedy }: InputLimit) {
    super(why);
    this.remedy = remedy;
  }
}

/** Reads a whole stream. Throws InputTooLarge as soon as it exceeds the limit. */
export async function readWithinLimit(
  chunks: AsyncIterable<Uint8Array>,
  kind: InputKind,
): Promise<Uint8Array> {
  const limit = inputLimits[kind];
  // A list of the chunks would take many times their size if a pipe delivers a few bytes at a time.
  let bytes = new Uint8Array(0);
  let length = 0;
  for await (const chunk of chunks) {
    const needed = length + chunk.length;
    if (needed > limit.bytesMax) throw new InputTooLarge(limit);
    if (needed > bytes.length) {
      const larger = new Uint8Array(Math.min(Math.max(needed, 2 * length), limit.bytesMax));
      larger.set(bytes);
      bytes = larger;
    }
    bytes.set(chunk, length);
    length = needed;
  }
  return bytes.subarray(0, length);
}
