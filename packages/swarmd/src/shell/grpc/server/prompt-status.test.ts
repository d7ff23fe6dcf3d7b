import type { ServerInterceptingCallInterface, ServerMethodDefinition } from "@grpc/grpc-js";
import { expect, test } from "vitest";
import { promptStatus } from "./prompt-status.ts";

test("a unary call's status is sent without waiting for the response to flush", () => {
  expect(sendWith({ responseStream: false })).toEqual(["message", "sent"]);
});

test("stream messages count as sent only once flushed, so that backpressure works", () => {
  expect(sendWith({ responseStream: true })).toEqual(["message"]);
});

/** What happens when a message is sent to a caller who does not read. */
function sendWith({ responseStream }: { readonly responseStream: boolean }): readonly string[] {
  const events: string[] = [];
  const stuck = { sendMessage: () => events.push("message") };
  const method = { responseStream } as ServerMethodDefinition<unknown, unknown>;
  const call = promptStatus(method, stuck as unknown as ServerInterceptingCallInterface);
  call.sendMessage("an answer", () => events.push("sent"));
  return events;
}
