// Runs backup and restore commands in a task's container, through its node's engine.

import { splitFrames } from "@swarmkit/proto/engine-frames";
import type { Task } from "@swarmkit/proto/types";
import { maskOutput } from "../../../core/control/mask-output.ts";
import { readBody } from "../../base/net/read-body.ts";
import type { EngineReply } from "../api/engine-api.ts";
import type { JobContext } from "./job-context.ts";
import { Trailer } from "./trailer.ts";

const responseBytesMax = 1024 * 1024;
const errorCharactersMax = 16 * 1024;
const shownCharactersMax = 500;

/**
 * The engine discards a command's unread output two seconds after the command has exited, and still reports success.
 * The shell therefore appends a trailer, and exits only when its input ends, which is after the trailer has arrived.
 */
const dumpScript = `token=$1; shift; "$@" < /dev/null; printf '%s%03d' "$token" $?; read -r line`;

/** One execution of a command. */
export class TaskCommand {
  readonly #context: JobContext;
  readonly #task: Task;
  readonly #words: readonly string[];
  readonly #env: readonly string[];
  readonly #containerId: string | undefined;
  readonly #over = new AbortController();
  readonly #signal: AbortSignal;
  #errors = "";
  /** Set once `load` has seen the command exit. */
  exitCode: number | undefined;

  constructor(
    context: JobContext,
    task: Task,
    words: readonly string[],
    {
      env = [],
      containerId = task.status.container?.containerId,
    }: { env?: readonly string[]; containerId?: string | undefined } = {},
  ) {
    this.#env = env;
    this.#containerId = containerId;
    this.#context = context;
    this.#task = task;
    this.#words = words;
    this.#signal = AbortSignal.any([context.signal, this.#over.signal]);
  }

  /** Yields the command's output, and throws at its end unless it is complete. */
  async *dump(): AsyncGenerator<Uint8Array, void, undefined> {
    const trailer = new Trailer();
    const words = ["sh", "-c", dumpScript, "sh", trailer.token, ...this.#words];
    const closed = Promise.withResolvers<IteratorResult<Uint8Array>>();
    const input = { [Symbol.asyncIterator]: () => ({ next: () => closed.promise }) };
    const closeInput = (): void => closed.resolve({ done: true, value: undefined });
    try {
      yield* trailer.strip(this.#start(await this.#create(words), input), closeInput);
    } finally {
      closeInput();
      this.#over.abort();
    }
    if (trailer.status === undefined)
      throw this.#fail("backup", "was interrupted, or the image has no sh");
    if (trailer.status !== 0) throw this.#fail("backup", `exited with status ${trailer.status}`);
  }

  /** Succeeds only if the command has received all of the input and exited with status 0. */
  async load(
    input: AsyncIterable<Uint8Array> | readonly Uint8Array[],
    kind: "backup" | "restore" | "verify" = "restore",
  ): Promise<void> {
    let isSent = false;
    const over = this.#over;
    async function* send(): AsyncGenerator<Uint8Array> {
      try {
        yield* input;
        isSent = true;
      } catch (error) {
        over.abort(error);
      }
    }
    try {
      const id = await this.#create(this.#words);
      for await (const _ of this.#start(id, send()));
      const { ExitCode: status } = await this.#ask<{ ExitCode: number | null }>(`/exec/${id}/json`);
      this.exitCode = status ?? undefined;
      if (status === 126 || status === 127)
        throw this.#fail(kind, "was not found or cannot be run");
      if (status !== 0) throw this.#fail(kind, `exited with status ${status ?? "unknown"}`);
      if (!isSent) throw this.#fail(kind, "exited before it had read the whole backup");
    } catch (error) {
      throw over.signal.aborted ? over.signal.reason : error;
    } finally {
      over.abort();
    }
  }

  async #create(words: readonly string[]): Promise<string> {
    const content = {
      AttachStdin: true,
      AttachStdout: true,
      AttachStderr: true,
      Cmd: words,
      Env: this.#env,
    };
    return (await this.#ask<{ Id: string }>(`/containers/${this.#containerId}/exec`, content)).Id;
  }

  /** Yields the standard output, and keeps the end of the error output. */
  async *#start(id: string, input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    const { body } = await this.#call(`/exec/${id}/start`, { Detach: false, Tty: false }, input);
    for await (const { stream, bytes } of splitFrames(body)) {
      if (stream === "stdout") yield bytes;
      else this.#errors = (this.#errors + Buffer.from(bytes)).slice(-errorCharactersMax);
    }
    this.#signal.throwIfAborted();
  }

  async #ask<T>(path: string, content?: object): Promise<T> {
    const { body } = await this.#call(path, content);
    return JSON.parse(String(await readBody(body, responseBytesMax)));
  }

  async #call(
    path: string,
    content?: object,
    input?: AsyncIterable<Uint8Array>,
  ): Promise<EngineReply> {
    const json = Buffer.from(content === undefined ? "" : JSON.stringify(content));
    async function* send(): AsyncGenerator<Uint8Array> {
      yield json;
      yield* input ?? [];
    }
    const upgrade = input && "tcp";
    const headers = {
      "content-type": "application/json",
      "content-length": `${json.length}`,
      upgrade,
    };
    const call = { method: content === undefined ? "GET" : "POST", path, headers, body: send() };
    const reply = await this.#context.callNode(this.#task.nodeId, call, this.#signal);
    if (reply.status < 400) return reply;
    throw new Error(JSON.parse(String(await readBody(reply.body, responseBytesMax))).message);
  }

  /** The end of the error output. It is omitted if the task's secrets are not known, because it could contain them. */
  get errorOutput(): string {
    const view = this.#context.store.view();
    const masked = maskOutput({ taskId: this.#task.id, text: this.#errors }, view);
    const lines = (masked.ok ? masked.value.text : "").split("\n").map((line) => line.trim());
    return lines.filter(Boolean).slice(-3).join(" ").slice(0, shownCharactersMax);
  }

  #fail(kind: "backup" | "restore" | "verify", what: string): Error {
    const text = this.errorOutput;
    return new Error(`the ${kind} command ${what}${text && `: ${text}`}`);
  }
}
