// Proxies requests to the Docker Engine of any node, through any manager and independent of the client's protocol.
// Requests that make changes are logged and audited.

import { services } from "@swarmkit/proto";
import type { EngineAnswer, EngineAnswerHead, EngineRequest } from "@swarmkit/proto/types";
import { decide } from "../../../core/access/decide.ts";
import { describeEngineRequest, findAuditType } from "../../../core/access/engine-audit.ts";
import type { AuditedRequest } from "../../../core/audit/audit-entry.ts";
import type { AuthorizationContext, Caller } from "../../../core/ca/authorize.ts";
import { headCharactersMax, pieceBytesMax } from "../../../core/engine-exchange/engine-limits.ts";
import { readEngineRequest } from "../../../core/engine-exchange/engine-request.ts";
import { setNewest } from "../../../core/lib/keyed.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Principal } from "../../../core/model/principal.ts";
import type { ReadView } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import { Interruption } from "../../base/interruption.ts";
import type { Logger } from "../../base/log.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import { splitBytes } from "../../base/split-bytes.ts";
import { identify, LeaderClient, type Origin } from "../../grpc/forward/leader-client.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import type { AuditLog } from "../audit/audit-log.ts";
import { checkSuspension } from "./adoption-guard.ts";
import type { Call } from "./call.ts";
import type { ExchangeApi } from "./exchange-api.ts";
import { takeFirst } from "./junction.ts";
import { type AdmittedExchange, type UserExchange, UserExchanges } from "./user-exchanges.ts";

const repeatAfterMs: Millis = 10 * 60_000;
/** Beyond this, the oldest is forgotten and recorded again. */
const rememberedMax = 1000;

/** The client of a proxied request. Aborting the signal cancels the request. */
export interface EngineCaller extends Origin {
  /** How the client connected, for the log: "control socket", "Docker API on /var/run/swarmd-docker.sock". */
  readonly socket: string;
}

/** An HTTP request, as the client would send it to the engine. */
export interface EngineCall {
  readonly method: string;
  /**
   * Includes the query, and the API version if needed. docs/reference/access.md lists the paths that nodes
   * allow.
   */
  readonly path: string;
  /**
   * Names are lowercase. As in HTTP, a body requires `content-length` or `transfer-encoding`. `upgrade` requests a
   * bidirectional connection, in which case `content-length` marks the end of the request body.
   */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /**
   * The body, followed by the input of an upgraded connection. Ending it closes only the input, and the response
   * continues. It is read as fast as the engine accepts it, and abandoned when the request finishes.
   */
  readonly body?: AsyncIterable<Uint8Array>;
}

export interface EngineReply {
  /** 101 if the connection was upgraded. */
  readonly status: number;
  /** Names are lowercase. Hop-by-hop headers are omitted. */
  readonly headers: Readonly<Record<string, string>>;
  /**
   * Streamed with backpressure. It must be read to the end, or abandoned by leaving the loop or aborting the client's
   * signal. Throws a `RefusalError` if it is interrupted, for example because the node disconnects.
   */
  readonly body: AsyncIterable<Uint8Array>;
}

export interface EngineApiOptions {
  readonly exchanges: Pick<ExchangeApi, "request">;
  readonly leader: LeaderRoute;
  readonly authorization: AuthorizationContext;
  readonly audit: Pick<AuditLog, "record">;
  readonly view: () => ReadView;
  readonly clock: Clock;
  readonly log: Logger;
}

export class EngineApi {
  readonly #options: EngineApiOptions;
  readonly #leader: LeaderClient;
  readonly #users: UserExchanges;
  readonly #forwards = new RecentForwards();

  constructor(options: EngineApiOptions) {
    this.#options = options;
    this.#leader = new LeaderClient(options.leader, options.authorization);
    this.#users = new UserExchanges(options.view);
  }

  /**
   * Proxies a request to a node's engine and resolves when the response headers arrive. Otherwise throws a
   * `RefusalError`: "not-found" for an unknown node, "failed-precondition" if its engine is unreachable, "unavailable"
   * if it is down, "permission-denied" for a request that nodes do not allow, or "resource-exhausted" for too many
   * requests. The reply is not redacted, so the caller must apply the principal's `Redaction` to what it passes on.
   */
  async exchange(nodeId: string, call: EngineCall, caller: EngineCaller): Promise<EngineReply> {
    return await callNode(nodeId, call, (requests) => this.#relay(requests, caller, true));
  }

  /** Serves the CallEngine RPC. */
  serve(
    requests: AsyncIterable<EngineRequest>,
    { caller, signal }: Call,
  ): AsyncIterable<EngineAnswer> {
    const peer = toPeer(caller, this.#options.authorization.organization);
    const port = peer.kind === "key" ? "port for users" : "port for nodes";
    const socket = peer.kind === "local" ? "control socket" : port;
    return this.#relay(requests, { peer, socket, signal, deadlineMs: Infinity }, false);
  }

  async *#relay(
    requests: AsyncIterable<EngineRequest>,
    caller: EngineCaller,
    isFromRoute: boolean,
  ): AsyncGenerator<EngineAnswer, void, undefined> {
    const { exchanges } = this.#options;
    const method = services.EngineRelay.RequestExchange;
    const rest = requests[Symbol.asyncIterator]();
    const first = await takeFirst(rest);
    const admitted = await this.#admit({ head: first.head, rest, isFromRoute }, caller);
    // Only managers may call RequestExchange, so this manager makes the call for the user whom it has just admitted.
    const { address, kind } = caller.peer;
    const origin: Origin =
      kind === "read-only" || kind === "key"
        ? { ...caller, peer: { kind: "local", address } }
        : caller;
    try {
      const answers = this.#leader.converse<EngineRequest, EngineAnswer>(
        { method, requests: admitted.requests ?? prepend<EngineRequest>(first, rest), origin },
        (messages, signal) => exchanges.request(messages, signal),
      );
      yield* admitted.show?.(answers) ?? answers;
    } catch (error) {
      if (!(error instanceof RefusalError) || error.code !== "unimplemented") throw error;
      const message =
        "the leader runs an older version of swarmd that cannot proxy requests to Docker Engine";
      throw new RefusalError("unimplemented", message, { cause: error });
    }
  }

