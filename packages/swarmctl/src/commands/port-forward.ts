import { once } from "node:events";
import { isIP, type Socket } from "node:net";
import { countBulkData } from "@swarmkit/proto/bulk-data";
import { accept, refuse } from "@swarmkit/spec/parse";
import { usageError } from "../base/errors.ts";
import { type ForwardedPort, parseForwardedPort } from "../base/parse/forwarded-port.ts";
import { toCliError } from "../client/report-error.ts";
import { resetSocket, type TcpListener } from "../local/tcp-listener.ts";
import type { CommandContext } from "../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../operations/command/define-command.ts";
import { connectToPort } from "../operations/task/connect-to-port.ts";
import { explainListen } from "./web.ts";

export const portForwardCommand: AnyCommand = defineCommand<{ readonly address: string }>({
  summary: "Forward local TCP ports to a service or task",
  examples: [
    ["Reach a database at localhost:5432", "swarmctl port-forward shop_db 5432"],
    [
      "Forward local port 8080 to port 80 of the second replica",
      "swarmctl port-forward web.2 8080:80",
    ],
  ],
  argument: { name: "service|task", completes: "service" },
  moreArguments: [{ name: "[local:]port", isVariadic: true }],
  flags: {
    address: {
      kind: "value",
      placeholder: "ip",
      summary: "local address to listen on (default: 127.0.0.1)",
      parse: (text) =>
        isIP(text) ? accept(text) : refuse("it is not an IP address", "use one such as ::1"),
    },
  },
  async run(context, { names: [target], more, flags: { address: host = "127.0.0.1" } }) {
    const ports = more.map(readPort);
    const [first] = ports;
    if (first === undefined)
      throw usageError(
        "the port is missing",
        "there is nothing to forward",
        `add it after ${target}`,
      );
    await connectToPort(context, { target, port: first.remote }, context.signal);
    const ended = Promise.withResolvers<unknown>();
    const listeners: TcpListener[] = [];
    const lines: string[] = [];
    const shown = isIP(host) === 6 ? `[${host}]` : host;
    try {
      for (const { local, remote } of ports) {
        const serve = (socket: Socket): void =>
          void forward(context, socket, target, remote).catch(ended.resolve);
        const remedy = `choose another local port, or use 0:${remote} for a free one`;
        const listener = await context
          .listenTcp({ host, port: local }, serve)
          .catch(explainListen(`${shown}:${local}`, remedy));
        listeners.push(listener);
        lines.push(`Forwarding ${shown}:${listener.port} to ${target}:${remote}\n`);
      }
      if (!/^(?:127\.|::1$)/.test(host))
        context.tell(`Warning: anyone who can reach ${host} can connect with your rights\n`);
      context.write(lines.join(""));
      context.tell("Press Ctrl-C to stop.\n");
      if (context.signal.aborted) return;
      const refusal = await Promise.race([ended.promise, once(context.signal, "abort")]);
      if (!context.signal.aborted) throw refusal;
    } finally {
      for (const listener of listeners) listener.close();
    }
  },
});

async function* read(socket: Socket): AsyncGenerator<Buffer> {
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    countBulkData(chunk);
    yield chunk;
  }
}

/** Chunks that arrive together share a system call. Returns false on backpressure. */
function writeBatched(socket: Socket, data: Uint8Array): boolean {
  if (socket.writableCorked === 0) {
    socket.cork();
    process.nextTick(() => socket.uncork());
  }
  return socket.write(data);
}

function readPort(text: string): ForwardedPort {
  const parsed = parseForwardedPort(text);
  if (parsed.ok) return parsed.value;
  throw usageError(`invalid port ${JSON.stringify(text)}`, parsed.why, parsed.remedy);
}

/** Serves one connection and reports its failure. Throws only if the user no longer has the right to connect. */
async function forward(
  context: CommandContext,
  socket: Socket,
  target: string,
  port: number,
): Promise<void> {
  const gone = new AbortController();
  // After a regular close, the last input may still be on its way to the task.
  socket.once("close", () => (socket.readableEnded && socket.writableFinished) || gone.abort());
  const input = { [Symbol.asyncIterator]: () => read(socket) };
  try {
    for await (const data of await connectToPort(context, { target, port, input }, gone.signal)) {
      countBulkData(data);
      if (data.length === 0) socket.end();
      else if (!writeBatched(socket, data)) await once(socket, "drain", { signal: gone.signal });
    }
    if (!socket.writableEnded) resetSocket(socket);
  } catch (error) {
    const isExpected = socket.destroyed || socket.writableEnded || context.signal.aborted;
    resetSocket(socket);
    const known = toCliError(error, `a connection to ${target}:${port}`);
    if (known.kind === "auth") throw known;
    if (!isExpected) context.tell(`Warning: ${known.message}\n`);
  }
}
