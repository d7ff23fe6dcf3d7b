// The node's end of a forwarded TCP connection.
import type { Socket } from "node:net";
import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { countBulkData } from "@swarmkit/proto/bulk-data";
import { readForwardRequest } from "../../../core/engine-exchange/forward-request.ts";
import { drained } from "../../grpc/drained.ts";
import type { TaskPorts } from "../executor/port.ts";
import type { ExchangeTarget, TargetConnection } from "./exchange-target.ts";

export function forwardTarget(connectToTask: TaskPorts): ExchangeTarget {
  return {
    connect({ method, path }, signal) {
      const request = readForwardRequest(method, path);
      if (request === undefined) return undefined;
      const { container, isCheck, port } = request;
      return relay(isCheck ? undefined : connectToTask(container, port, signal), signal);
    },
  };
}

function relay(
  connecting: Promise<Socket | string> | undefined,
  signal: AbortSignal,
): TargetConnection {
  let socket: Socket | undefined;
  const respond = async (): TargetConnection["response"] => {
    const result = await connecting;
    if (result === undefined) return { status: 204, headers: {}, output: Readable.from([]) };
    if (typeof result === "string")
      return { status: 502, headers: {}, output: Readable.from([Buffer.from(result)]) };
    socket = result;
    const closed = finished(result);
    closed.catch(() => undefined);
    // A reset keeps the task from mistaking an interrupted upload for a complete one.
    const abort = (): void =>
      void (result.writableEnded || result.destroyed ? result.destroy() : result.resetAndDestroy());
    if (signal.aborted) abort();
    signal.addEventListener("abort", abort, { once: true });
    const output = Readable.from(read(result, closed), { highWaterMark: 1 });
    return { status: 101, headers: {}, output };
  };
  const response = respond();
  return {
    response,
    async write(data) {
      await response;
      countBulkData(data);
      if (socket?.writable && !socket.write(data)) await drained(socket, signal);
    },
    async end() {
      await response;
      socket?.end();
    },
  };
}

/** The end of the response would end the request too, so an empty chunk says that the task has stopped sending. */
async function* read(socket: Socket, closed: Promise<void>): AsyncGenerator<Buffer> {
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    countBulkData(chunk);
    yield chunk;
  }
  yield Buffer.alloc(0);
  await closed;
}
