import type { ServerInterceptingCall, ServerInterceptor } from "@grpc/grpc-js";

/**
 * Sends the status of a single-response call together with the response. By default the library waits until the
 * response is flushed, which costs both ends an extra write and event loop iteration per call.
 */
export const promptStatus: ServerInterceptor = (method, call) => {
  if (!method.responseStream) {
    const sendMessage = call.sendMessage.bind(call);
    call.sendMessage = (message, sent) => {
      sendMessage(message, () => undefined);
      sent();
    };
  }
  // The library's wrapper class would add overhead to every message, and `call` has all the methods that it uses.
  return call as ServerInterceptingCall;
};
