// Parses root CA certificates for the core and validates those supplied by users.
import {
  createHash,
  createPublicKey,
  createPrivateKey as readPrivateKey,
  X509Certificate,
} from "node:crypto";
import { type Outcome, refuse, succeed } from "../../core/lib/outcome.ts";
import type { Millis } from "../../core/lib/time.ts";
import type { RootFacts } from "../../core/model/root-certificate.ts";
import { splitPem } from "./certificate-chain.ts";
import { fieldsOf, oids, readSubject } from "./certificate-fields.ts";
import { childrenOf, toDotted } from "./der.ts";
import { isStrongKey } from "./x509.ts";

/** Returns undefined if the bytes are not a certificate. */
export function readRoot(certificatePem: Uint8Array): RootFacts | undefined {
  try {
    const { name, publicKey } = readSubject(Buffer.from(certificatePem).toString("latin1"));
    const digest = createHash("sha256").update(certificatePem).digest();
    return { subject: name, publicKey, digest };
  } catch {
    // Another manager accepted this certificate, but it cannot be parsed for comparison.
    return undefined;
  }
}

/**
 * Checks that a certificate, and its key if given, can be a swarm's root CA, and returns its expiry time. Weak
 * signatures are rejected because SwarmKit nodes would reject them. A successor to `currentPem` needs a new key: Go
 * rejects a chain that contains the same name and key twice, so SwarmKit managers could not sign certificates.
 */
export function checkRoot(
  certificatePem: Uint8Array,
  keyPem: Uint8Array,
  currentPem?: Uint8Array,
): Outcome<Millis> {
  const pems = splitPem(Buffer.from(certificatePem).toString("latin1"));
  if (pems.length > 1) return invalid("cannot contain multiple certificates");
  const [pem = ""] = pems;
  const certificate = parse(pem);
  if (certificate === undefined) return invalid("is not a PEM-encoded X.509 certificate");
  if (!certificate.ca) return invalid("is not a CA certificate: it must have CA:TRUE");
  if (!certificate.verify(certificate.publicKey)) return invalid("is not self-signed");
  const algorithm = toDotted(childrenOf(fieldsOf(pem)[2])[0]);
  if (!strongSignatures.has(algorithm) || !isStrongKey(certificate.publicKey)) {
    return invalid(
      "is too weak: use ECDSA, or RSA with at least 2048 bits, and SHA-256 or stronger",
    );
  }
  if (keyPem.length > 0 && !isKeyOf(certificate, keyPem)) {
    return refuse("invalid-argument", "the signing CA key does not match the signing CA cert");
  }
  const current = currentPem && parse(Buffer.from(currentPem).toString("latin1"));
  if (current?.publicKey.equals(certificate.publicKey) === true) {
    return invalid("uses the same key as the current one: create it with a new key");
  }
  return succeed(certificate.validToDate.getTime());
}

const strongSignatures: ReadonlySet<string> = new Set([
  oids.ecdsaWithSha256,
  oids.ecdsaWithSha384,
  oids.ecdsaWithSha512,
  oids.sha256WithRsa,
  oids.sha384WithRsa,
  oids.sha512WithRsa,
]);

function parse(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}

function isKeyOf(certificate: X509Certificate, keyPem: Uint8Array): boolean {
  try {
    return certificate.publicKey.equals(createPublicKey(readPrivateKey(Buffer.from(keyPem))));
  } catch {
    // The key is malformed or encrypted. OpenSSL's error is dropped because it could contain key material.
    return false;
  }
}

function invalid(what: string): Outcome<never> {
  return refuse("invalid-argument", `the desired CA certificate ${what}`);
}
