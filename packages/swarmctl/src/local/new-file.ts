import { CliError } from "../base/errors.ts";

/** A file that becomes visible only when it is complete. */
export interface NewFile {
  write(bytes: Uint8Array): Promise<void>;
  /** Durably moves the file into place. */
  commit(): Promise<void>;
  /** Removes the temporary file. Does nothing after a commit. */
  discard(): Promise<void>;
}

/**
 * Starts a file that only its owner can read. Throws CliError if the file cannot be created, if it exists and
 * `replaces` is false, or if the path leads to anything but a regular file. The file's methods also throw CliError.
 */
export type CreateFile = (
  path: string,
  options: { readonly replaces: boolean },
) => Promise<NewFile>;

/** The error for a path that already exists. */
export function alreadyThere(path: string): CliError {
  return new CliError("conflict", {
    what: `cannot write ${path}`,
    why: "the file already exists",
    remedy: "choose another path, or use --force to overwrite it",
  });
}
