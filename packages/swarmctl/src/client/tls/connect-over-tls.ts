// Connects to one manager's users' listener. `client/failover/` chooses among several.
import { createHash, type X509Certificate } from "node:crypto";
import { once } from "node:events";
import { isIP } from "node:net";
import { connect, type TLSSocket } from "node:tls";
import { CliError, usageError } from "../../base/errors.ts";
import { interrupted } from "../call-errors.ts";
import type { ControlClient } from "../control-client.ts";
import { createGrpcClient } from "../grpc-client.ts";
import { createKeyCertificate, isUserKey } from "./user-key.ts";
import { findServerFlaw, listChain, readCertificates } from "./verify-server.ts";

export interface TlsTarget {
  /** `HOST:PORT`. */
  readonly address: string;
  /** The root CA certificate, in PEM format. */
  readonly ca: string;
  /** Without a key, only the calls that prepare a login are allowed. */
  readonly key?: string | undefined;
}

export interface TlsOptions {
  /** The timeout of each call. */
  readonly timeoutMs: number;
  /** Cancels all calls. */
  readonly signal: AbortSignal;
  /** Called whenever the manager sends something. */
  readonly onData?: () => void;
}

const connectTimeoutMsMax = 10_000;

/** Creates a client that connects on the first call. It sends no request to a server that is not a manager under `ca`. */
export function connectOverTls(target: TlsTarget, options: TlsOptions): ControlClient {
  const { address, ca, key } = target;
  if (readCertificates(ca).length === 0 || (key !== undefined && !isUserKey(key))) {
    throw usageError(
      `cannot connect to ${address}`,
      "the key or the root CA certificate of the credential or context is damaged",
      "run 'swarmctl login', or ask an administrator for a new credential",
    );
  }
  return createClient(target, options, (chain) => verify(address, chain, ca));
}

/**
 * Downloads the root CA certificate with the hash `caHash`, which may be a retired root, and verifies the server with
 * it. Without a hash, returns the current root: the caller must then have the user confirm `hash`.
 */
export async function fetchRoot(
  address: string,
  caHash: string | undefined,
  options: TlsOptions,
): Promise<{ readonly ca: string; readonly hash: string }> {
  let presented: readonly X509Certificate[] = [];
  const client = createClient({ address }, options, (chain) => {
    presented = chain;
  });
  const { certificates } = await client.call("ListRootCertificates", {}).finally(client.close);
  const ca = certificates.find((pem) => caHash === undefined || hasHash(pem, caHash));
  if (ca === undefined) throw untrusted(address, "its root CA does not have the specified hash");
  verify(address, presented, ca);
  return { ca, hash: hashRoot(ca) };
}

/** Returns `sha256:HEX`, as the cluster object has it. */
export function hashRoot(ca: string): string {
  return `sha256:${createHash("sha256").update(ca).digest("hex")}`;
}

/** Also accepts the base 36 form that join tokens contain. */
function hasHash(ca: string, wanted: string): boolean {
  const hex = hashRoot(ca).slice("sha256:".length);
  const base36 = BigInt(`0x${hex}`).toString(36).padStart(50, "0");
  return [hex, `sha256:${hex}`, base36].includes(wanted.toLowerCase());
}

function verify(address: string, chain: readonly X509Certificate[], ca: string): void {
  const flaw = findServerFlaw(chain, ca, Date.now());
  if (flaw !== undefined) throw untrusted(address, flaw);
}

function createClient(
  target: Omit<TlsTarget, "ca">,
  { onData, signal, timeoutMs }: TlsOptions,
  check: (chain: readonly X509Certificate[]) => void,
): ControlClient {
  const { address } = target;
  const dial = async (): Promise<TLSSocket> => {
    const socket = startHandshake(target);
    const limitMs = Math.min(timeoutMs, connectTimeoutMsMax);
    const timer = setTimeout(() => socket.destroy(new Error("the connection timed out")), limitMs);
    try {
      await once(socket, "secureConnect", { signal });
      check(listChain(socket.getPeerX509Certificate()));
      return socket.setNoDelay();
    } catch (error) {
      socket.destroy();
      if (signal.aborted) throw interrupted();
      throw error instanceof CliError ? error : unreachable(address, error as Error);
    } finally {
      clearTimeout(timer);
    }
  };
  const client = createGrpcClient({ socketPath: address, timeoutMs, signal, dial, onData });
  return {
    ...client,
    findStatus: () => Promise.resolve(undefined),
    findNodeId: async () => (await client.call("ListManagers", {})).nodeId,
    leaveSwarm: () => {
      const why = "a node leaves only through its own socket, not through the users' port";
      const remedy = "run the command on that node, or use --host ssh://NODE";
      return Promise.reject(usageError("cannot leave the swarm", why, remedy));
    },
  };
}

function startHandshake({ address, key }: Omit<TlsTarget, "ca">): TLSSocket {
  const colon = address.lastIndexOf(":");
  const host = address.slice(0, colon).replace(/^\[(.*)\]$/, "$1");
  return connect({
    host,
    port: Number(address.slice(colon + 1)),
    ALPNProtocols: ["h2"],
    // The caller verifies the server before it sends anything.
    rejectUnauthorized: false,
    ca: [],
    ...(isIP(host) === 0 && { servername: host }),
    ...(key !== undefined && { key, cert: createKeyCertificate(key) }),
  });
}

function untrusted(address: string, why: string): CliError {
  const remedy =
    "check the address; if the swarm was created again or restored from a backup, ask an administrator for a new credential ('swarmctl context update NAME --credential-file FILE') or CA hash ('swarmctl login')";
  return new CliError("auth", { what: `cannot trust the server at ${address}`, why, remedy });
}

const reasons: Readonly<Record<string, string>> = {
  ECONNREFUSED: "the connection was refused",
  ECONNRESET: "the connection was closed during the TLS handshake",
  ENOTFOUND: "the name does not resolve",
};

function unreachable(address: string, cause: NodeJS.ErrnoException): CliError {
  const { code = "", message } = cause;
  const why = code.startsWith("ERR_SSL") ? "the TLS handshake failed" : (reasons[code] ?? message);
  const remedy =
    "check that the host is a manager, that swarmd runs there with --listen-users, and that the firewall allows the port";
  return new CliError(
    "unavailable",
    { what: `cannot reach swarmd at ${address}`, why: why || code, remedy },
    { background: message.trim(), cause },
  );
}
