// Passes accepted connections to grpc-js, and prevents untrusted input from crashing the process.
//
// grpc-js responds to an unknown method or a non-gRPC request without checking that the stream is still open. If the
// client cancels in the same packet, the response throws from a Node.js event handler, which would terminate the
// process. Anyone who can connect could trigger this.
import type { Http2Session, IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import type { Duplex } from "node:stream";
import { TLSSocket } from "node:tls";
import { type Server, ServerCredentials } from "@grpc/grpc-js";
import type { Logger } from "../../base/log.ts";
import { quickCallsOf } from "./quick-call.ts";
import { QuietPings } from "./quiet-pings.ts";
import { meterRequests } from "./request-budget.ts";

/** Takes over a connection whose peer has been identified. */
export type Inject = (connection: Duplex) => void;

type StreamHandler = (
  interceptors: unknown,
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
) => void;

/** Returns the listener for a server's new sessions. */
type SessionHandler = (http2Server: unknown) => (session: Http2Session) => void;

/** The grpc-js entry points for a stream, without and with channelz (as of 1.14). */
const handlerNames = ["_streamHandler", "_channelzHandler"] as const;

/** Called for each call before it is served. */
export type CallWatcher = (stream: ServerHttp2Stream, path: string | undefined) => void;

/** Returns a function that serves gRPC from `server` on the connections passed to it. */
export function createInjector(server: Server, log: Logger, watch?: CallWatcher): Inject {
  guardStreams(server, log, watch);
  pingQuietSessions(server);
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  return (connection) => {
    // A Go node stops offering ALPN after its certificate is renewed (SwarmKit's MutableTLSCreds drops it), and Node.js
    // would fall back to HTTP/1. Only HTTP/2 is served here.
    if (connection instanceof TLSSocket && connection.alpnProtocol === false) {
      connection.alpnProtocol = "h2";
    }
    // Node.js 26 parses buffered chunks one by one, and throws if one of them has ended the session.
    if (connection.readableLength > 0)
      connection.unshift(connection.read(connection.readableLength));
    injector.injectConnection(connection);
  };
}

/** Hooks into the library, which does not expose its sessions. */
function pingQuietSessions(server: Server): void {
  const handlers = server as unknown as { _sessionHandler?: SessionHandler };
  const handle = handlers._sessionHandler;
  if (handle === undefined)
    throw new Error("grpc-js no longer has _sessionHandler: see injector.ts");
  const pings = new QuietPings();
  handlers._sessionHandler = (http2Server) => {
    const begin = handle.call(server, http2Server);
    return (session) => {
      begin(session);
      pings.add(session);
    };
  };
}

/** The library looks up its handlers when an injector is created, so they must be replaced before that. */
function guardStreams(server: Server, log: Logger, watch: CallWatcher | undefined): void {
  const quickCalls = quickCallsOf(server);
  const handlers = server as unknown as Record<string, StreamHandler | undefined>;
  for (const name of handlerNames) {
    const handle = handlers[name];
    if (handle === undefined) throw new Error(`grpc-js no longer has ${name}: see injector.ts`);
    handlers[name] = (interceptors, stream, headers) => {
      // The library adds its own listener too late for a stream that has already failed.
      stream.on("error", () => {});
      if (stream.destroyed || stream.closed) return;
      watch?.(stream, headers[":path"]);
      const byLibrary = (): void => {
        meterRequests(stream);
        try {
          handle.call(server, interceptors, stream, headers);
        } catch (error) {
          log.debug("failed to serve a stream", { error });
          stream.destroy();
        }
      };
      const quickCall = quickCalls.get(headers[":path"]);
      if (quickCall === undefined) byLibrary();
      else quickCall(stream, headers, byLibrary);
    };
  }
}
