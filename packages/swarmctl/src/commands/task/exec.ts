import { accept } from "@swarmkit/spec/words";
import { noComma } from "../../args/commas.ts";
import { fillVariables, parseVariables, type Variable } from "../../args/environment.ts";
import { CommandExit, usageError } from "../../base/errors.ts";
import { splitFrames } from "../../format/engine-frames.ts";
import type { CommandContext } from "../../framework/context.ts";
import { type AnyCommand, defineCommand, type FlagValues } from "../../framework/define-command.ts";
import type { Keyboard } from "../../framework/world.ts";
import { askEngine, toRefusal } from "../../operations/ask-engine.ts";
import { findRunning, type RunningContainer } from "../../operations/task/find-running.ts";

interface Flags {
  readonly interactive: boolean;
  readonly tty: boolean;
  readonly env: readonly Variable[];
  readonly user: string;
  readonly workdir: string;
  readonly detach: boolean;
  readonly privileged: boolean;
}

/** Maximum attempts to send the terminal size. The engine rejects it until the command has started. */
const sizeAttemptsMax = 100;
/** Delay between those attempts, in milliseconds. */
const sizeAgainDelayMs = 100;

/** Identifies an exec instance on a node's engine. */
interface Execution {
  readonly nodeId: string;
  readonly id: string;
}

export const taskExec: AnyCommand = defineCommand<Flags>({
  summary: "Run a command in a task's container, on any node",
  argument: { name: "task", completes: "task" },
  moreArguments: [{ name: "command", isVariadic: true, endsFlags: true }],
  flags: {
    interactive: { kind: "switch", short: "i", summary: "attach standard input" },
    tty: { kind: "switch", short: "t", summary: "allocate a pseudo-TTY" },
    env: {
      kind: "list",
      short: "e",
      placeholder: "name=value",
      summary: "set an environment variable; a bare name takes its value from your shell",
      commas: noComma,
      parse: (items) => {
        const variables = parseVariables(items);
        // A bare name is valid here.
        return variables.ok ? accept(variables.value) : variables;
      },
    },
    user: text("u", "user", "user name or ID, optionally as user:group"),
    workdir: text("w", "path", "working directory in the container"),
    detach: { kind: "switch", short: "d", summary: "run the command in the background" },
    privileged: { kind: "switch", summary: "give the command extended privileges" },
  },
  async run(context, { names: [name], more: command, flags }) {
    if (command.length === 0) {
      throw usageError(
        "the command is missing",
        `there is nothing to run in ${name}`,
        "add it after the task",
      );
    }
    const container = await findRunning(context, name);
    const isAttached = flags.detach !== true;
    const keyboard = isAttached ? await context.openKeyboard() : undefined;
    try {
      if (flags.tty === true && flags.interactive === true && keyboard?.isTerminal === false) {
        const remedy = "omit --tty, or run the command from a terminal";
        throw usageError("cannot use --tty", "standard input is not a terminal", remedy);
      }
      const execution = await create(context, container, command, { keyboard, flags });
      if (keyboard === undefined) await startDetached(context, execution);
      else await attach(context, execution, keyboard, flags);
    } finally {
      keyboard?.close();
    }
  },
});

function text(short: string, placeholder: string, summary: string) {
  return { kind: "value", short, placeholder, summary, parse: accept<string> } as const;
}

async function create(
  context: CommandContext,
  { nodeId, containerId }: RunningContainer,
  command: readonly string[],
  {
    keyboard,
    flags,
  }: { readonly keyboard: Keyboard | undefined; readonly flags: FlagValues<Flags> },
): Promise<Execution> {
  const isAttached = flags.detach !== true;
  const answer = await askEngine(context, {
    nodeId,
    method: "POST",
    path: `/containers/${containerId}/exec`,
    content: {
      AttachStdin: isAttached && flags.interactive === true,
      AttachStdout: isAttached,
      AttachStderr: isAttached,
      Tty: flags.tty === true,
      Cmd: command,
      // Drop names that are unset in the shell, which would otherwise become empty variables.
      Env: fillVariables(flags.env ?? [], context.environment).filter((each) => each.includes("=")),
      User: flags.user ?? "",
      WorkingDir: flags.workdir ?? "",
      Privileged: flags.privileged === true,
      ...sizeOf(keyboard, flags),
    },
  });
  return { nodeId, id: (answer as { readonly Id: string }).Id };
}

async function startDetached(context: CommandContext, { nodeId, id }: Execution): Promise<void> {
  const path = `/exec/${id}/start`;
  await askEngine(context, { nodeId, method: "POST", path, content: { Detach: true } });
}

/** Streams the command's output until it exits. Throws CommandExit for a non-zero exit code. */
async function attach(
  context: CommandContext,
  execution: Execution,
  keyboard: Keyboard,
  flags: FlagValues<Flags>,
): Promise<void> {
  const { nodeId, id } = execution;
  const { client, outputs } = context;
  const hasTerminal = flags.tty === true;
  const reply = await client.callEngine({
    nodeId,
    method: "POST",
    path: `/exec/${id}/start`,
    content: { Detach: false, Tty: hasTerminal, ...sizeOf(keyboard, flags) },
    input: flags.interactive === true ? keyboard.input : noInput(),
  });
  if (reply.status >= 400) throw await toRefusal(reply);
  if (hasTerminal) {
    if (flags.interactive === true) keyboard.passKeys();
    const stop = followSize(context, execution, keyboard);
    for await (const bytes of reply.body) await outputs.stdout.write(bytes);
    await stop();
  } else {
    for await (const { stream, bytes } of splitFrames(reply.body)) {
      await outputs[stream].write(bytes);
    }
  }
  const path = `/exec/${id}/json`;
  const ended = await askEngine(context, { nodeId, method: "GET", path });
  // Detaching with Ctrl-P Ctrl-Q leaves the command running, so there is no exit code.
  const { ExitCode: exitCode } = ended as { readonly ExitCode: number | null };
  if (exitCode !== null && exitCode !== 0) throw new CommandExit(exitCode);
}

/** The initial terminal size, for engines that support it. Others get a resize request after the command starts. */
function sizeOf(
  keyboard: Keyboard | undefined,
  flags: FlagValues<Flags>,
): { readonly ConsoleSize?: readonly [number, number] } {
  const size = flags.tty === true ? keyboard?.findSize() : undefined;
  return size === undefined ? {} : { ConsoleSize: [size.rows, size.columns] };
}

async function* noInput(): AsyncGenerator<Uint8Array, void, undefined> {}

/**
 * Keeps the remote terminal at the size of the local one. Returns a stop function, which resolves once no resize
 * request is in flight.
 */
function followSize(
  context: CommandContext,
  { nodeId, id }: Execution,
  keyboard: Keyboard,
): () => Promise<void> {
  const over = new AbortController();
  let sending: Promise<boolean> = Promise.resolve(true);
  const send = async (): Promise<boolean> => {
    const size = keyboard.findSize();
    if (size === undefined || over.signal.aborted) return true;
    const path = `/exec/${id}/resize?h=${size.rows}&w=${size.columns}`;
    return await askEngine(context, { nodeId, method: "POST", path }).then(
      () => true,
      () => false,
    );
  };
  const begin = async (): Promise<void> => {
    for (let attempt = 0; attempt < sizeAttemptsMax && !(await send()); attempt += 1) {
      await context.pause(sizeAgainDelayMs, over.signal);
    }
  };
  const begun = begin();
  keyboard.watchSize(() => {
    sending = sending.then(send);
  });
  return async () => {
    over.abort();
    await begun;
    await sending;
  };
}
