// Returns a short response inside the headers that end a call. gRPC normally sends a separate status after the
// response, which costs both ends a write and several event loop iterations: most of the cost of a heartbeat.
//
// The client opts in. Servers without this extension, and clients that do not request it, use standard gRPC. SwarmKit
// managers forward the opt-in but would not understand the response, so the client also states how often the call has
// been forwarded, and a call that was forwarded further gets a standard response.
import { type IncomingHttpHeaders, type OutgoingHttpHeaders, sensitiveHeaders } from "node:http2";

const askKey = "swarmkit-answer-in-headers";
const answerKey = "swarmkit-answer-bin";
/** Maximum size of a response sent in headers, in bytes. Headers have size limits and are base64-encoded. */
const answerBytesMax = 1024;

/** Adds the opt-in to a client's metadata. */
export function askForHeaders(metadata: OutgoingHttpHeaders | undefined): OutgoingHttpHeaders {
  return { ...metadata, [askKey]: countForwards(metadata ?? {}) };
}

/** Recent Docker managers drop `redirect` when they add the client's certificate. */
function countForwards(headers: OutgoingHttpHeaders): "0" | "1" {
  return headers["redirect"] === undefined && headers["forwarded_cert"] === undefined ? "0" : "1";
}

/** Encodes the response as headers, or returns undefined if that is not allowed. */
export function toHeaders(
  message: Uint8Array,
  asked: IncomingHttpHeaders,
): OutgoingHttpHeaders | undefined {
  if (asked[askKey] !== countForwards(asked) || message.length > answerBytesMax) return undefined;
  const { buffer, byteLength, byteOffset } = message;
  const text = Buffer.from(buffer, byteOffset, byteLength).toString("base64");
  // Each value is unique, so indexing it would only evict reusable entries from the HPACK table.
  return { ":status": 200, "grpc-status": "0", [answerKey]: text, [sensitiveHeaders]: [answerKey] };
}

/** Extracts the response from a call's final headers. */
export function fromHeaders(headers: IncomingHttpHeaders): Buffer | undefined {
  const text = headers[answerKey];
  return typeof text === "string" ? Buffer.from(text, "base64") : undefined;
}
