// HTTP requests to servers that may be slow or hostile. Redirects are not followed.
import {
  type ClientRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request as requestPlain,
} from "node:http";
import { type RequestOptions, request as requestSecure } from "node:https";
import { messageOf } from "../message-of.ts";
import { readBody } from "./read-body.ts";
import { findReason } from "./refusal-reason.ts";

/** `httpGet` fails when the server sends nothing for this long. */
const silenceMaxMs = 5000;

export interface HttpRequest {
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  /** Defaults to GET. */
  readonly method?: "HEAD" | undefined;
  /** If set, sent as a POST body. */
  readonly form?: URLSearchParams | undefined;
  readonly answerBytesMax: number;
}

export type HttpOptions = Pick<
  RequestOptions,
  "agent" | "rejectUnauthorized" | "signal" | "socketPath"
>;

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export interface PostOptions extends RequestOptions {
  /** The `request` function of node:http or node:https. */
  readonly request: (options: RequestOptions) => ClientRequest;
  /** JSON. */
  readonly body: string;
  /** Maximum size of the response body. */
  readonly answerBytesMax: number;
}

/** Sends the request and passes its response to `read`. Also rejects if the request fails during `read`. */
export function exchange<T>(
  call: ClientRequest,
  body: string | undefined,
  read: (response: IncomingMessage) => Promise<T>,
): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  // A response that switches protocols only closes the request.
  const hangUp = () => reject(Object.assign(new Error("socket hang up"), { code: "ECONNRESET" }));
  call.once("response", (response) => {
    call.off("close", hangUp);
    read(response).then(resolve, reject);
  });
  call.on("close", hangUp).on("error", reject).end(body);
  return promise;
}

/** Posts JSON and returns the response body. Rejects on failure, including the server's reason if it gave one. */
export function post({ request, body, answerBytesMax, ...common }: PostOptions): Promise<string> {
  const headers = {
    ...common.headers,
    "content-type": "application/json",
    "content-length": Buffer.byteLength(body),
  };
  return exchange(request({ ...common, method: "POST", headers }), body, async (response) => {
    const text = (await readBody(response, answerBytesMax)).toString("utf8");
    if (response.statusCode === 200) return text;
    const reason = findReason(text);
    const answered = `the server returned HTTP status ${response.statusCode}`;
    throw new Error(reason === "" ? answered : `${answered}: ${reason}`);
  });
}

/** Rejects unless a complete response arrives. Errors never contain the request's headers or query. */
export function httpGet(wanted: HttpRequest, connection: HttpOptions): Promise<HttpAnswer> {
  const { url, headers, form, answerBytesMax } = wanted;
  const body = form?.toString();
  const options: RequestOptions = {
    ...connection,
    method: body === undefined ? (wanted.method ?? "GET") : "POST",
    headers: {
      ...headers,
      ...(body !== undefined && { "content-type": "application/x-www-form-urlencoded" }),
    },
    timeout: silenceMaxMs,
  };
  const request = url.protocol === "https:" ? requestSecure : requestPlain;
  const call = request(url, options);
  call.on("timeout", () => call.destroy(new Error("the request timed out")));
  let hasResponse = false;
  return exchange(call, body, async (response) => {
    hasResponse = true;
    const bytes = await readBody(response, answerBytesMax);
    return { status: response.statusCode ?? 0, headers: response.headers, body: bytes };
  }).catch((error: NodeJS.ErrnoException) => {
    // A server may close an idle connection just as it is reused. Each retry consumes one such connection.
    const wasClosed = error.code === "ECONNRESET" || error.code === "EPIPE";
    if (wasClosed && call.reusedSocket && !hasResponse) return httpGet(wanted, connection);
    throw error;
  });
}

/**
 * A host with several addresses fails with an AggregateError, which has no message. OpenSSL errors are reduced to their
 * reason.
 */
export function describeFailure(error: unknown): string {
  const [first] = error instanceof AggregateError ? error.errors : [error];
  const message = messageOf(first);
  return /:SSL routines:[^:]*:([^:]+)/.exec(message)?.[1] ?? message;
}
