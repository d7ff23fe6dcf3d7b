// The flags with which a node's owner decides what its tasks may do, whatever the managers ask for.
import { parsePermissions, parsePublicKeys, permissions } from "@swarmkit/spec/policies";
import type { Command } from "commander";
import { SwarmdError } from "../base/errors.ts";
import type { SwarmdFlags } from "../base/swarmd-flags.ts";
import { readTextFile } from "./flag-sources.ts";

export interface RawTaskPolicyFlags {
  readonly allow: readonly string[];
  readonly signatureKeys: readonly string[];
}

const choices = `${permissions.join(", ")}, or all`;

export function defineTaskPolicyFlags(command: Command): void {
  const append = (text: string, before: readonly string[]): readonly string[] => [...before, text];
  command
    .option(
      "--allow <list>",
      `host access that tasks may have (repeatable): ${choices}`,
      append,
      [],
    )
    .option(
      "--signature-keys <path>",
      "run only images that are signed with a public key in this file (repeatable)",
      append,
      [],
    );
}

export function readTaskPolicyFlags(
  raw: RawTaskPolicyFlags,
): Pick<SwarmdFlags, "allowed" | "signatureKeys"> {
  const list = raw.allow.join(",");
  const allowed = parsePermissions(list);
  if (allowed === undefined)
    throw new SwarmdError("flag-invalid", `--allow ${list} is invalid; choose from ${choices}`);
  return { allowed, signatureKeys: raw.signatureKeys.flatMap(readKeys) };
}

function readKeys(path: string): readonly string[] {
  const keys = parsePublicKeys(readTextFile("--signature-keys", path));
  if (keys.ok) return keys.value;
  throw new SwarmdError("flag-invalid", `--signature-keys ${path}: ${keys.why}; ${keys.remedy}`);
}
