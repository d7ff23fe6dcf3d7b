// Connecting with ssh takes longer than the rest of a short command. If the first arguments show that ssh is needed, it
// is started before the command's modules are loaded. This is only a guess: the command line is parsed properly later.

import { listHosts } from "../failover/known-swarm.ts";
import { parseManagerPlace } from "../ssh/manager-place.ts";
import { openTunnel, type Tunnel } from "../ssh/open-tunnel.ts";
import type { ContextStore } from "./context-store.ts";
import { findPlace, type PlaceFlags, readHost } from "./find-place.ts";

/** Global flags that select the manager, or that take a value. */
const placeFlags: Readonly<Record<string, keyof PlaceFlags | "timeout">> = {
  "--host": "host",
  "-H": "host",
  "--context": "context",
  "--socket": "socket",
  "-s": "socket",
  "--timeout": "timeout",
};

/** Commands that never or rarely contact a manager. */
const commandsAlone =
  /^(?:__complete|completion|context|help|version|up|down|stack config|(?:cluster|swarm) (?:init|join|unlock))\b/;

/** Opens the tunnel that the command will need. Returns undefined if it needs none, or if that is unclear. */
export function startEarly(
  words: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
  contexts: ContextStore,
): Tunnel | undefined {
  try {
    const flags = guessFlags(words);
    if (flags === undefined) return undefined;
    const place = findPlace(flags, { environment, contexts });
    const [first] = place.swarm === undefined ? [] : listHosts(place.swarm);
    const { socketPath, ssh } = first === undefined ? place : readHost("", first);
    return ssh === undefined ? undefined : openTunnel({ socketPath, ssh }, { mayAsk: true });
  } catch {
    // The full command-line parser reports the error later.
    return undefined;
  }
}

/** Returns undefined if later arguments could select a different manager, or if the command contacts none. */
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
