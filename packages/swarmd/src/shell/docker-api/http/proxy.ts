// Converts between a client's request and response and those of an engine.
import { readBody } from "../../base/net/read-body.ts";
import type { EngineCall, EngineReply } from "../../manager/api/engine-api.ts";
import type { Answer } from "./answer.ts";
import type { ApiCall } from "./route.ts";

export function toEngineCall({ request, text, upgrade }: ApiCall, path: string): EngineCall {
  const { method = "", headers } = request;
  const isEmpty = method === "GET" || method === "HEAD";
  const sent = text === undefined ? request : toBody(text);
  const body = upgrade?.input ?? (isEmpty ? undefined : sent);
  return { method, path, headers, ...(body === undefined ? {} : { body }) };
}

export function toAnswer({ body, headers, status }: EngineReply): Answer {
  const { "content-type": contentType, ...others } = headers;
  const kept = Object.entries(others).filter(([name]) => name.startsWith("x-docker-"));
  return {
    status,
    ...(contentType === undefined ? {} : { contentType }),
    headers: Object.fromEntries(kept),
    body,
  };
}

export async function* toBody(text: string): AsyncGenerator<Uint8Array, void, undefined> {
  yield Buffer.from(text);
}

/** Maximum size of an engine's response that is parsed. */
const answerBytesMax = 64 * 1024 * 1024;

export async function readText({ body }: EngineReply): Promise<string> {
  return (await readBody(body, answerBytesMax)).toString();
}
