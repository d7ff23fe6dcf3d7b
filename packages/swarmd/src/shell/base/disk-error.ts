import { SwarmdError } from "./errors.ts";

export function isDiskFull(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === "ENOSPC" || code === "EDQUOT" || code === "disk-full";
}

/** Converts a failed file operation into a coded error. Coded errors are returned unchanged. */
export function toDiskError(cause: unknown, operation: string, path: string): SwarmdError {
  if (cause instanceof SwarmdError) return cause;
  const { code = "unknown", message } = cause as NodeJS.ErrnoException;
  if (isDiskFull(cause)) {
    return new SwarmdError(
      "disk-full",
      `cannot ${operation} ${path}: no space left on the disk; free some space and restart swarmd; ` +
        "no acknowledged data was lost",
      { cause },
    );
  }
  if (code === "EACCES" || code === "EPERM" || code === "EROFS") {
    const remedy =
      code === "EROFS"
        ? "check the kernel log for disk errors, make the file system writable, then restart swarmd"
        : "grant write permission to the user that runs swarmd";
    return new SwarmdError(
      "state-dir-unwritable",
      `cannot ${operation} ${path}: ${message}; ${remedy}`,
      { cause },
    );
  }
  return new SwarmdError(
    "disk-failed",
    `cannot ${operation} ${path}: ${message}; check the disk and the kernel log, then restart swarmd`,
    { cause },
  );
}
