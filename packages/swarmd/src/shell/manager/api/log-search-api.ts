// The leader's side of a log search: asks the nodes, and merges their responses. See docs/inside/logs.md.

import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { getCodec } from "@swarmkit/proto";
import type {
  LogMessage,
  SearchLogsRequest,
  SearchLogsResponse,
  Task,
} from "@swarmkit/proto/types";
import { silenceMsMax } from "../../../core/log-broker/limits.ts";
import {
  acceptResponse,
  type NodeSearch,
  planSearch,
  toFailure,
  toGap,
} from "../../../core/log-search/plan-search.ts";
import { compareSources, logSearchPath, toLogSource } from "../../../core/log-search/sources.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/message-of.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import { decodeFrames } from "../../log-search/frames.ts";
import { toRecords } from "../../log-search/records.ts";
import { gapResponse, searchLog } from "../../log-search/search-log.ts";
import type { CallNode } from "../local-data/node-volumes.ts";
import type { StoreClient } from "../store/store-client.ts";
import type { Call } from "./call.ts";
import type { LogApi } from "./log-api.ts";

/** Together, these leave half of the leader's exchanges for other uses. */
const searchesMax = 16;
const nodesAtOnceMax = 32;
/** A search lasts until its client has read it, so one user must not hold all of them. */
const searchesPerUserMax = 4;

export interface LogSearchApiOptions {
  readonly store: Pick<StoreClient, "view">;
  readonly clock: Clock;
  readonly callNode: CallNode;
  readonly logs: Pick<LogApi, "subscribe">;
}

interface Query {
  readonly node: NodeSearch;
  readonly request: SearchLogsRequest;
  readonly signal: AbortSignal;
}

type Responses = AsyncGenerator<SearchLogsResponse, void, undefined>;

export class LogSearchApi {
  readonly #options: LogSearchApiOptions;
  /** The user of each search in progress, if it has one. */
  readonly #searches = new Map<AbortController, string | undefined>();

  constructor(options: LogSearchApiOptions) {
    this.#options = options;
  }

  async *search(
    request: SearchLogsRequest,
    { caller: { principal }, signal: canceled }: Call,
  ): Responses {
    const nodes = unwrap(planSearch(request, this.#options.store.view()));
    const finished = new AbortController();
    const signal = AbortSignal.any([canceled, finished.signal]);
    this.#admit(finished, principal.kind === "user" ? principal.name : undefined);
    try {
      for (let first = 0; first < nodes.length && !signal.aborted; first += nodesAtOnceMax) {
        const group = nodes.slice(first, first + nodesAtOnceMax);
        yield* mergeByAge(group.map((node) => this.#searchNode({ node, request, signal })));
      }
    } finally {
      this.#searches.delete(finished);
      finished.abort();
    }
  }

  #admit(search: AbortController, user: string | undefined): void {
    const refuse = (holder: string, count: number): never => {
      const message = `${holder} has ${count} log searches that are running or waiting for their reader`;
      throw new RefusalError("resource-exhausted", message);
    };
    const own = [...this.#searches.values()].filter((other) => other === user).length;
    if (user !== undefined && own >= searchesPerUserMax) refuse(`user ${user}`, own);
    if (this.#searches.size >= searchesMax) refuse("the swarm", searchesMax);
    this.#searches.set(search, user);
  }

  /** Reports a failure as a gap. */
  async *#searchNode(query: Query): Responses {
    const { node } = query;
    if (node.state === "down") return yield toFailure(node, "is down");
    if (node.state === "removed")
      return yield toGap(node, "NOT_RETAINED", "was removed, along with its logs");
    try {
      const responses = node.state === "ready" ? this.#callNode(query) : this.#filterHere(query);
      for await (const response of responses) {
        const accepted = acceptResponse(response, query, this.#options.store.view());
        if (accepted !== undefined) yield accepted;
      }
    } catch (error) {
      yield toFailure(node, `did not answer: ${messageOf(error)}`);
    }
  }

  async *#callNode({ node, request, signal: canceled }: Query): Responses {
    const { callNode, clock } = this.#options;
    const silence = new AbortController();
    const signal = AbortSignal.any([canceled, silence.signal]);
    const giveUp = (): void => silence.abort(new Error(`no response for ${silenceMsMax / 1000} s`));
    const startTimer = (): CancelTimer => clock.setTimer(clock.now() + silenceMsMax, giveUp);
    let cancelTimer = startTimer();
    try {
      const body = Readable.from([getCodec("SearchLogsRequest").encode(request)]);
      const call = { method: "POST", path: logSearchPath, headers: {}, body };
      const reply = await callNode(node.nodeId, call, signal);
      for await (const response of decodeFrames(reply.body)) {
        // A slow client is not the node's fault.
        cancelTimer();
        yield response;
        cancelTimer = startTimer();
      }
      // An aborted body ends without an error.
      signal.throwIfAborted();
    } finally {
      cancelTimer();
    }
  }

  /** Docker and earlier releases can only send the whole logs of their current tasks. */
  async *#filterHere(query: Query): Responses {
    for (const task of query.node.tasks) {
      query.signal.throwIfAborted();
      yield* searchLog(toLogSource(task), toRecords(this.#subscribe(task, query)), query.request);
    }
    const reason = "keeps no logs of removed tasks, because it runs Docker or an earlier swarmd";
    yield gapResponse("NOT_RETAINED", reason);
  }

  async *#subscribe(
    { id }: Task,
    { request, signal }: Query,
  ): AsyncIterable<readonly LogMessage[]> {
    const selector = { nodeIds: [], serviceIds: [], taskIds: [id] };
    const options = { streams: [], follow: false, tail: 0, since: request.since };
    for await (const { messages } of this.#options.logs.subscribe({ selector, options }, signal)) {
      yield messages;
    }
  }
}

/** Each node sends its oldest task first, and so does the result. */
async function* mergeByAge(streams: readonly Responses[]): Responses {
  const heads = new Map<Responses, SearchLogsResponse>();
  const advance = async (stream: Responses): Promise<void> => {
    const next = await stream.next();
    if (next.done) heads.delete(stream);
    else heads.set(stream, next.value);
  };
  try {
    await Promise.all(streams.map(advance));
    while (heads.size > 0) {
      const [stream, response] = [...heads].reduce((oldest, head) =>
        compareResponses(head[1], oldest[1]) < 0 ? head : oldest,
      );
      yield response;
      // Buffered responses would otherwise keep Raft waiting.
      await setImmediate();
      await advance(stream);
    }
  } finally {
    await Promise.all(streams.map((stream) => stream.return()));
  }
}

/** Gaps come first. */
function compareResponses(
  { source: left }: SearchLogsResponse,
  { source: right }: SearchLogsResponse,
): number {
  if (left === undefined) return -1;
  return right === undefined ? 1 : compareSources(left, right);
}
