// Verifies that a peer's certificate chains to a trusted root CA. OpenSSL checks this during the handshake. This module
// checks again where OpenSSL gets it wrong or the roots have changed since.
import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, PeerCertificate, TLSSocket } from "node:tls";
import type { Millis } from "../../core/lib/time.ts";
import { leadsToRoot, splitPem } from "./certificate-chain.ts";

/** Maximum length of a chain, including the leaf. CA rotation needs one intermediate. */
const chainLengthMax = 4;

/** The peer's certificate does not chain to the swarm's CA, or is not currently valid. */
export class UntrustedServerError extends Error {
  override readonly name: string = "UntrustedServerError";

  constructor(reason: string) {
    super(`the server's certificate was rejected: ${reason}`);
  }
}

/** The peer's certificate is not valid at this host's current time, so one of the two clocks is wrong. */
export class WrongTimeError extends UntrustedServerError {
  override readonly name = "WrongTimeError";

  constructor({ validFromDate, validToDate }: X509Certificate, nowMs: Millis) {
    const isEarly = nowMs < validFromDate.getTime();
    const validity = isEarly
      ? `is not valid until ${toMinute(validFromDate)}`
      : `expired at ${toMinute(validToDate)}`;
    super(
      `this host's clock reads ${toMinute(new Date(nowMs))}, and the swarm's certificate ${validity}`,
    );
  }
}

function toMinute(date: Date): string {
  return `${date.toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

/** The only OpenSSL verification error that can be a false positive. */
const selfSigned = "SELF_SIGNED_CERT_IN_CHAIN";
const timeReasons: ReadonlySet<string> = new Set(["CERT_NOT_YET_VALID", "CERT_HAS_EXPIRED"]);
const wrongName = "ERR_TLS_CERT_ALTNAME_INVALID";

/**
 * Call after the handshake. During a CA rotation, SwarmKit nodes present the new CA certificate cross-signed by the old
 * CA. Both are named swarm-ca and the certificate does not identify the signing key, so OpenSSL treats it as
 * self-signed and stops there.
 */
export function isPeerTrusted(socket: TLSSocket, rootPem: string): boolean {
  if (socket.authorized) return true;
  return findReason(socket) === selfSigned && isTrusted(() => readChain(socket), rootPem);
}

/**
 * Whether the peer's certificate was issued directly by one of these roots, which may differ from those used in the
 * handshake. Node.js does not expose intermediates to servers, but there are none after a completed rotation.
 */
export function isIssuedByRoot(socket: TLSSocket, rootPem: string): boolean {
  return isTrusted(() => [socket.getPeerX509Certificate() as X509Certificate], rootPem);
}

function isTrusted(read: () => readonly X509Certificate[], rootPem: string): boolean {
  try {
    return leadsToRoot(read(), rootPem, Date.now());
  } catch {
    // A malformed certificate from an untrusted peer proves nothing.
    return false;
  }
}

/**
 * Returns why a server must be rejected: it does not belong to this swarm, or it is not the expected server. For
 * connections made with `rejectUnauthorized: false`; call after the handshake and before sending anything.
 */
export function findServerFlaw(
  socket: TLSSocket,
  rootPem: string,
  checkName: (certificate: PeerCertificate) => Error | undefined,
): Error | undefined {
  if (socket.authorized) return undefined;
  const reason = findReason(socket);
  const refusal = new UntrustedServerError(reason);
  // For a name mismatch, Node.js keeps only the error code and not the expected name.
  if (reason === wrongName) return checkName(socket.getPeerCertificate()) ?? refusal;
  if (isPeerTrusted(socket, rootPem)) return checkName(socket.getPeerCertificate());
  return timeReasons.has(reason) ? (findTimeFlaw(socket, rootPem) ?? refusal) : refusal;
}

function findTimeFlaw(socket: TLSSocket, rootPem: string): WrongTimeError | undefined {
  const nowMs = Date.now();
  const roots = splitPem(rootPem).map((pem) => new X509Certificate(pem));
  const late = [...readChain(socket), ...roots].find(
    ({ validFromDate, validToDate }) =>
      nowMs < validFromDate.getTime() || nowMs >= validToDate.getTime(),
  );
  return late === undefined ? undefined : new WrongTimeError(late, nowMs);
}

/**
 * Returns why the handshake failed to verify the peer. Node.js provides a string, although its types declare an Error.
 */
export function findReason(socket: TLSSocket): string {
  const reason: unknown = socket.authorizationError;
  return reason instanceof Error ? reason.message : String(reason ?? "");
}

function readChain(socket: TLSSocket): readonly X509Certificate[] {
  const chain: X509Certificate[] = [];
  let next: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true);
  while (next?.raw !== undefined && chain.length < chainLengthMax) {
    chain.push(new X509Certificate(next.raw));
    next = next.issuerCertificate === next ? undefined : next.issuerCertificate;
  }
  return chain;
}
