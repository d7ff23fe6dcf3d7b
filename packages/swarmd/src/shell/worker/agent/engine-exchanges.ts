// Proxies allowed requests from the managers to this host's Docker Engine, or serves them from its local volumes or
// another target. Failures here never close the dispatcher session.

import { Readable } from "node:stream";
import type { EngineRefusal, EngineRequest, EngineRequestHead } from "@swarmkit/proto/types";
import { exchangesPerNodeMax, pieceBytesMax } from "../../../core/model/engine-limits.ts";
import { readEngineRequest } from "../../../core/model/engine-request.ts";
import { abortReason } from "../../base/abort-reason.ts";
import type { Clock } from "../../base/clock.ts";
import { followStream } from "../../base/follow-stream.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { splitBytes } from "../../base/split-bytes.ts";
import type { LocalVolumes } from "../volumes/local-volumes.ts";
import { VolumeConnection } from "../volumes/volume-connection.ts";
import { EngineConnection } from "./engine-connection.ts";
import type { ExchangeConnection, ExchangeLine } from "./exchange-connection.ts";

/** Read-only endpoints that swarmd serves to the leader, by path prefix. Each maps the rest of the path to a body. */
export type ExchangeTargets = ReadonlyMap<string, (rest: string) => Uint8Array>;

export interface EngineExchangesOptions {
  readonly targets?: ExchangeTargets | undefined;
  /** The engine's Unix socket. Undefined if the node has no engine. */
  readonly socketPath: string | undefined;
  readonly volumes?: LocalVolumes | undefined;
  readonly clock: Clock;
  readonly log: Logger;
}

export class EngineExchanges {
  readonly #options: EngineExchangesOptions;
  /** The abort controllers of the requests in progress. */
  readonly #exchanges = new Map<string, AbortController>();
  #abort = new AbortController();
  #cleanUp: Promise<void> | undefined;

  constructor(options: EngineExchangesOptions) {
    this.#options = options;
  }

  /** Starts listening for requests on a new session. */
  sessionBegan(connection: ExchangeConnection): void {
    this.#abort = new AbortController();
    const { socketPath, targets } = this.#options;
    if (socketPath !== undefined || targets !== undefined)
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
    const { clock, log, volumes } = this.#options;
    // No transfer outlives swarmd, so the partial copies from before its start are useless.
    this.#cleanUp ??= volumes?.unstage(undefined).catch((error: unknown) => {
      log.warn("cannot remove the partial copies of interrupted transfers", {
        error: String(error),
      });
    });
    await this.#cleanUp;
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
    const { socketPath, targets, volumes, log } = this.#options;
    const abort = new AbortController();
    const { signal } = abort;
    this.#exchanges.set(exchangeId, abort);
    let line: ExchangeLine | undefined;
    try {
      line = await connection.open(signal);
      await line.send({ exchangeId });
      const isBusy = this.#exchanges.size > exchangesPerNodeMax;
      await answer(line, { socketPath, targets, volumes, signal, isBusy });
    } catch (error) {
      // The client or the manager has disconnected.
      log.debug("a proxied Docker Engine request was interrupted", { error: String(error) });
    } finally {
      line?.cancel();
      this.#exchanges.delete(exchangeId);
    }
  }
}

type Connection = Pick<VolumeConnection, "response" | "write" | "end">;

interface Place {
  readonly socketPath: string | undefined;
  readonly targets: ExchangeTargets | undefined;
  readonly volumes: LocalVolumes | undefined;
  readonly signal: AbortSignal;
  readonly isBusy: boolean;
}

/** Serves one request. Resolves when its stream closes. */
async function answer(line: ExchangeLine, place: Place): Promise<void> {
  const requests = line.responses[Symbol.asyncIterator]();
  const first = await requests.next();
  const head = first.done ? undefined : first.value.head;
  if (head === undefined) return;
  const answered = new AbortController();
  const signal = AbortSignal.any([place.signal, answered.signal]);
  const engine = connect(head, { ...place, signal });
  const fed = feed(requests, "reason" in engine ? undefined : engine);
  // The leader ends a canceled request's stream normally, and its separate notice is lost if this node has no session.
  const abort = (): void => answered.abort();
  fed.then(abort, abort);
  if ("reason" in engine) await line.send({ refusal: engine });
  else await passOn(engine, line);
  line.finish();
  answered.abort();
  // The manager closes the stream once the client has the whole response.
  await fed;
}

function connect(
  head: EngineRequestHead,
  { socketPath, targets, volumes, signal, isBusy }: Place,
): Connection | EngineRefusal {
  if (isBusy)
    return {
      reason: "NODE_BUSY",
      message: "too many concurrent requests to this node's Docker Engine",
    };
  for (const [prefix, serve] of targets ?? []) {
    if (head.method === "GET" && head.path.startsWith(prefix))
      return respondWith(serve(head.path.slice(prefix.length)));
  }
  if (socketPath === undefined)
    return { reason: "NOT_LET_THROUGH", message: "this node has no Docker Engine" };
  const action = readEngineRequest(head.method, head.path);
  if (!action.ok) return { reason: "NOT_LET_THROUGH", message: action.message };
  const { path, target: name, volumeOperation } = action.value;
  if (volumeOperation === undefined) return new EngineConnection(socketPath, head, path, signal);
  if (volumes === undefined)
    return { reason: "NOT_LET_THROUGH", message: "this node has no volumes" };
  const query = new URLSearchParams(path.split("?")[1]);
  return new VolumeConnection(volumeOperation, { volumes, name, query, signal });
}

function respondWith(body: Uint8Array): Connection {
  const response = Promise.resolve({ status: 200, headers: {}, output: Readable.from([body]) });
  return { response, write: async () => {}, end: async () => {} };
}

/** Forwards the client's data to the engine until the stream closes. */
async function feed(
  requests: AsyncIterator<EngineRequest>,
  engine: Connection | undefined,
): Promise<void> {
  for (let next = await requests.next(); !next.done; next = await requests.next()) {
    const { data, end } = next.value;
    // Engine failures are reported by `passOn`, which waits for the response.
    if (data !== undefined) await engine?.write(data).catch(() => undefined);
    if (end !== undefined) await engine?.end().catch(() => undefined);
  }
}

/** Sends the engine's response, or an error if there is none. */
async function passOn(engine: Connection, line: ExchangeLine): Promise<void> {
  try {
    const { status, headers, output } = await engine.response;
    await line.send({ head: { status, headers } });
    for await (const chunk of output as AsyncIterable<Buffer>) {
      for (const data of splitBytes(chunk, pieceBytesMax)) await line.send({ data });
    }
  } catch (error) {
    const reason = messageOf(error);
    const isEngine = engine instanceof EngineConnection;
    const message = isEngine ? `the node's Docker Engine is not responding: ${reason}` : reason;
    await line.send({ refusal: { reason: "ENGINE_AWAY", message } });
  }
}
