// Resolves the commands that dump a service's data and load it again: those of a preset, or the user's own.
import { parseShellWords } from "../parse/shell-words.ts";
import {
  type BackupPreset,
  backupCommandPolicy,
  backupPresets,
  findPreset,
  restoreCommandPolicy,
} from "../policies/backup-policies.ts";
import { isPolicySet, type Labeled, readPolicy } from "../policies/policy.ts";
import { presetScripts } from "./preset-scripts.ts";

/** The arguments of each command. Empty if the command is not set. */
interface DumpCommands {
  readonly dump: readonly string[];
  readonly restore: readonly string[];
}

export function savesDump(spec: Labeled): boolean {
  return isPolicySet(backupCommandPolicy, spec) || findPreset(spec) !== undefined;
}

/** With the path of a saved dump, returns the commands that fit it, because the service's method may have changed since. */
export function resolveDumpCommands(spec: Labeled, savedPath?: string): DumpCommands {
  const preset = savedPath === undefined ? findPreset(spec) : presetOfDump(savedPath);
  if (preset === undefined)
    return {
      dump: splitCommand(readPolicy(backupCommandPolicy, spec)),
      restore: splitCommand(readPolicy(restoreCommandPolicy, spec)),
    };
  const { dump, restore } = presetScripts[preset];
  return { dump: ["sh", "-c", dump], restore: ["sh", "-c", restore] };
}

export function isPresetRestore(words: readonly string[]): boolean {
  return backupPresets.some((preset) => words.includes(presetScripts[preset].restore));
}

/** Only the path names the preset. The backup's method is `command`, so that no release mistakes the file for an archive. */
export function toDumpPath(slotKey: string, preset?: BackupPreset): string {
  return preset === undefined ? `/${slotKey}.dump` : `/${slotKey}.${preset}.sql`;
}

export function presetOfDump(path: string): BackupPreset | undefined {
  return backupPresets.find((preset) => path.endsWith(`.${preset}.sql`));
}

export function describeDumpRestore(path: string): string {
  const preset = presetOfDump(path);
  if (preset === undefined)
    return "the dump replaces the whole volume: whatever it lacks, such as other databases and roles, is removed from the service";
  const [accounts, change] =
    preset === "postgres"
      ? ["POSTGRES_USER", "ALTER ROLE"]
      : [`root and ${preset.toUpperCase()}_USER`, "ALTER USER"];
  return [
    "the dump replaces the whole server, and configuration files in the data directory are reset",
    `accounts get the passwords in the service's variables, not those in the backup: if you have changed the password of ${accounts} with ${change}, the variable's password is valid again, so change it once more, and update the variable; other accounts have their saved passwords`,
  ].join("\n");
}

export function splitCommand(command: string): readonly string[] {
  const words = parseShellWords(command, { hasComments: false });
  return words.ok ? words.value : [];
}
