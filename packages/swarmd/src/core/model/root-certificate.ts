// The root CA certificate fields that the core needs. The shell extracts them, because the core cannot parse X.509.
import type { Node, RootCA } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";

/** A root CA's identity, as nodes report it for their certificate's issuer, and its digest for join tokens. */
export interface RootFacts {
  /** The DER-encoded subject and public key from the certificate. */
  readonly subject: Uint8Array;
  readonly publicKey: Uint8Array;
  /** SHA-256 of the PEM bytes. */
  readonly digest: Uint8Array;
}

/** Returns undefined if the input is not a valid certificate. */
export type ReadRoot = (certificatePem: Uint8Array) => RootFacts | undefined;

/** Returns the root that currently issues certificates. During a rotation, this is the new root. */
export function signingRootOf(rootCa: RootCA): Uint8Array {
  return rootCa.rootRotation?.caCert ?? rootCa.caCert;
}

/** Whether the node reports that its certificate was issued by this root. */
export function isIssuedBy(node: Node, { subject, publicKey }: RootFacts): boolean {
  const info = node.description?.tlsInfo;
  if (info === undefined) return false;
  return isEqual(info.certIssuerPublicKey, publicKey) && isEqual(info.certIssuerSubject, subject);
}

/** Formats a digest as `sha256:HEX`, the format of `RootCA.caCertHash`. */
export function formatRootHash(digest: Uint8Array): string {
  return `sha256:${Array.from(digest, (byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}
