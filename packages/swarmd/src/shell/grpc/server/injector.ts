// Hands accepted connections to grpc-js, and keeps what strangers send from ending the process.
//
// grpc-js answers a call of an unknown method, or one that is not gRPC, without looking whether its
// stream is still open. A caller that cancels in the same packet has closed it by then; the answer
// throws out of an event of Node's, and the process would end. Anyone who can connect can do that.
import type { Http2Session, IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import type { Duplex } from "node:stream";
import { TLSSocket } from "node:tls";
import { type Server, ServerCredentials } from "@grpc/grpc-js";
import type { Logger } from "../../base/log.ts";
import { quickCallsOf } from "./quick-call.ts";
import { QuietPings } from "./quiet-pings.ts";
import { meterRequests } from "./request-budget.ts";

/** Takes a connection whose caller has been identified. */
export type Inject = (connection: Duplex) => void;

type StreamHandler = (
  interceptors: unknown,
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
) => void;

/** Gives the listener for a server's new sessions. */
type SessionHandler = (http2Server: unknown) => (session: Http2Session) => void;

/** Where grpc-js begins with a stream: without and with its own statistics (read in 1.14). */
const handlerNames = ["_streamHandler", "_channelzHandler"] as const;

/** Told of each call before it is served. */
export type CallWatcher = (stream: ServerHttp2Stream, path: string | undefined) => void;

/** Connections that it is given speak gRPC with `server` from then on. */
export function createInjector(server: Server, log: Logger, watch?: CallWatcher): Inject {
  guardStreams(server, log, watch);
  pingQuietSessions(server);
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  return (connection) => {
    // A Go node offers no protocol any more once its certificate was renewed (SwarmKit's MutableTLSCreds drop
    // it), and Node would answer it in HTTP/1. There is only one protocol here.
    if (connection instanceof TLSSocket && connection.alpnProtocol === false) {
      connection.alpnProtocol = "h2";
    }
    injector.injectConnection(connection);
  };
}

/** The library shows its sessions to nobody. */
function pingQuietSessions(server: Server): void {
  const handlers = server as unknown as { _sessionHandler?: SessionHandler };
  const handle = handlers._sessionHandler;
  if (handle === undefined)
    throw new Error("grpc-js has no _sessionHandler any more: see injector.ts");
  const pings = new QuietPings();
  handlers._sessionHandler = (http2Server) => {
    const begin = handle.call(server, http2Server);
    return (session) => {
      begin(session);
      pings.add(session);
    };
  };
}

/** The library looks its handlers up when an injector is made, so they are replaced before. */
function guardStreams(server: Server, log: Logger, watch: CallWatcher | undefined): void {
  const quickCalls = quickCallsOf(server);
  const handlers = server as unknown as Record<string, StreamHandler | undefined>;
  for (const name of handlerNames) {
    const handle = handlers[name];
    if (handle === undefined) throw new Error(`grpc-js has no ${name} any more: see injector.ts`);
    handlers[name] = (interceptors, stream, headers) => {
      // The library's own listener comes too late for a stream that has failed already.
      stream.on("error", () => {});
      if (stream.destroyed || stream.closed) return;
      watch?.(stream, headers[":path"]);
      const byLibrary = (): void => {
        meterRequests(stream);
        try {
          handle.call(server, interceptors, stream, headers);
        } catch (error) {
          log.debug("a stream could not be served", { error });
          stream.destroy();
        }
      };
      const quickCall = quickCalls.get(headers[":path"]);
      if (quickCall === undefined) byLibrary();
      else quickCall(stream, headers, byLibrary);
    };
  }
}
