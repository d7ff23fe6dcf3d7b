// Applies `core/access/engine-rules.ts` to a user's proxied engine request and its response.
import type { EngineAnswer, EngineRequest, EngineRequestHead } from "@swarmkit/proto/types";
import { decideEngineRequest, type EnginePermit } from "../../../core/access/engine-rules.ts";
import { pieceBytesMax } from "../../../core/engine-exchange/engine-limits.ts";
import type { EngineAction } from "../../../core/engine-exchange/engine-request.ts";
import { setNewest } from "../../../core/lib/keyed.ts";
import type { UserPrincipal } from "../../../core/model/principal.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { readBody } from "../../base/net/read-body.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import { splitBytes } from "../../base/split-bytes.ts";

const execBodyBytesMax = 1024 * 1024;
const responseBytesMax = 64 * 1024 * 1024;
/** The oldest exec instances are forgotten, and their users can no longer resize them or read their exit codes. */
const execsMax = 10_000;

export interface UserExchange {
  readonly user: UserPrincipal;
  readonly head: EngineRequestHead;
  readonly action: EngineAction;
  readonly isFromRoute: boolean;
  /** The messages after the head. */
  readonly rest: AsyncIterator<EngineRequest>;
}

export interface AdmittedExchange {
  /** Replaces all of the client's messages, if set. */
  readonly requests?: AsyncIterable<EngineRequest>;
  /** Returns the response that the client may see, if set. */
  readonly show?: (answers: AsyncIterable<EngineAnswer>) => AsyncIterable<EngineAnswer>;
}

export class UserExchanges {
  readonly #view: () => ReadView;
  /** The containers of deployers' exec instances, by key, node and exec ID. */
  readonly #execs = new Map<string, string>();

  constructor(view: () => ReadView) {
    this.#view = view;
  }

  /** Throws a `RefusalError` unless the user may make the request. */
  async admit({ action, head, isFromRoute, rest, user }: UserExchange): Promise<AdmittedExchange> {
    const { nodeId } = head;
    const keyOf = (execId: string): string => JSON.stringify([user.keyId, nodeId, execId]);
    const execContainer = this.#execs.get(keyOf(action.target));
    const question = { ...action, nodeId, isFromRoute, execContainer };
    const { rebuild, show } = unwrap(decideEngineRequest(question, { user, view: this.#view() }));
    if (rebuild === undefined) return show ? { show: (answers) => rewrite(answers, show) } : {};
    const body = Buffer.from(unwrap(rebuild(await readRequestBody(rest))));
    const remember = (response: string): string => {
      const { Id } = JSON.parse(response) as { readonly Id: string };
      setNewest(this.#execs, keyOf(Id), action.target, execsMax);
      return response;
    };
    return { requests: toJsonRequest(head, body), show: (answers) => rewrite(answers, remember) };
  }
}

async function readRequestBody(rest: AsyncIterator<EngineRequest>): Promise<string> {
  const pieces: Uint8Array[] = [];
  for (let byteCount = 0; byteCount <= execBodyBytesMax;) {
    const next = await rest.next();
    if (next.done) throw new RefusalError("aborted", "the request was canceled");
    const { data = new Uint8Array(), end } = next.value;
    if (end !== undefined) return Buffer.concat(pieces).toString();
    pieces.push(data);
    // Empty messages count too, so that the list is bounded.
    byteCount += Math.max(data.length, 1);
  }
  throw new RefusalError("invalid-argument", `the request body exceeds ${execBodyBytesMax} bytes`);
}

async function* toJsonRequest(
  head: EngineRequestHead,
  body: Buffer,
): AsyncGenerator<EngineRequest, void, undefined> {
  const headers = { "content-type": "application/json", "content-length": String(body.length) };
  yield { head: { ...head, headers } };
  for (const data of splitBytes(body, pieceBytesMax)) yield { data };
  yield { end: {} };
}

/** Buffers the response. An error passes unchanged. */
async function* rewrite(
  answers: AsyncIterable<EngineAnswer>,
  show: NonNullable<EnginePermit["show"]>,
): AsyncGenerator<EngineAnswer, void, undefined> {
  let status = 0;
  async function* readData(): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const { data, head } of answers) {
      status = head?.status ?? status;
      if (data !== undefined) yield data;
    }
  }
  const text = (await readBody(readData(), responseBytesMax)).toString();
  if (status === 0) return;
  yield { head: { status, headers: { "content-type": "application/json" } } };
  for (const data of splitBytes(Buffer.from(status < 400 ? show(text) : text), pieceBytesMax))
    yield { data };
}
