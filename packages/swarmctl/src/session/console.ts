// An interactive shell in a task's container: `task exec -it`, with the user interface as its terminal.
import { PassThrough } from "node:stream";
import { CommandExit } from "../base/errors.ts";
import type { CommandContext } from "../framework/context.ts";
import type { Keyboard } from "../framework/world.ts";
import { execute } from "../operations/task/exec.ts";
import { findRunning } from "../operations/task/find-running.ts";
import type { ConsoleListener, ConsoleRequest, ConsoleSize, TaskConsole } from "../view/session.ts";
import { attempt, withCancel } from "./scope.ts";

/** Input that the shell has not read yet. */
export const inputBytesMax: number = 4 * 2 ** 20;

/** Reports the shell's process ID first, in an escape sequence that terminals ignore. */
const script = String.raw`printf '\033]7770;%s\007' $$; command -v bash >/dev/null && exec bash; exec sh`;
const pidPattern = /^\p{Cc}\]7770;(\d+)\p{Cc}/u;

export function openConsole(
  context: CommandContext,
  request: ConsoleRequest,
  listener: ConsoleListener,
): TaskConsole {
  const over = new AbortController();
  const input = new PassThrough();
  let size: ConsoleSize = request;
  let onResize: (() => void) | undefined;
  const keyboard: Keyboard = {
    isTerminal: true,
    input,
    findSize: () => size,
    watchSize: (watcher) => {
      onResize = watcher;
    },
    passKeys: () => undefined,
    close: () => {
      over.abort();
      input.end();
    },
  };
  const finish: ConsoleListener["onEnd"] = (outcome) => {
    if (over.signal.aborted) return;
    keyboard.close();
    listener.onEnd(outcome);
  };
  void attempt("task exec", () =>
    runShell(context, request.taskId, { keyboard, listener, cancel: over.signal }),
  ).then(finish);
  return {
    write(bytes) {
      if (over.signal.aborted) return;
      if (input.writableLength + bytes.length <= inputBytesMax) input.write(bytes);
      else finish({ ok: false, failure: overflow });
    },
    resize(next) {
      size = next;
      onResize?.();
    },
    close: keyboard.close,
  };
}

const overflow = {
  what: "the console was closed",
  why: "the shell did not keep up with its input",
  remedy: "use 'swarmctl task cp' to send large files",
};

interface Attachment {
  readonly keyboard: Keyboard;
  readonly listener: ConsoleListener;
  readonly cancel: AbortSignal;
}

async function runShell(
  context: CommandContext,
  taskId: string,
  { cancel, keyboard, listener }: Attachment,
): Promise<{ readonly exitCode: number }> {
  const container = await findRunning(context, taskId);
  let pid: string | undefined;
  const write = async (bytes: Uint8Array): Promise<void> => {
    const match = pid === undefined ? pidPattern.exec(Buffer.from(bytes).toString("latin1")) : null;
    pid ??= match?.[1] ?? "";
    const shown = bytes.subarray(match?.[0].length);
    if (shown.length > 0 && !cancel.aborted) await listener.onData(shown);
  };
  const stdout = { isTerminal: true, write };
  const attached = { ...withCancel(context, cancel), outputs: { stdout, stderr: stdout } };
  try {
    await execute(attached, container, ["sh", "-c", script], {
      keyboard,
      options: { interactive: true, tty: true },
    });
    return { exitCode: 0 };
  } catch (error) {
    if (error instanceof CommandExit) return { exitCode: error.exitCode };
    // The engine leaves a shell running when its client disconnects.
    if (pid && cancel.aborted) {
      await execute(context, container, ["sh", "-c", `kill -HUP ${pid}`], {
        keyboard: undefined,
        options: { detach: true },
      });
    }
    throw error;
  }
}
