import { usageError } from "../base/errors.ts";
import { type AnyCommand, defineCommand } from "../framework/define-command.ts";
import { watchSwarm } from "./watch-swarm.ts";

export const topCommand: AnyCommand = defineCommand<object>({
  summary: "Show a live, full-screen view of nodes, services and tasks",
  flags: {},
  async run(context) {
    if (context.showTop === undefined) {
      const remedy = "use 'swarmctl service ls' for a list, or 'swarmctl events' for changes";
      throw usageError(
        "top requires a terminal",
        "standard input or output is not a terminal",
        remedy,
      );
    }
    const over = new AbortController();
    try {
      await context.showTop(watchSwarm(context, over.signal));
    } finally {
      over.abort();
    }
  },
});
