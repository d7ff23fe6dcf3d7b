// Opens the control socket. swarmd accepts plain HTTP/2, which connects faster, while Go SwarmKit accepts only TLS. A
// server's first frame is SETTINGS. If the connection closes before that frame, the server has processed nothing, so it
// is safe to retry with TLS.
import { connect as connectSocket, type Socket } from "node:net";
import { CliError } from "../base/errors.ts";
import {
  connectionTimedOut,
  interrupted,
  noManager,
  notSwarmd,
  socketUnreachable,
} from "./call-errors.ts";
import { Http2Connection } from "./http2/http2-connection.ts";
import { keepAwake } from "./keep-awake.ts";
import { readNodeStatus } from "./node-status.ts";

export interface ConnectOptions {
  readonly socketPath: string;
  /** Timeout of each connection attempt. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  /** Whether the socket is forwarded over SSH. */
  readonly isThroughSsh?: boolean;
  /** Opens a TLS connection in place of the socket. `socketPath` is then its address. */
  readonly dial?: () => Promise<Socket>;
  /** Called whenever the server sends something. */
  readonly onData?: (() => void) | undefined;
  /** For a forwarded socket, turns a connection error into a more specific one. */
  readonly explain?: (error: CliError) => Promise<CliError>;
}

/**
 * Connects and waits for the server's first frame. Throws CliError if there is no response. `onAttempt` receives the
 * plain connection before that frame, which may never come.
 */
export async function openConnection(
  options: ConnectOptions,
  onAttempt?: (connection: Http2Connection) => void,
): Promise<Http2Connection> {
  try {
    return await openHere(options, onAttempt);
  } catch (error) {
    if (options.explain === undefined || !(error instanceof CliError)) throw error;
    throw await options.explain(error);
  }
}

async function openHere(
  options: ConnectOptions,
  onAttempt?: (connection: Http2Connection) => void,
): Promise<Http2Connection> {
  const { dial, socketPath } = options;
  if (dial !== undefined) {
    const connection = await tryOpen(await dial(), options);
    if (connection !== undefined) return connection;
    throw new CliError("unavailable", {
      what: `cannot communicate with ${socketPath}`,
      why: "the connection closed immediately",
      remedy: "check that the port is that of --listen-users, and that swarmd is not shutting down",
    });
  }
  const plain = await tryOpen(await openSocket(socketPath), options, onAttempt);
  if (plain !== undefined) return plain;
  const secured = await tryOpen(await secure(await openSocket(socketPath)), options);
  if (secured !== undefined) return secured;
  throw notSwarmd(
    socketPath,
    "the connection closed immediately: swarmd is shutting down, or another program owns the socket",
  );
}

/** Returns the connection once the server has sent its settings, or undefined if it closed first. */
async function tryOpen(
  socket: Socket,
  { timeoutMs, signal, isThroughSsh = false, onData }: ConnectOptions,
  onAttempt?: (connection: Http2Connection) => void,
): Promise<Http2Connection | undefined> {
  const connection = new Http2Connection(socket);
  if (onData !== undefined) socket.on("data", onData);
  if (isThroughSsh) keepAwake(connection);
  let failure: CliError | undefined;
  const stop = (error: CliError): void => {
    failure = error;
    connection.destroy();
  };
  const interrupt = (): void => stop(interrupted());
  const timer = setTimeout(() => stop(connectionTimedOut(timeoutMs)), timeoutMs);
  signal.addEventListener("abort", interrupt, { once: true });
  if (signal.aborted) interrupt();
  else onAttempt?.(connection);
  const hasSpoken = await connection.hasSpoken;
  clearTimeout(timer);
  signal.removeEventListener("abort", interrupt);
  if (failure !== undefined) throw failure;
  return hasSpoken ? connection : undefined;
}

function openSocket(path: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connectSocket(path);
    const fail = async (error: NodeJS.ErrnoException): Promise<void> => {
      const isAbsent = error.code === "ENOENT" || error.code === "ECONNREFUSED";
      const status = isAbsent ? await readNodeStatus(path) : undefined;
      reject(status === undefined ? socketUnreachable(error, path) : noManager(status, path));
    };
    socket.once("error", fail);
    socket.once("connect", () => {
      socket.off("error", fail);
      resolve(socket);
    });
  });
}

/**
 * Skips certificate verification, like Go SwarmKit's client. Anyone who can create a socket at this path already
 * controls the host, and the client does not have the swarm's CA certificate.
 */
async function secure(socket: Socket): Promise<Socket> {
  const { connect: connectTls } = await import("node:tls");
  return connectTls({
    socket,
    ALPNProtocols: ["h2"],
    rejectUnauthorized: false,
    servername: "swarm-manager",
    // Skip Node's default CA list, which takes milliseconds to parse and is not used.
    ca: [],
  });
}
