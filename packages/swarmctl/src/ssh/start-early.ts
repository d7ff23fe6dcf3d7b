// ssh takes longer than all the rest of a short command. Where it is clear from the first words that it is needed, it
// starts before the command's own modules are loaded. What is decided here is a guess: the command line is read later.

import type { ContextStore } from "../contexts/context-store.ts";
import { findPlace, type PlaceFlags } from "../contexts/find-place.ts";
import { parseManagerPlace } from "./manager-place.ts";
import { openTunnel, type Tunnel } from "./open-tunnel.ts";

/** Flags before the command that say which manager is meant, or that have a value. */
const placeFlags: Readonly<Record<string, keyof PlaceFlags | "timeout">> = {
  "--host": "host",
  "-H": "host",
  "--context": "context",
  "--socket": "socket",
  "-s": "socket",
  "--timeout": "timeout",
};

/** These have no manager to ask, or seldom. */
const commandsAlone =
  /^(?:__complete|completion|context|help|version|up|down|stack config|(?:cluster|swarm) (?:init|join|unlock))\b/;

/** The tunnel that the command will want; undefined where that is not clear, or where it wants none. */
export function startEarly(
  words: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
  contexts: ContextStore,
): Tunnel | undefined {
  try {
    const flags = guessFlags(words);
    if (flags === undefined) return undefined;
    const { ssh, ...rest } = findPlace(flags, { environment, contexts });
    return ssh === undefined ? undefined : openTunnel({ ...rest, ssh }, { mayAsk: true });
  } catch {
    // Whoever reads the whole command line says what is wrong.
    return undefined;
  }
}

/** Undefined where the words behind the command may say something else, or no manager is asked. */
export function guessFlags(words: readonly string[]): PlaceFlags | undefined {
  const flags: { -readonly [Key in keyof PlaceFlags]: PlaceFlags[Key] } = {};
  let index = 0;
  for (; words[index]?.startsWith("-"); index += 1) {
    const [name = "", ...inline] = words[index]?.split("=") ?? [];
    const key = placeFlags[name];
    if (key === undefined) continue;
    const value = inline.length > 0 ? inline.join("=") : (words[++index] ?? "");
    if (key === "host") {
      const place = parseManagerPlace(value);
      if (!place.ok) return undefined;
      flags.host = place.value;
    } else if (key !== "timeout") flags[key] = value;
  }
  const command = words.slice(index);
  const isOther = command.some((word) => /^(?:-[Hhs]|--(?:host|context|socket|help))/.test(word));
  return command.length === 0 || isOther || commandsAlone.test(command.join(" "))
    ? undefined
    : flags;
}
