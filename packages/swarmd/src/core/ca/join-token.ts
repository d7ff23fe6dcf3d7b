// Join tokens have the form `SWMTKN-1-<digest>-<secret>`. The digest pins the root CA certificate, so a joining node
// can verify the certificate that it downloads over an unverified connection. The secret determines the node's role.

import { toBase36 } from "../lib/base36.ts";

/** The fields of a parsed join token. */
export interface JoinToken {
  /** SHA-256 of the root bundle's exact PEM bytes, in base 36 (50 characters). */
  readonly digest: string;
  readonly secret: string;
  /** Set in version 2 tokens if the swarm requires FIPS mode. */
  readonly isFips: boolean;
}

/** The number of random bytes in a join token's secret. */
export const joinSecretBytes = 16;
const digestLength = 50;
const secretLength = 25;

/** Formats a token from the root bundle's SHA-256 and a secret of 16 random bytes. */
export function formatJoinToken(rootDigest: Uint8Array, secret: Uint8Array): string {
  const digest = toBase36(rootDigest, digestLength);
  return `SWMTKN-1-${digest}-${toBase36(secret, secretLength)}`;
}

/** Formats the root bundle's SHA-256 as it appears in a token. */
export function formatRootDigest(rootDigest: Uint8Array): string {
  return toBase36(rootDigest, digestLength);
}

/** Returns undefined if the text is not a valid join token. */
export function parseJoinToken(text: string): JoinToken | undefined {
  const match = /^SWMTKN-(?:1|2-([01]))-([0-9a-z]{50})-([0-9a-z]{25})$/.exec(text);
  if (match === null) return undefined;
  const [, fips, digest = "", secret = ""] = match;
  return { digest, secret, isFips: fips === "1" };
}

/**
 * Parses a root bundle's SHA-256 and returns it in token form. Accepts the base 36 form from a token, or the `sha256:`
 * hexadecimal form from the cluster object. Returns undefined for anything else.
 */
export function parseRootDigest(text: string): string | undefined {
  if (/^[0-9a-z]{50}$/.test(text)) return text;
  const digits = /^(?:sha256:)?([0-9a-f]{64})$/i.exec(text)?.[1];
  if (digits === undefined) return undefined;
  const bytes = digits.match(/../g)?.map((pair) => Number.parseInt(pair, 16)) ?? [];
  return formatRootDigest(Uint8Array.from(bytes));
}
