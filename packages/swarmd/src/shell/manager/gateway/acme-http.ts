// Sends HTTPS requests to an ACME server, and reads its directory and its errors (RFC 8555, sections 6.7 and 7.1.1).
import type { IncomingHttpHeaders } from "node:http";
import type { AcmeRecord } from "@swarmkit/spec/gateway";
import type { OrderFailure } from "../../../core/gateway/explain-failure.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { parseObject } from "../../base/json-fields.ts";
import { readBody } from "../../base/net/read-body.ts";
import { type Environment, findProxy, sendRequest } from "./outbound-proxy.ts";

const requestTimeoutMs: Millis = 30_000;
const responseBytesMax = 256 * 1024;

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
  readonly title?: unknown;
  readonly detail?: unknown;
  readonly identifier?: { readonly value?: unknown };
  readonly subproblems?: unknown;
}

export interface AcmeResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

export interface Directory {
  readonly newNonce: string;
  readonly newAccount: string;
  readonly newOrder: string;
  /** Undefined if the CA does not suggest renewal windows (RFC 9773). */
  readonly renewalInfo: string | undefined;
}

export interface Connection {
  readonly acme: Pick<AcmeRecord, "directoryUrl" | "rootsPem">;
  readonly environment: Environment;
  readonly signal: AbortSignal;
}

export async function readDirectory(connection: Connection): Promise<Directory> {
  const { directoryUrl } = connection.acme;
  const response = await send(connection, "GET", directoryUrl);
  const directory = response.status === 200 ? readJson<Partial<Directory>>(response) : {};
  const { newAccount, newNonce, newOrder, renewalInfo } = directory;
  if (!newAccount || !newNonce || !newOrder) {
    const what = isBusy(response) ? "is unavailable" : "is not an ACME directory";
    throw unreachable(`${directoryUrl} ${what}`, response);
  }
  const isOffered = typeof renewalInfo === "string" && renewalInfo !== "";
  return { newAccount, newNonce, newOrder, renewalInfo: isOffered ? renewalInfo : undefined };
}

export function readJson<T extends object>(response: AcmeResponse): T {
  const value = parseObject(response.text);
  if (value !== undefined) return value as T;
  throw unreachable(`the response with HTTP status ${response.status} is not a JSON object`);
}

export function locationOf({ headers }: AcmeResponse): string {
  if (headers.location === undefined) throw unreachable("the response has no Location header");
  return headers.location;
}

/** An order has one host, so the first subproblem has the most specific type. */
export function toFailure(problem: Problem): OrderFailure {
  const subproblems: readonly Problem[] = Array.isArray(problem.subproblems)
    ? problem.subproblems.filter(Boolean)
    : [];
  const type = textOf(subproblems[0]?.type) || textOf(problem.type) || "unknown";
  const details = [problem, ...subproblems].map(({ detail, identifier, title }) =>
    [textOf(identifier?.value), textOf(detail) || textOf(title)].filter(Boolean).join(": "),
  );
  return { type: type.replace(/^.*:/s, ""), detail: details.filter(Boolean).join("; ") };
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

export function retryAfterMsOf({ headers }: AcmeResponse): Millis | undefined {
  const text = headers["retry-after"] ?? "";
  const spanMs = /^\d+$/.test(text) ? Number(text) * 1000 : Date.parse(text) - Date.now();
  return spanMs >= 0 ? spanMs : undefined;
}

/** `response` is the unusable response, if there was one. */
export function unreachable(what: string, response?: AcmeResponse): AcmeError {
  const detail = response === undefined ? what : `${what}: ${describeResponse(response)}`;
  const retryAfterMs = response && retryAfterMsOf(response);
  return new AcmeError({ type: "unreachable", detail, retryAfterMs });
}

export function readFailure(response: AcmeResponse): OrderFailure {
  const retryAfterMs = retryAfterMsOf(response);
  const problem = response.status < 500 ? parseObject(response.text) : undefined;
  if (problem !== undefined) return { ...toFailure(problem), retryAfterMs };
  const type = response.status === 429 ? "rateLimited" : "unreachable";
  return { type, detail: describeResponse(response), retryAfterMs };
}

export function isBusy({ status }: AcmeResponse): boolean {
  return status === 429 || status >= 500;
}

/** Omits an HTML page, which comes from a load balancer rather than from the CA. */
export function describeResponse({ headers, status, text }: AcmeResponse): string {
  const problem = parseObject(text);
  const plain = headers["content-type"]?.startsWith("text/plain") ? text.trim() : "";
  const message = problem === undefined ? plain : toFailure(problem).detail;
  return `HTTP status ${status}${message && `: ${message}`}`;
}

/** Throws an `AcmeError` if there is no response. */
export async function send(
  { acme, environment, signal }: Connection,
  method: string,
  url: string,
  body?: string,
): Promise<AcmeResponse> {
  const timeout = AbortSignal.timeout(requestTimeoutMs);
  const either = AbortSignal.any([signal, timeout]);
  let proxy: URL | undefined;
  try {
    const target = new URL(url);
    proxy = findProxy(environment, target);
    const headers = body ? { "content-type": "application/jose+json" } : {};
    const request = { method, headers, body, ca: acme.rootsPem, proxy, signal: either };
    const response = await sendRequest(target, request);
    const text = (await readBody(response, responseBytesMax)).toString();
    return { status: response.statusCode ?? 0, headers: response.headers, text };
  } catch (error) {
    signal.throwIfAborted();
    const { code, message } = error as NodeJS.ErrnoException;
    // Node.js appends advice about its own flags, which swarmd does not need.
    const reason = message.replace(/;[^;]*--use-system-ca.*/s, "") || String(code);
    const route = proxy === undefined ? "" : `, through the proxy ${proxy.host}`;
    throw unreachable((timeout.aborted ? "the request timed out" : reason) + route);
  }
}
