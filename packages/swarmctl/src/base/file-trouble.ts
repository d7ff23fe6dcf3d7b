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
