import { splitFrames } from "@swarmkit/proto/engine-frames";
import { CommandExit } from "../../base/errors.ts";
import type { CommandContext } from "../../cli/command/context.ts";
import type { FlagValues } from "../../cli/command/define-command.ts";
import type { Keyboard } from "../../cli/command/world.ts";
import { fillVariables, type Variable } from "../../cli/parse/environment.ts";
import { askEngine, toRefusal } from "../ask-engine.ts";
import type { RunningContainer } from "./find-running.ts";

export interface ExecOptions {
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

/** Runs a command in a container, in the background if there is no keyboard. Throws CommandExit for a non-zero exit code. */
export async function execute(
  context: CommandContext,
  container: RunningContainer,
  command: readonly string[],
  {
    keyboard,
    options,
  }: { readonly keyboard: Keyboard | undefined; readonly options: FlagValues<ExecOptions> },
): Promise<void> {
  const execution = await create(context, container, command, { keyboard, options });
  if (keyboard === undefined) await startDetached(context, execution);
  else await attach(context, execution, keyboard, options);
}

async function create(
  context: CommandContext,
  { nodeId, containerId }: RunningContainer,
  command: readonly string[],
  {
    keyboard,
    options,
  }: { readonly keyboard: Keyboard | undefined; readonly options: FlagValues<ExecOptions> },
): Promise<Execution> {
  const isAttached = options.detach !== true;
  const answer = await askEngine(context, {
    nodeId,
    method: "POST",
    path: `/containers/${containerId}/exec`,
    content: {
      AttachStdin: isAttached && options.interactive === true,
      AttachStdout: isAttached,
      AttachStderr: isAttached,
      Tty: options.tty === true,
      Cmd: command,
      // Drop names that are unset in the shell, which would otherwise become empty variables.
      Env: fillVariables(options.env ?? [], context.environment).filter((each) =>
        each.includes("="),
      ),
      User: options.user ?? "",
      WorkingDir: options.workdir ?? "",
      Privileged: options.privileged === true,
      ...sizeOf(keyboard, options),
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
  options: FlagValues<ExecOptions>,
): Promise<void> {
  const { nodeId, id } = execution;
  const { client, outputs } = context;
  const hasTerminal = options.tty === true;
  const reply = await client.callEngine({
    nodeId,
    method: "POST",
    path: `/exec/${id}/start`,
    content: { Detach: false, Tty: hasTerminal, ...sizeOf(keyboard, options) },
    input: options.interactive === true ? keyboard.input : noInput(),
  });
  if (reply.status >= 400) throw await toRefusal(reply);
  if (hasTerminal) {
    if (options.interactive === true) keyboard.passKeys();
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
  options: FlagValues<ExecOptions>,
): { readonly ConsoleSize?: readonly [number, number] } {
  const size = options.tty === true ? keyboard?.findSize() : undefined;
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
