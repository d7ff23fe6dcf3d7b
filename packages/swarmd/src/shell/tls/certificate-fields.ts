// Extracts raw fields from X.509 certificates, to be copied into other certificates or reported by nodes.
import { createHash } from "node:crypto";
import {
  type Asn1,
  childrenOf,
  contentOf,
  decodeDer,
  encodeDer,
  fromPem,
  isContextTag,
  toDotted,
} from "./der.ts";

export const oids = {
  ecdsaWithSha256: "1.2.840.10045.4.3.2",
  ecdsaWithSha384: "1.2.840.10045.4.3.3",
  ecdsaWithSha512: "1.2.840.10045.4.3.4",
  sha256WithRsa: "1.2.840.113549.1.1.11",
  sha384WithRsa: "1.2.840.113549.1.1.12",
  sha512WithRsa: "1.2.840.113549.1.1.13",
  extensionRequest: "1.2.840.113549.1.9.14",
  commonName: "2.5.4.3",
  organization: "2.5.4.10",
  organizationalUnit: "2.5.4.11",
  subjectKeyIdentifier: "2.5.29.14",
  keyUsage: "2.5.29.15",
  subjectAlternativeName: "2.5.29.17",
  basicConstraints: "2.5.29.19",
  authorityKeyIdentifier: "2.5.29.35",
  extendedKeyUsage: "2.5.29.37",
  serverAuthentication: "1.3.6.1.5.5.7.3.1",
  clientAuthentication: "1.3.6.1.5.5.7.3.2",
} as const;

/** Returns the fields of a CA certificate that go into the certificates it issues. */
export function readIssuer(certificatePem: string): {
  readonly name: Asn1;
  /** SubjectPublicKeyInfo, DER. */
  readonly publicKey: Uint8Array;
  readonly keyIdentifier: Uint8Array;
} {
  const fields = fieldsOf(certificatePem);
  const [name, spki] = [fields[5], fields[6]];
  if (name === undefined || spki === undefined) throw notX509();
  const publicKey = encodeDer(spki);
  const identifier = extensionsOf(fields).find(
    (item) => extensionId(item) === oids.subjectKeyIdentifier,
  );
  // An imported CA may derive its key identifier differently, and verifiers compare identifiers.
  const keyId =
    identifier === undefined
      ? keyIdentifier(publicKey)
      : contentOf(decodeDer(contentOf(childrenOf(identifier).at(-1))));
  return { name, publicKey, keyIdentifier: keyId };
}

/** Returns the signed fields of a certificate (TBSCertificate). */
export function fieldsOf(certificatePem: string): readonly Asn1[] {
  const der = fromPem("CERTIFICATE", certificatePem);
  if (der === undefined) throw new Error("no certificate in the PEM text");
  return childrenOf(childrenOf(decodeDer(der))[0]);
}

export function extensionsOf(fields: readonly Asn1[]): readonly Asn1[] {
  const wrapped = fields.find((field) => isContextTag(field, 3));
  return wrapped === undefined ? [] : childrenOf(childrenOf(wrapped)[0]);
}

export function extensionId(item: Asn1): string {
  return toDotted(childrenOf(item)[0]);
}

export function notX509(): Error {
  return new Error("not an X.509 v3 certificate");
}

/** Returns a certificate's subject and public key in DER, the form in which a node reports its issuer. */
export function readSubject(certificatePem: string): { name: Uint8Array; publicKey: Uint8Array } {
  const { name, publicKey } = readIssuer(certificatePem);
  return { name: encodeDer(name), publicKey };
}

/** SHA-1 of the public key's bits (RFC 5280 §4.2.1.2, method 1). */
export function keyIdentifier(spki: Uint8Array): Uint8Array {
  const bits = contentOf(childrenOf(decodeDer(spki))[1]).subarray(1);
  return createHash("sha1").update(bits).digest();
}

/** Returns the subject fields, such as `CN` and `O`. For a repeated field, the last value wins. */
export function readNames({
  subject,
}: {
  readonly subject: string;
}): Readonly<Record<string, string>> {
  const fields = subject.split("\n").map((line) => line.split("="));
  return Object.fromEntries(fields.map(([name, ...value]) => [name, value.join("=")]));
}
