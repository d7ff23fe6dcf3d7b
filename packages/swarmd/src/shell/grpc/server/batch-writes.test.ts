import type { ServerInterceptingCallInterface, ServerMethodDefinition } from "@grpc/grpc-js";
import { services } from "@swarmkit/proto";
import { expect, test } from "vitest";
import { batchMessagesMax, batchWrites } from "./batch-writes.ts";

test.each([
  [services.Engines.CallEngine.path, batchMessagesMax],
  [services.EngineExchanges.AnswerExchange.path, batchMessagesMax],
  [services.Watch.Watch.path, 1],
])("%s queues %i messages, and continues once they are flushed", (path, count) => {
  const unflushed: (() => void)[] = [];
  const stalled = { sendMessage: (_: unknown, flushed: () => void) => unflushed.push(flushed) };
  const method = { path } as ServerMethodDefinition<unknown, unknown>;
  const call = batchWrites(method, stalled as unknown as ServerInterceptingCallInterface);
  const send = (): void => call.sendMessage("data", send);
  send();
  expect(unflushed).toHaveLength(count);
  for (const flushed of unflushed.splice(0)) flushed();
  expect(unflushed).toHaveLength(count);
});
