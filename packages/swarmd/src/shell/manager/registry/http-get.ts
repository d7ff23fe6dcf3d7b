// An HTTP request to a server that may be slow or hostile. Time and size are limited, and redirects are not followed.
import { type IncomingHttpHeaders, request as requestPlain } from "node:http";
import { type RequestOptions, request as requestSecure } from "node:https";
import { messageOf } from "../../base/message-of.ts";
import { readBody } from "../../base/read-body.ts";

/** A request fails when the server sends nothing for this long. */
const silenceMaxMs = 5000;

export interface HttpRequest {
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  /** If set, sent as a POST body. Otherwise the request is a GET. */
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

/** Rejects unless a complete response arrives. Errors never contain the request's headers or query. */
export function httpGet(wanted: HttpRequest, connection: HttpOptions): Promise<HttpAnswer> {
  const { url, headers, form, answerBytesMax } = wanted;
  const { promise, resolve, reject } = Promise.withResolvers<HttpAnswer>();
  const body = form?.toString();
  const options: RequestOptions = {
    ...connection,
    method: body === undefined ? "GET" : "POST",
    headers: {
      ...headers,
      ...(body !== undefined && { "content-type": "application/x-www-form-urlencoded" }),
    },
    timeout: silenceMaxMs,
  };
  const request = url.protocol === "https:" ? requestSecure : requestPlain;
  let hasResponse = false;
  const call = request(url, options, (response) => {
    hasResponse = true;
    const { statusCode: status = 0, headers: answered } = response;
    readBody(response, answerBytesMax)
      .then((bytes) => ({ status, headers: answered, body: bytes }))
      .then(resolve, reject);
  });
  call.on("timeout", () => call.destroy(new Error("the request timed out")));
  call.on("error", (error: NodeJS.ErrnoException) => {
    // A server may close an idle connection just as it is reused. Each retry consumes one such connection.
    const wasClosed = error.code === "ECONNRESET" || error.code === "EPIPE";
    if (wasClosed && call.reusedSocket && !hasResponse) resolve(httpGet(wanted, connection));
    else reject(error);
  });
  call.end(body);
  return promise;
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
