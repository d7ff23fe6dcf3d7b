// Runs the calls of one authenticated page against the session.
import type { Outcome, TaskConsole, ViewSession } from "../../../view-model/session.ts";
import { liveKeyOf, type Step } from "../../../view-model/steps.ts";
import { type Call, callsMax, type ServerMessage, tooManyCalls } from "../protocol/messages.ts";
import type { ParsedMessage } from "./parse-message.ts";

/** Messages of one stream that the page has not acknowledged. For updates, this is at least 1.6 s of changes. */
export const unacknowledgedMax = 16;

/** An allowlist, so that a new method is refused in read-only mode until it is added here. */
const readingMethods: ReadonlySet<Call["method"]> = new Set([
  "subscribe",
  "query",
  "logs",
  "search",
]);

const readOnly = refusal("'swarmctl web' is read-only", "restart it without --read-only");
const invalid = refusal(
  "an ID, a name or a number is invalid",
  "check the URL and the values that you entered",
);

interface RunningCall {
  readonly window: SendWindow;
  /** Undefined for a request, which cannot be canceled and counts against the limit until it returns. */
  stream?: (Pick<TaskConsole, "close"> & Partial<TaskConsole>) | undefined;
}

type SendData = (data: unknown) => Promise<void> | undefined;

export class PageCalls {
  readonly #session: ViewSession;
  readonly #isReadOnly: boolean;
  readonly #send: (message: ServerMessage) => void;
  readonly #calls = new Map<number, RunningCall>();

  constructor(session: ViewSession, isReadOnly: boolean, send: (message: ServerMessage) => void) {
    this.#session = session;
    this.#isReadOnly = isReadOnly;
    this.#send = send;
  }

  /** Returns false if the message violates the protocol. Messages for a call that has just ended are ignored. */
  receive(message: ParsedMessage): boolean {
    const id = "id" in message ? message.id : Number.NaN;
    const running = this.#calls.get(id);
    switch (message.type) {
      case "hello":
        return false;
      case "ping":
        this.#send({ type: "pong" });
        break;
      case "call":
        if (running !== undefined) return false;
        this.#start(id, message.call);
        break;
      case "invalid-call":
        this.#send({ type: "end", id, outcome: invalid });
        break;
      case "ack":
        running?.window.acknowledge();
        break;
      case "cancel":
        this.#cancel(id);
        break;
      case "input":
        running?.stream?.write?.(Buffer.from(message.base64, "base64"));
        break;
      case "resize":
        running?.stream?.resize?.(message.size);
        break;
    }
    return true;
  }

  close(): void {
    for (const id of this.#calls.keys()) this.#cancel(id);
  }

  #cancel(id: number): void {
    const running = this.#calls.get(id);
    if (running?.stream === undefined) return;
    this.#calls.delete(id);
    running.stream.close();
    running.window.clear();
  }

  #start(id: number, call: Call): void {
    const running: RunningCall = { window: new SendWindow() };
    this.#calls.set(id, running);
    const onData: SendData = (data) => {
      this.#send({ type: "data", id, data });
      return running.window.add();
    };
    const onEnd = (outcome: Outcome<unknown>): void => {
      this.#calls.delete(id);
      running.window.clear();
      this.#send({ type: "end", id, outcome });
    };
    if (this.#isReadOnly && !readingMethods.has(call.method)) onEnd(readOnly);
    else if (this.#calls.size > callsMax) onEnd(tooManyCalls);
    else running.stream = dispatch(this.#session, call, onData, onEnd);
  }
}

function dispatch(
  session: ViewSession,
  call: Call,
  onData: SendData,
  onEnd: (outcome: Outcome<unknown>) => void,
): RunningCall["stream"] {
  switch (call.method) {
    case "subscribe":
      return { close: sendUpdates(session, onData) };
    case "query":
      return void session.query(call.name, call.request).then(onEnd);
    case "plan":
      return void session.plan(call.action).then(onEnd);
    case "apply":
      return void session.apply(call.action, call.basis, sendSteps(onData)).then(onEnd);
    case "logs":
      return { close: session.followLogs(call.request, { onData, onEnd }) };
    case "search":
      return { close: session.searchLogs(call.request, { onData, onEnd }) };
    case "console":
      return session.openConsole(call.request, {
        onData: (bytes) => onData(Buffer.from(bytes).toString("base64")),
        onEnd,
      });
  }
}

/** Updates cannot wait for one page. A page that falls behind gets none until it has caught up, and then a snapshot. */
function sendUpdates(session: ViewSession, send: SendData): () => void {
  let isStopped = false;
  const subscribe = (): (() => void) =>
    session.subscribe((update) => {
      const drained = send(update);
      if (drained === undefined) return;
      unsubscribe();
      void drained.then(() => {
        if (!isStopped) unsubscribe = subscribe();
      });
    });
  let unsubscribe = subscribe();
  return () => {
    isStopped = true;
    unsubscribe();
  };
}

/** An action cannot wait for its page either. While the page is behind, only the newest live steps are kept. */
function sendSteps(send: SendData): (step: Step) => void {
  const held = new Map<string, Step>();
  let isBehind = false;
  const offer = (step: Step): void => {
    const key = liveKeyOf(step);
    const isFinal = key === undefined || (step.kind === "replicas" && step.state !== "under-way");
    if (key !== undefined) held.delete(key);
    if (isBehind && !isFinal) {
      held.set(key, step);
      return;
    }
    const drained = send(step);
    if (drained === undefined || isBehind) return;
    isBehind = true;
    void drained.then(() => {
      isBehind = false;
      for (const newest of [...held.values()]) offer(newest);
    });
  };
  return offer;
}

function refusal(why: string, remedy: string): Outcome<never> {
  return { ok: false, failure: { what: "the request was refused", why, remedy } };
}

/** Flow control for one stream. */
class SendWindow {
  #unacknowledged = 0;
  #drained: PromiseWithResolvers<void> | undefined;

  /** Counts a sent message. If the window is now full, returns a promise that resolves once it is empty. */
  add(): Promise<void> | undefined {
    this.#unacknowledged += 1;
    if (this.#unacknowledged >= unacknowledgedMax) this.#drained ??= Promise.withResolvers();
    return this.#drained?.promise;
  }

  acknowledge(): void {
    this.#unacknowledged -= 1;
    if (this.#unacknowledged <= 0) this.clear();
  }

  clear(): void {
    this.#unacknowledged = 0;
    this.#drained?.resolve();
    this.#drained = undefined;
  }
}
