// The Docker engine of any node, as if one were at its socket: whichever manager is asked, and whatever protocol the
// caller speaks. Who changes something this way is written to the log.
import { services } from "@swarmkit/proto";
import type {
  EngineAnswer,
  EngineAnswerHead,
  EngineRequest,
  EngineRequestHead,
} from "@swarmkit/proto/types";
import type { AuthorizationContext } from "../../../core/ca/authorize.ts";
import { headCharactersMax, pieceBytesMax } from "../../../core/model/engine-limits.ts";
import { readEngineRequest } from "../../../core/model/engine-request.ts";
import { Interruption } from "../../base/interruption.ts";
import type { Logger } from "../../base/log.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import { splitBytes } from "../../base/split-bytes.ts";
import { identify, LeaderClient, type Origin } from "../../grpc/forward/leader-client.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { ExchangeApi } from "./exchange-api.ts";

/** Who wants something of an engine. The exchange ends when the signal is aborted. */
export interface EngineCaller extends Origin {
  /** Where the caller came in, for the log: "control socket", "Docker API on /var/run/swarmd-docker.sock". */
  readonly socket: string;
}

/** HTTP's request, as the caller would send it to the engine. */
export interface EngineCall {
  readonly method: string;
  /** With the query, and the engine's version of the API if it matters. Paths that nodes let through: docs/how-to/inspect-containers.md. */
  readonly path: string;
  /**
   * Names in lower case. A body needs `content-length` or `transfer-encoding`, as in HTTP. `upgrade` asks for a
   * connection that goes on in both directions; then `content-length` tells where the request's own body ends.
   */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /**
   * The body, and behind it what is to be read on an upgraded connection. Its end is the end of that only, and the
   * answer goes on. It is read as fast as the engine takes it, and given up when the exchange is over.
   */
  readonly body?: AsyncIterable<Uint8Array>;
}

export interface EngineReply {
  /** 101 when the connection was upgraded. */
  readonly status: number;
  /** Names in lower case; none that is about the connection. */
  readonly headers: Readonly<Record<string, string>>;
  /**
   * Comes as fast as it is read. It has to be read, or given up by leaving the loop or by the caller's signal. Throws a
   * `RefusalError` when it breaks off, as when the node goes away.
   */
  readonly body: AsyncIterable<Uint8Array>;
}

export interface EngineApiOptions {
  readonly exchanges: Pick<ExchangeApi, "request">;
  readonly leader: LeaderRoute;
  readonly authorization: AuthorizationContext;
  readonly log: Logger;
}

export class EngineApi {
  readonly #options: EngineApiOptions;
  readonly #leader: LeaderClient;

  constructor(options: EngineApiOptions) {
    this.#options = options;
    this.#leader = new LeaderClient(options.leader, options.authorization);
  }

  /**
   * Makes an exchange with a node's engine; resolves with the head of its answer. Throws a `RefusalError` when there is
   * none: "not-found" for an unknown node, "failed-precondition" for one whose engine cannot be reached, "unavailable"
   * for one that is down, "permission-denied" for what nodes do not let through, "resource-exhausted" for too many.
   */
  async exchange(nodeId: string, call: EngineCall, caller: EngineCaller): Promise<EngineReply> {
    const over = new Interruption();
    const answers = this.relay(toRequests(nodeId, call, over), caller);
    const head = await firstOf(answers).catch((error: unknown) => {
      over.interrupt();
      throw error;
    });
    const { status, headers } = head;
    return { status, headers, body: bodyOf(answers, over) };
  }

  /** As `exchange`, in the messages that go over the wire. */
  async *relay(
    requests: AsyncIterable<EngineRequest>,
    caller: EngineCaller,
  ): AsyncGenerator<EngineAnswer, void, undefined> {
    const { authorization, exchanges } = this.#options;
    const method = services.EngineRelay.RequestExchange;
    identify(method, caller.peer, authorization);
    const rest = requests[Symbol.asyncIterator]();
    const first = await rest.next();
    if (first.done || first.value.head === undefined) {
      throw new RefusalError("invalid-argument", "a request begins with its head");
    }
    this.#note(first.value.head, caller);
    try {
      yield* this.#leader.converse<EngineRequest, EngineAnswer>(
        { method, requests: prepend(first.value, rest), origin: caller },
        (messages, signal) => exchanges.request(messages, signal),
      );
    } catch (error) {
      if (!(error instanceof RefusalError) || error.code !== "unimplemented") throw error;
      const message = "the swarm's leader runs an older swarmd, which reaches no engines of nodes";
      throw new RefusalError("unimplemented", message, { cause: error });
    }
  }

  /** Refuses what no node lets through, and writes down who changes something. Never what: it may hold secrets. */
  #note(
    { nodeId, method, path, headers }: EngineRequestHead,
    { peer, socket }: EngineCaller,
  ): void {
    const { isChange, name, target } = unwrap(readEngineRequest(method, path));
    const length = [path, ...Object.entries(headers).flat()].join("").length;
    if (length > headCharactersMax) {
      const message = `path and headers have ${length} characters: at most ${headCharactersMax} are taken`;
      throw new RefusalError("invalid-argument", message);
    }
    if (!isChange) return;
    const user = peer.kind === "node" ? `node ${peer.certificate.nodeId}` : peer.kind;
    const fields = { socket, user, address: peer.address, request: name, target, nodeId };
    this.#options.log.info("a user commands a node's engine", fields);
  }
}

async function firstOf(answers: AsyncGenerator<EngineAnswer>): Promise<EngineAnswerHead> {
  const first = await answers.next();
  if (!first.done && first.value.head !== undefined) return first.value.head;
  throw new RefusalError("unavailable", "the exchange ended before the engine had answered");
}

async function* toRequests(
  nodeId: string,
  { method, path, headers, body }: EngineCall,
  over: Interruption,
): AsyncGenerator<EngineRequest, void, undefined> {
  const texts = Object.entries(headers).flatMap(([name, value]) =>
    value === undefined ? [] : [[name.toLowerCase(), [value].flat().join(", ")] as const],
  );
  yield { head: { nodeId, method, path, headers: Object.fromEntries(texts) } };
  const pieces = body?.[Symbol.asyncIterator]();
  try {
    while (pieces !== undefined) {
      const next = await over.until(pieces.next());
      if (next === "interrupted") return;
      if (next.done) break;
      for (const data of splitBytes(next.value, pieceBytesMax)) yield { data };
    }
    yield { end: {} };
  } finally {
    // One that waits for its next piece answers to this only once it has come.
    pieces?.return?.().catch(() => undefined);
  }
}

async function* prepend<T>(first: T, rest: AsyncIterator<T>): AsyncGenerator<T, void, undefined> {
  yield first;
  yield* { [Symbol.asyncIterator]: () => rest };
}

async function* bodyOf(
  answers: AsyncGenerator<EngineAnswer>,
  over: Interruption,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    for await (const { data } of answers) if (data !== undefined) yield data;
  } finally {
    over.interrupt();
  }
}
