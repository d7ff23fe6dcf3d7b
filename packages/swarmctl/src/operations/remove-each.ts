import type { CommandContext } from "./command/context.ts";
import { tryEach } from "./try-each.ts";

/** Removes objects as `tryEach` does, and prints each removed name. `remove` returns false if there was nothing to remove. */
export function removeEach(
  { report }: CommandContext,
  names: readonly string[],
  remove: (wanted: string) => Promise<unknown>,
): Promise<void> {
  return tryEach(async (attempt) => {
    for (const wanted of names)
      await attempt(async () => {
        if ((await remove(wanted)) !== false) report([], { write: `${wanted}\n` });
      });
  });
}
