// Proxies allowed requests from the managers to this host's Docker Engine, or serves them from another target, such
// as its local volumes. Failures here never close the dispatcher session.

import type { EngineRefusal, EngineRequest, EngineRequestHead } from "@swarmkit/proto/types";
import { wireTexts } from "@swarmkit/spec/text";
import {
  exchangesPerNodeMax,
  forwardsPerNodeMax,
  pieceBytesMax,
} from "../../../core/engine-exchange/engine-limits.ts";
import { readEngineRequest } from "../../../core/engine-exchange/engine-request.ts";
import { isForwardPath } from "../../../core/engine-exchange/forward-request.ts";
import { abortReason } from "../../base/abort-reason.ts";
import type { Clock } from "../../base/clock.ts";
import { followStream } from "../../base/follow-stream.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { settlesWithin } from "../../base/pause.ts";
import { splitBytes } from "../../base/split-bytes.ts";
import type { VolumeKeeper } from "../executor/volume-engine.ts";
import { EngineConnection } from "./engine-connection.ts";
import type { ExchangeConnection, ExchangeLine } from "./exchange-connection.ts";
import type { ExchangeTarget, TargetConnection } from "./exchange-target.ts";

/** How often a request that awaits the engine's response checks whether the engine is hung. */
const hangCheckMs = 2000;

export interface EngineExchangesOptions {
  readonly targets?: readonly ExchangeTarget[];
  /** The engine's Unix socket. Undefined if the node has no engine. */
  readonly socketPath: string | undefined;
  readonly keeper?: Pick<VolumeKeeper, "without"> | undefined;
  /** The node's own finding. The managers' copy of it lags behind a recovery. */
  readonly isHung?: () => boolean;
  /** Called when the engine has accepted a request to attach to a container. */
  readonly attached?: (container: string) => void;
  readonly clock: Clock;
  readonly log: Logger;
}

export class EngineExchanges {
  readonly #options: EngineExchangesOptions;
  /** The abort controllers of the requests in progress. */
  readonly #exchanges = new Map<string, AbortController>();
  /** The requests whose head has arrived, by budget. */
  readonly #requests = new Set<string>();
  readonly #forwards = new Set<string>();
  #abort = new AbortController();
  #prepared: Promise<unknown> | undefined;

  constructor(options: EngineExchangesOptions) {
    this.#options = options;
  }

  /** Starts listening for requests on a new session. */
  sessionBegan(connection: ExchangeConnection): void {
    this.#abort = new AbortController();
    const { socketPath, targets = [] } = this.#options;
    if (socketPath !== undefined || targets.length > 0)
      void this.#listen(connection, this.#abort.signal);
  }

  /** Requests in progress continue, because each has its own stream. */
  sessionLost(): void {
    this.#abort.abort(abortReason);
  }

  /** Aborts all requests. */
  stop(): void {
    this.sessionLost();
    for (const exchange of this.#exchanges.values()) exchange.abort();
  }

  async #listen(connection: ExchangeConnection, signal: AbortSignal): Promise<void> {
    const { clock, log, targets = [] } = this.#options;
    this.#prepared ??= Promise.all(targets.map((target) => target.prepare?.()));
    await this.#prepared;
    await followStream({
      clock,
      signal,
      open: () => connection.notices(signal),
      receive: ({ exchangeId, isOver }) => {
        if (isOver) this.#exchanges.get(exchangeId)?.abort();
        else void this.#take(connection, exchangeId);
      },
      failed: (error) =>
        log.debug("the manager's stream of engine requests closed; reconnecting", {
          error: String(error),
        }),
    });
  }

