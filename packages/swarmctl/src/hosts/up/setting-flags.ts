import { usageError } from "../../base/errors.ts";
import type { Settings } from "./desired-host.ts";
import { parseSettings } from "./settings-file.ts";

/** Combines `--setting` and `--setting-rm`. Throws CliError if they are invalid. */
export function readSettingFlags(items: readonly string[], removals: readonly string[]): Settings {
  const parsed = parseSettings(items);
  if (!parsed.ok) throw usageError("invalid --setting", parsed.why, parsed.remedy);
  const settings = new Map(parsed.value);
  for (const name of removals.map((word) => word.replace(/^--/, ""))) {
    const what = "invalid --setting-rm";
    if (!/^[\w-]+$/.test(name))
      throw usageError(what, "it takes a setting name without a value", "specify just the name");
    if (parsed.value.has(name))
      throw usageError(what, `${name} is also specified with --setting`, "use only one of the two");
    settings.set(name, []);
  }
  return settings;
}
