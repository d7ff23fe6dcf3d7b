// A command that finds its stack by itself says where it acts, because the current context is easy to forget.

import { toPrintable } from "../format/printable.ts";
import type { CommandContext } from "./command/context.ts";

/** `subject` starts the line, as in `Stack shop`. */
export function tellSwarm({ findPlace, report }: CommandContext, subject: string): void {
  const { address, context, socketPath, ssh } = findPlace();
  const manager = ssh?.host ?? address;
  const swarm =
    manager === undefined
      ? `this host (${socketPath})`
      : context === undefined
        ? manager
        : `${context} (${manager})`;
  report([], { tell: `${toPrintable(`${subject} on ${swarm}`)}\n` });
}
