// Validates `--hostname`, because node names appear in operators' terminals and shell commands.
import { existsSync } from "node:fs";
import { unsafeNameCharacter } from "@swarmkit/spec/swarmd-settings";
import { SwarmdError } from "../base/errors.ts";
import type { SwarmdFlags } from "../base/swarmd-flags.ts";
import { statePaths } from "../identity/state-dir/state-paths.ts";

/**
 * Throws `flag-invalid` for a new node's unsafe name. A node that has already joined gets a warning instead, because
 * earlier releases accepted any name and constraints may refer to it.
 */
export function checkHostname({ hostname = "", stateDir }: SwarmdFlags): string | undefined {
  const [character] = unsafeNameCharacter.exec(hostname) ?? [];
  if (character === undefined) return undefined;
  const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, "0");
  const shown = /[!-~]/.test(character) ? `the character ${character}` : `the character U+${code}`;
  const problem = `--hostname contains ${shown}, which is unsafe in terminals and shells; use letters, digits, '.', '-' and '_'`;
  if (existsSync(statePaths(stateDir).nodeCertificate)) return problem;
  throw new SwarmdError("flag-invalid", problem);
}
