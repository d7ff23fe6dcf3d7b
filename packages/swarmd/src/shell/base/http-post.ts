import type { ClientRequest, IncomingMessage, RequestOptions } from "node:http";
import { readBody } from "./read-body.ts";
import { findReason } from "./refusal-reason.ts";

/** The `request` function of node:http or node:https. */
type Request = (
  options: RequestOptions,
  listener: (response: IncomingMessage) => void,
) => ClientRequest;

export interface PostOptions extends RequestOptions {
  readonly request: Request;
  /** JSON. */
  readonly body: string;
  /** Maximum size of the response body. */
  readonly answerBytesMax: number;
}

/** Posts JSON and returns the response body. Rejects on failure, including the server's reason if it gave one. */
export function post({ request, body, answerBytesMax, ...common }: PostOptions): Promise<string> {
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const headers = {
    ...common.headers,
    "content-type": "application/json",
    "content-length": Buffer.byteLength(body),
  };
  const call = request({ ...common, method: "POST", headers }, (response) => {
    readBody(response, answerBytesMax)
      .then((bytes) => understand(response, bytes.toString("utf8")))
      .then(resolve, reject);
  });
  call.on("error", reject);
  call.end(body);
  return promise;
}

function understand({ statusCode }: IncomingMessage, text: string): string {
  if (statusCode === 200) return text;
  const reason = findReason(text);
  const answered = `the server returned HTTP status ${statusCode}`;
  throw new Error(reason === "" ? answered : `${answered}: ${reason}`);
}
