import type { CallContext } from "./server/call-context.ts";

/** Sends messages as fast as the client reads them. Resolves when all are sent or the client disconnects. */
export async function sendAll<Message>(
  messages: AsyncIterable<Message>,
  { drained, signal }: Pick<CallContext, "drained" | "signal">,
  send: (message: Message) => void,
): Promise<void> {
  for await (const message of messages) {
    await drained();
    if (signal.aborted) return;
    send(message);
  }
}
