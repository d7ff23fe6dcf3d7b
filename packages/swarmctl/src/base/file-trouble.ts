import { CliError } from "./errors.ts";

/** Messages for common filesystem error codes. */
const reasons: Readonly<Record<string, string>> = {
  EACCES: "permission denied",
  EISDIR: "it is a directory",
  ENOENT: "no such file or directory",
  ENOSPC: "no space left on device",
  ENOTDIR: "part of the path is not a directory",
  EROFS: "the filesystem is read-only",
};

/** Describes why a file cannot be read or written. */
export function describeFileTrouble(error: unknown): string {
  const { code = "", message } = error as NodeJS.ErrnoException;
  return reasons[code] ?? message;
}

/** Converts a failed file operation to a CliError. A CliError is returned unchanged. */
export function fileError(what: string, cause: unknown): CliError {
  if (cause instanceof CliError) return cause;
  const parts = { what, why: describeFileTrouble(cause), remedy: "check the path and the file" };
  return new CliError("failed", parts, { cause });
}
