// Unlike Docker's, Compose's `exec` and `run` attach standard input by default, and allocate a TTY on a terminal.

import { processFlags } from "../../cli/flags/process-flags.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagRecords, FlagValues } from "../../operations/command/define-command.ts";

export interface AttachFlags {
  readonly interactive: boolean;
  readonly tty: boolean;
  readonly T: boolean;
}

export const attachFlags: FlagRecords<AttachFlags> = {
  interactive: { ...processFlags.interactive, summary: "attach standard input (default true)" },
  tty: { ...processFlags.tty, summary: "allocate a pseudo-TTY (default true on a terminal)" },
  T: { kind: "switch", summary: "do not allocate a pseudo-TTY; same as --no-tty" },
};

export function chooseAttachment(
  { confirm, outputs }: CommandContext,
  flags: FlagValues<AttachFlags & { readonly detach: boolean }>,
): Omit<AttachFlags, "T"> {
  const isAttached = flags.detach !== true;
  // There is a way to ask the user only if standard input is a terminal.
  const isOnTerminal = isAttached && confirm !== undefined && outputs.stdout.isTerminal;
  return {
    interactive: flags.interactive ?? isAttached,
    tty: flags.T !== true && (flags.tty ?? isOnTerminal),
  };
}