  async #take(connection: ExchangeConnection, exchangeId: string): Promise<void> {
    const { log } = this.#options;
    const abort = new AbortController();
    const { signal } = abort;
    this.#exchanges.set(exchangeId, abort);
    let line: ExchangeLine | undefined;
    try {
      line = await connection.open(signal);
      await line.send({ exchangeId });
      const admit = ({ path }: EngineRequestHead): boolean =>
        isForwardPath(path)
          ? this.#forwards.add(exchangeId).size <= forwardsPerNodeMax
          : this.#requests.add(exchangeId).size <= exchangesPerNodeMax;
      await answer(line, { ...this.#options, signal, admit });
    } catch (error) {
      // The client or the manager has disconnected.
      log.debug("a proxied Docker Engine request was interrupted", { error: String(error) });
    } finally {
      line?.cancel();
      for (const all of [this.#exchanges, this.#requests, this.#forwards]) all.delete(exchangeId);
    }
  }
}

interface Place extends EngineExchangesOptions {
  readonly signal: AbortSignal;
  /** Counts the request against its budget, and returns whether it fits. */
  readonly admit: (head: EngineRequestHead) => boolean;
}

/** Serves one request. Resolves when its stream closes. */
async function answer(line: ExchangeLine, place: Place): Promise<void> {
  const requests = line.responses[Symbol.asyncIterator]();
  const first = await requests.next();
  const head = first.done ? undefined : first.value.head;
  if (head === undefined) return;
  const serve = (): Promise<void> => exchange(head, requests, line, place);
  const action = readEngineRequest(head.method, head.path);
  // The client of a removal has already checked what it would lose.
  if (place.keeper && action.ok && action.value.name === "DELETE volumes" && !place.isHung?.())
    await place.keeper.without(action.value.target, serve);
  else await serve();
}

async function exchange(
  head: EngineRequestHead,
  requests: AsyncIterator<EngineRequest>,
  line: ExchangeLine,
  place: Place,
): Promise<void> {
  const answered = new AbortController();
  const signal = AbortSignal.any([place.signal, answered.signal]);
  const engine = connect(head, { ...place, signal });
  const fed = feed(requests, "reason" in engine ? undefined : engine);
  // The leader ends a canceled request's stream normally, and its separate notice is lost if this node has no session.
  const abort = (): void => answered.abort();
  fed.then(abort, abort);
  if ("reason" in engine) await line.send({ refusal: engine });
  else await passOn(engine, line, { ...place, signal });
  line.finish();
  answered.abort();
  // The manager closes the stream once the client has the whole response.
  await fed;
}

function connect(
  head: EngineRequestHead,
  { socketPath, targets = [], signal, admit, attached, isHung }: Place,
): TargetConnection | EngineRefusal {
  if (!admit(head))
    return {
      reason: "NODE_BUSY",
      message: "too many concurrent requests to this node's Docker Engine",
    };
  for (const target of targets) {
    const connection = target.connect(head, signal);
    if (connection !== undefined) return connection;
  }
  if (socketPath === undefined)
    return { reason: "NOT_LET_THROUGH", message: "this node has no Docker Engine" };
  const action = readEngineRequest(head.method, head.path);
  if (!action.ok) return { reason: "NOT_LET_THROUGH", message: action.message };
  if (action.value.volumeOperation !== undefined)
    return { reason: "NOT_LET_THROUGH", message: "this node has no volumes" };
  if (action.value.forwardedPort !== undefined)
    return { reason: "NOT_LET_THROUGH", message: "this node does not forward ports" };
  const { isChange, name, path, target } = action.value;
  // The engine would make the change when it continues. Reads may still work, if only containerd is hung.
  if (isChange && isHung?.())
    return {
      reason: "ENGINE_AWAY",
      message: wireTexts.engineSilent.format("the node", "it is hung"),
    };
  const engine = new EngineConnection(socketPath, head, path, signal);
  if (name === "POST containers/attach")
    engine.response.then(({ input }) => input && attached?.(target)).catch(() => undefined);
  return engine;
}

/** Forwards the client's data to the engine until the stream closes. */
async function feed(
  requests: AsyncIterator<EngineRequest>,
  engine: TargetConnection | undefined,
): Promise<void> {
  for (let next = await requests.next(); !next.done; next = await requests.next()) {
    const { data, end } = next.value;
    // Engine failures are reported by `passOn`, which waits for the response.
    if (data !== undefined) await engine?.write(data).catch(() => undefined);
    if (end !== undefined) await engine?.end().catch(() => undefined);
  }
}

/** Sends the engine's response, or an error if there is none. */
async function passOn(engine: TargetConnection, line: ExchangeLine, place: Place): Promise<void> {
  const isEngine = engine instanceof EngineConnection;
  try {
    if (isEngine) await awaitUnlessHung(engine, place);
    const { status, headers, output } = await engine.response;
    await line.send({ head: { status, headers } });
    for await (const chunk of output as AsyncIterable<Buffer>) {
      // A forwarded connection marks a half-close with an empty chunk.
      if (chunk.length === 0) await line.send({ data: chunk });
      for (const data of splitBytes(chunk, pieceBytesMax)) await line.send({ data });
    }
  } catch (error) {
    const reason = messageOf(error);
    const message = isEngine ? wireTexts.engineSilent.format("the node", reason) : reason;
    await line.send({ refusal: { reason: "ENGINE_AWAY", message } });
  }
}

/** There is no fixed deadline, because a healthy engine can take minutes, for example to stop a container. */
async function awaitUnlessHung(
  { response }: EngineConnection,
  { clock, isHung, signal }: Place,
): Promise<void> {
  while (!(await settlesWithin(clock, hangCheckMs, response, signal)) && !signal.aborted)
    if (isHung?.()) throw new Error("it is hung");
}
