// Looks up contexts for `context ls` and `context inspect`.

import type { CommandContext } from "../../cli/command/context.ts";
import { defaultSocketPath } from "../../cli/parse/socket-path.ts";
import { defaultContext, type StoredContext } from "../../client/contexts/context-store.ts";

export interface NamedContext extends StoredContext {
  readonly name: string;
  readonly current: boolean;
}

/** Throws CliError if the context does not exist or its file is corrupt. */
export function findContext(world: CommandContext, name: string): NamedContext {
  const stored = name === defaultContext ? here : world.contexts.read(name);
  return { name, current: name === findCurrent(world), ...stored };
}

/** As in Docker, the environment variable takes precedence over the saved context. */
export function findCurrent({ contexts, environment }: CommandContext): string {
  return environment["SWARM_CONTEXT"] || contexts.findCurrent();
}

const here: StoredContext = {
  host: `unix://${defaultSocketPath}`,
  description: "The manager on this host",
};
