// Reads the files that the user names, and standard input, into memory.
import { createReadStream } from "node:fs";
import { readdir } from "node:fs/promises";
import { addAbortSignal, type Readable } from "node:stream";
import { CliError } from "../base/errors.ts";
import { describeFileTrouble } from "../base/file-trouble.ts";
import {
  type InputKind,
  InputTooLarge,
  inputLimits,
  readWithinLimit,
  totalInputLimit,
} from "../base/input-limits.ts";
import { refuseOnWindows } from "../base/windows.ts";

/** The contents of a file, or the reason it cannot be read. */
export type FoundFile =
  | { readonly ok: true; readonly bytes: Uint8Array }
  | {
      readonly ok: false;
      readonly isMissing: boolean;
      readonly why: string;
      /** Set if the file is too large. */
      readonly remedy?: string;
      /** The directory's entries, if the path is a directory. */
      readonly entries?: readonly string[];
    };

/** Both methods throw CliError after an interrupt, and once all input together exceeds its limit. */
export class InputReader {
  readonly #signal: AbortSignal;
  #totalBytes = 0;

  constructor(signal: AbortSignal) {
    this.#signal = signal;
  }

  /** Reads a whole file, or standard input for `-`. Throws CliError on failure. */
  async readInput(path: string, kind: InputKind): Promise<Uint8Array> {
    const isStandardInput = path === "-";
    const name = isStandardInput ? "standard input" : path;
    if (isStandardInput && process.stdin.isTTY) {
      refuseOnWindows("cannot read standard input", "console");
      process.stderr.write("Reading from standard input; press Ctrl-D on a new line to finish\n");
    }
    try {
      return await this.#read(isStandardInput ? process.stdin : createReadStream(path), name, kind);
    } catch (cause) {
      if (cause instanceof CliError) throw cause;
      const why = describeFileTrouble(cause);
      const parts =
        cause instanceof InputTooLarge
          ? { what: `cannot use ${name}`, why, remedy: cause.remedy }
          : { what: `cannot read ${name}`, why, remedy: "specify a readable file" };
      throw new CliError("failed", parts, { cause });
    }
  }

  async findFile(path: string, kind: InputKind): Promise<FoundFile> {
    try {
      return { ok: true, bytes: await this.#read(createReadStream(path), path, kind) };
    } catch (error) {
      if (error instanceof CliError) throw error;
      if ((error as NodeJS.ErrnoException).code !== "EISDIR") return toFailure(error);
      return await readdir(path).then((entries) => ({ ...toFailure(error), entries }), toFailure);
    }
  }

  async #read(stream: Readable, name: string, kind: InputKind): Promise<Uint8Array> {
    try {
      const bytes = await readWithinLimit(addAbortSignal(this.#signal, stream), kind);
      this.#count(bytes.length, name);
      return bytes;
    } catch (error) {
      if (this.#signal.aborted) throw interrupted(name);
      // Otherwise, thousands of oversized files would each be read up to their limit.
      if (error instanceof InputTooLarge) this.#count(inputLimits[kind].bytesMax, name);
      throw error;
    }
  }

  #count(bytes: number, name: string): void {
    const { bytesMax, why, remedy } = totalInputLimit;
    this.#totalBytes += bytes;
    if (this.#totalBytes <= bytesMax) return;
    throw new CliError("failed", { what: `cannot use ${name}`, why, remedy });
  }
}

function toFailure(error: unknown): FoundFile & { readonly ok: false } {
  const { code } = error as NodeJS.ErrnoException;
  return {
    ok: false,
    isMissing: code === "ENOENT" || code === "ENOTDIR",
    why: describeFileTrouble(error),
    ...(error instanceof InputTooLarge && { remedy: error.remedy }),
  };
}

function interrupted(name: string): CliError {
  return new CliError("interrupted", {
    what: "interrupted",
    why: `${name} was still being read`,
    remedy: "nothing was created",
  });
}
