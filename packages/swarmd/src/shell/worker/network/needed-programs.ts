import { access, constants } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { type NetworkProgram, packagesOf } from "@swarmkit/spec/overlay";

/** Returns a message that names the missing programs and their packages, or undefined if none are missing. */
export async function findMissingPrograms(
  wanted: readonly NetworkProgram[],
  path: string = process.env["PATH"] ?? "",
): Promise<string | undefined> {
  const directories = path.split(delimiter).filter((directory) => directory !== "");
  const missing: NetworkProgram[] = [];
  for (const program of wanted) {
    const found = directories.map((directory) => access(join(directory, program), constants.X_OK));
    await Promise.any(found).catch(() => missing.push(program));
  }
  if (missing.length === 0) return undefined;
  return `${missing.join(", ")} not found on this host: install ${packagesOf(missing).join(", ")}`;
}