  /**
   * Rejects requests that no node allows or that the principal may not make, and records who makes a change. The content
   * is never recorded, because it may contain secrets.
   */
  async #admit(
    request: Pick<UserExchange, "head" | "isFromRoute" | "rest">,
    caller: EngineCaller,
  ): Promise<AdmittedExchange> {
    const { peer, socket } = caller;
    const { audit, authorization, clock, log, view } = this.#options;
    const { headers, method, nodeId, path } = request.head;
    const { principal } = identify(services.EngineRelay.RequestExchange, peer, authorization);
    const length = [path, ...Object.entries(headers).flat()].join("").length;
    if (length > headCharactersMax) {
      const message = `the path and headers are ${length} characters long: the limit is ${headCharactersMax}`;
      throw new RefusalError("invalid-argument", message);
    }
    const client = { principal, address: peer.address };
    const read = readEngineRequest(method, path);
    const describe = (): Omit<AuditedRequest, "type"> =>
      read.ok ? describeEngineRequest(view(), nodeId, read.value) : { request: "CallEngine" };
    try {
      const action = unwrap(read);
      const { isChange, name, target } = action;
      const isRead = !isChange && (method === "GET" || method === "HEAD");
      if (principal.kind !== "user")
        unwrap(decide(principal, { verb: isRead ? "read" : "exec", resource: "engine", name }));
      const admitted =
        principal.kind === "user"
          ? await this.#users.admit({ ...request, action, user: principal })
          : {};
      if (action.projectOperation === "suspend")
        await checkSuspension(view(), { path, project: target }, (verb, asked) =>
          this.exchange(nodeId, { method: verb, path: asked, headers: {} }, caller),
        );
      if (action.forwardedPort !== undefined) {
        // A client's source port changes whenever it reconnects.
        const key = JSON.stringify([socket, principal, peer.address.replace(/:\d+$/, ""), path]);
        if (!this.#forwards.isDue(key, clock.now())) return admitted;
      }
      const type = findAuditType(action);
      if (type !== undefined) audit.record(client, { type, ...describe() });
      const fields = {
        socket,
        user: nameOf(peer, principal),
        address: peer.address,
        request: name,
        target,
        nodeId,
        ...(action.forwardedPort && { port: action.forwardedPort }),
      };
      if (isChange) log.info("proxying a user request to a node's engine", fields);
      return admitted;
    } catch (error) {
      if (error instanceof RefusalError && error.code === "permission-denied")
        audit.record(client, { type: "refusal", ...describe() });
      throw error;
    }
  }
}

function nameOf(peer: Origin["peer"], principal: Principal): string {
  if (principal.kind === "user") return principal.name;
  return peer.kind === "node" ? `node ${peer.certificate.nodeId}` : peer.kind;
}

/** Rebuilds the peer from the authorized client. */
function toPeer(
  { address, nodeId, principal, role }: Caller,
  organization: string,
): Origin["peer"] {
  if (principal.kind === "user" || principal.kind === "guest")
    return { kind: "key", address, keyId: principal.keyId };
  if (principal.kind !== "node") return { ...principal, address };
  const roles = role === undefined ? [] : [role];
  return { kind: "node", address, certificate: { nodeId, roles, organization } };
}

/** Converts a request to wire messages, passes them to `relay`, and converts the response back. */
export async function callNode(
  nodeId: string,
  call: EngineCall,
  relay: (requests: AsyncIterable<EngineRequest>) => AsyncGenerator<EngineAnswer>,
): Promise<EngineReply> {
  const over = new Interruption();
  const answers = relay(toRequests(nodeId, call, over));
  const head = await firstOf(answers).catch((error: unknown) => {
    over.interrupt();
    throw error;
  });
  const { status, headers } = head;
  return { status, headers, body: bodyOf(answers, over) };
}

async function firstOf(answers: AsyncGenerator<EngineAnswer>): Promise<EngineAnswerHead> {
  const first = await answers.next();
  if (!first.done && first.value.head !== undefined) return first.value.head;
  throw new RefusalError("unavailable", "the request ended before the engine responded");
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
    // An iterator that is waiting for its next chunk handles this only after the chunk arrives.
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

/** A connection pool or a browser opens thousands of forwarded connections, which must not displace the audit log. */
export class RecentForwards {
  readonly #recordedMs = new Map<string, Millis>();

  /** Whether to record a connection. `key` identifies the client, the container and the port. */
  isDue(key: string, nowMs: Millis): boolean {
    if (nowMs - (this.#recordedMs.get(key) ?? -Infinity) < repeatAfterMs) return false;
    setNewest(this.#recordedMs, key, nowMs, rememberedMax);
    return true;
  }
}
