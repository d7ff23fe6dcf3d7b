// Signed requests to an ACME server (RFC 8555, sections 6 and 7.1 to 7.3).
import { createHash, createPublicKey, type KeyObject, sign } from "node:crypto";
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import { request } from "node:https";
import type { AcmeRecord } from "@swarmkit/spec/gateway";
import type { OrderFailure } from "../../../core/gateway/explain-failure.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { readBody } from "../../base/read-body.ts";

const requestTimeoutMs: Millis = 30_000;
const responseBytesMax = 256 * 1024;
/** A server may reject any nonce, and its error carries a new one. */
const nonceTriesMax = 10;

export class AcmeError extends Error {
  readonly failure: OrderFailure;

  constructor(failure: OrderFailure) {
    super(failure.detail);
    this.failure = failure;
  }
}

/** An error document (RFC 7807). */
export interface Problem {
  readonly type?: unknown;
  readonly detail?: unknown;
  readonly subproblems?: readonly Problem[];
}

export interface AcmeResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

interface Directory {
  readonly newNonce: string;
  readonly newAccount: string;
  readonly newOrder: string;
}

export interface AcmeSessionOptions {
  readonly acme: Pick<AcmeRecord, "directoryUrl" | "email" | "rootsPem">;
  readonly accountKey: KeyObject;
  readonly signal: AbortSignal;
}

export class AcmeSession {
  readonly #options: AcmeSessionOptions;
  readonly #directory: Directory;
  #accountUrl: string | undefined;
  readonly #nonces: string[] = [];

  private constructor(options: AcmeSessionOptions, directory: Directory) {
    this.#options = options;
    this.#directory = directory;
  }

  /** Registers the account, or finds it if the server already knows the key. */
  static async open(options: AcmeSessionOptions): Promise<AcmeSession> {
    const { directoryUrl, email } = options.acme;
    const response = await send(options, "GET", directoryUrl);
    const directory = response.status === 200 ? readJson<Partial<Directory>>(response) : {};
    const { newAccount, newNonce, newOrder } = directory;
    if (!newAccount || !newNonce || !newOrder) {
      throw unreachable(`${directoryUrl} is not an ACME directory: HTTP status ${response.status}`);
    }
    const session = new AcmeSession(options, { newAccount, newNonce, newOrder });
    const contact = email === "" ? [] : [`mailto:${email}`];
    const account = await session.post(newAccount, { termsOfServiceAgreed: true, contact });
    session.#accountUrl = locationOf(account);
    const known = readJson<{ readonly contact?: readonly string[] }>(account).contact;
    // Let's Encrypt does not store contacts, and then returns none.
    if (known !== undefined && known.join() !== contact.join()) {
      await session.post(session.#accountUrl, { contact });
    }
    return session;
  }

  get newOrderUrl(): string {
    return this.#directory.newOrder;
  }

  /** Without a payload, this is a POST-as-GET. Throws an `AcmeError` for an error response. */
  async post(url: string, payload?: object): Promise<AcmeResponse> {
    for (let tries = 1; ; tries++) {
      const body = this.#sign(url, await this.#takeNonce(), payload);
      const response = await send(this.#options, "POST", url, body);
      const nonce = response.headers["replay-nonce"];
      if (typeof nonce === "string") this.#nonces.push(nonce);
      if (response.status < 300) return response;
      const failure = readFailure(response);
      if (failure.type !== "badNonce" || tries === nonceTriesMax) throw new AcmeError(failure);
    }
  }

  async #takeNonce(): Promise<string> {
    const saved = this.#nonces.pop();
    if (saved !== undefined) return saved;
    const { headers, status } = await send(this.#options, "HEAD", this.#directory.newNonce);
    const nonce = headers["replay-nonce"];
    if (typeof nonce !== "string") throw unreachable(`no nonce: HTTP status ${status}`);
    return nonce;
  }

  #sign(url: string, nonce: string, payload: object | undefined): string {
    const { accountKey } = this.#options;
    const signer = this.#accountUrl ? { kid: this.#accountUrl } : { jwk: publicJwk(accountKey) };
    const encode = (value: object): string =>
      Buffer.from(JSON.stringify(value)).toString("base64url");
    const header = encode({ alg: "ES256", nonce, url, ...signer });
    const content = payload === undefined ? "" : encode(payload);
    const signature = sign("sha256", Buffer.from(`${header}.${content}`), {
      key: accountKey,
      dsaEncoding: "ieee-p1363",
    }).toString("base64url");
    return JSON.stringify({ protected: header, payload: content, signature });
  }
}

/** RFC 7638. */
export function thumbprintOf(key: KeyObject): string {
  return createHash("sha256")
    .update(JSON.stringify(publicJwk(key)))
    .digest("base64url");
}

/** The members are in lexicographic order, as the thumbprint requires. */
function publicJwk(key: KeyObject): object {
  const { crv, kty, x, y } = createPublicKey(key).export({ format: "jwk" });
  return { crv, kty, x, y };
}

export function readJson<T extends object>({ status, text }: AcmeResponse): T {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === "object" && value !== null) return value as T;
  } catch {
    // Reported below.
  }
  throw unreachable(`the response with HTTP status ${status} is not a JSON object`);
}

export function locationOf({ headers }: AcmeResponse): string {
  if (headers.location === undefined) throw unreachable("the response has no Location header");
  return headers.location;
}

export function toFailure(problem: Problem): OrderFailure {
  const { detail, type } = problem.subproblems?.[0] ?? problem;
  return { type: String(type ?? "unknown").replace(/^.*:/, ""), detail: String(detail ?? "") };
}

export function retryAfterMsOf({ headers }: AcmeResponse): Millis | undefined {
  const text = headers["retry-after"] ?? "";
  const spanMs = /^\d+$/.test(text) ? Number(text) * 1000 : Date.parse(text) - Date.now();
  return spanMs >= 0 ? spanMs : undefined;
}

export function unreachable(detail: string): AcmeError {
  return new AcmeError({ type: "unreachable", detail });
}

function readFailure(response: AcmeResponse): OrderFailure {
  const retryAfterMs = retryAfterMsOf(response);
  const detail = `HTTP status ${response.status}`;
  if (response.status >= 500) return { type: "unreachable", detail, retryAfterMs };
  if (response.headers["content-type"]?.includes("json")) {
    return { ...toFailure(readJson<Problem>(response)), retryAfterMs };
  }
  return { type: response.status === 429 ? "rateLimited" : "unreachable", detail, retryAfterMs };
}

async function send(
  { acme, signal }: AcmeSessionOptions,
  method: string,
  url: string,
  body?: string,
): Promise<AcmeResponse> {
  const timeout = AbortSignal.timeout(requestTimeoutMs);
  const options = {
    method,
    agent: false,
    signal: AbortSignal.any([signal, timeout]),
    headers: { "user-agent": "swarmd", ...(body && { "content-type": "application/jose+json" }) },
    ...(acme.rootsPem !== "" && { ca: acme.rootsPem }),
  };
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(url, options, resolve).on("error", reject).end(body);
    });
    const text = (await readBody(response, responseBytesMax)).toString();
    return { status: response.statusCode ?? 0, headers: response.headers, text };
  } catch (error) {
    signal.throwIfAborted();
    const { code, message } = error as NodeJS.ErrnoException;
    throw unreachable(timeout.aborted ? "the request timed out" : message || String(code));
  }
}
