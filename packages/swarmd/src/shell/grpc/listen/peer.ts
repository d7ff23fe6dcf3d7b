import type { TLSSocket } from "node:tls";
import type { Peer } from "../../../core/ca/authorize.ts";
import { isPeerTrusted } from "../../tls/peer-chain.ts";

/**
 * Identifies the peer of a TLS connection after the handshake. Returns undefined if the peer presented a certificate
 * that does not verify. As with Go's VerifyClientCertIfGiven, such a connection must be rejected and never treated as
 * anonymous.
 */
export function identifyPeer(socket: TLSSocket, rootPem: string): Peer | undefined {
  const address = `${socket.remoteAddress ?? ""}:${socket.remotePort ?? 0}`;
  const certificate = socket.getPeerCertificate();
  // Node.js returns an empty object if no certificate was presented.
  if (certificate === null || Object.keys(certificate).length === 0) {
    return { kind: "anonymous", address };
  }
  if (!isPeerTrusted(socket, rootPem)) return undefined;
  const { CN, O, OU } = certificate.subject as Record<
    string,
    string | readonly string[] | undefined
  >;
  const nodeId = single(CN);
  const organization = single(O);
  const roles = OU === undefined ? [] : [OU].flat();
  if (nodeId === "" || organization === "" || roles.length === 0) return undefined;
  return { kind: "node", address, certificate: { nodeId, organization, roles } };
}

function single(value: string | readonly string[] | undefined): string {
  return typeof value === "string" ? value : "";
}
