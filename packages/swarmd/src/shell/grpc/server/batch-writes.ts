import type { ServerInterceptingCall, ServerInterceptor } from "@grpc/grpc-js";
import { services } from "@swarmkit/proto";
import { isExchangePath } from "../exchange-traffic.ts";

/** Maximum number of unflushed messages on one HTTP/2 stream. */
export const batchMessagesMax = 8;

/**
 * Lets the messages of a proxied request share writes. By default the library waits until each message is flushed, which
 * costs a system call and an event loop iteration per message. A failed write still fails the call.
 */
export const batchWrites: ServerInterceptor = ({ path }, call) => {
  if (isExchangePath(path) || path === services.Engines.CallEngine.path) {
    const sendMessage = call.sendMessage.bind(call);
    let unflushedCount = 0;
    call.sendMessage = (message, sendNext) => {
      unflushedCount += 1;
      const isFull = unflushedCount >= batchMessagesMax;
      sendMessage(message, () => {
        unflushedCount -= 1;
        if (isFull) sendNext();
      });
      if (!isFull) sendNext();
    };
  }
  return call as ServerInterceptingCall;
};
