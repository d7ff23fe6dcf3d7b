// Resolves flag values that refer to something else: a key in a file or the environment, or a group on this host.
import { readBoundedFileSync } from "../base/bounded-file.ts";
import { SwarmdError } from "../base/errors.ts";

/** Environment variable that supplies the unlock key without exposing it in the process list. */
export const unlockKeyVariable = "SWARMD_UNLOCK_KEY";

const groupFile = "/etc/group";

/** Reads a file and trims surrounding whitespace. Throws `flag-invalid`. */
export function readTextFile(flag: string, path: string): string {
  try {
    return readBoundedFileSync(path).toString().trim();
  } catch (error) {
    throw invalid(`${flag} ${path} cannot be read: ${(error as Error).message}`, error);
  }
}

/** Resolves a group name or number to a GID. Throws `flag-invalid`. */
export function findGroupId(flag: string, group: string): number {
  const number = /^\d{1,10}$/.test(group) ? Number(group) : findInFile(flag, group);
  // The kernel interprets the largest value as "leave the group unchanged".
  if (number !== undefined && number < 0xffff_ffff) return number;
  const remedy = `create it with 'groupadd ${group}', or use its numeric ID if it is defined elsewhere`;
  throw invalid(`${flag}: ${groupFile} has no group "${group}": ${remedy}`);
}

function findInFile(flag: string, group: string): number | undefined {
  const lines = readTextFile(flag, groupFile).split("\n");
  const fields = lines.map((line) => line.split(":")).find(([name]) => name === group);
  return fields === undefined ? undefined : Number(fields[2]);
}

export function invalid(message: string, cause?: unknown): SwarmdError {
  return new SwarmdError("flag-invalid", message, cause === undefined ? {} : { cause });
}
