// Issues X.509 certificates as SwarmKit does (ca/certificates.go): ECDSA P-256 keys and the same structure as Go's.
// node-forge builds the structures and node:crypto signs them.
import {
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  verify,
} from "node:crypto";
import { parseAddress } from "@swarmkit/spec";
import {
  extensionId,
  extensionsOf,
  fieldsOf,
  keyIdentifier,
  notX509,
  oids,
  readIssuer,
} from "./certificate-fields.ts";
import {
  type Asn1,
  asNull,
  bitString,
  boolean,
  childrenOf,
  contentOf,
  contextTag,
  decodeDer,
  encodeDer,
  fromPem,
  integer,
  objectIdentifier,
  octetString,
  printableString,
  sequence,
  set,
  time,
  toPem,
} from "./der.ts";

const hourMs = 3_600_000;
/** SwarmKit's root certificates are valid for 20 years of 365 days. */
const rootValidityMs = 20 * 365 * 24 * hourMs;
/** Leaf certificates are backdated by an hour to tolerate clock skew. */
const leafBackdateMs = hourMs;
/** Common name of every swarm's root CA, and the server name used for a node's first certificate request. */
export const rootCommonName = "swarm-ca";

/** A CA's certificate and private key. */
export interface Authority {
  readonly certificatePem: string;
  readonly key: KeyObject;
}

/** The subject of a node certificate. */
export interface LeafSubject {
  readonly nodeId: string;
  /** Organizational unit: `swarm-manager` or `swarm-worker`. */
  readonly role: string;
  /** The cluster ID. */
  readonly organization: string;
}

export interface LeafOptions {
  readonly authority: Authority;
  readonly publicKey: KeyObject;
  readonly subject: LeafSubject;
  readonly nowMs: number;
  /** Validity period from now, in milliseconds. SwarmKit's default is 90 days. */
  readonly validityMs: number;
}

/** Generates a P-256 private key. */
export function createPrivateKey(): KeyObject {
  return generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
}

/** Creates a self-signed root CA for a new swarm. */
export function createRootAuthority(nowMs: number, key: KeyObject = createPrivateKey()): Authority {
  const spki = encodePublicKey(key);
  const name = distinguishedName([[oids.commonName, rootCommonName]]);
  const certificate = signCertificate(key, {
    serial: serialNumber(),
    issuer: name,
    subject: name,
    notBeforeMs: nowMs - 5 * 60_000,
    notAfterMs: nowMs + rootValidityMs,
    publicKey: spki,
    extensions: [
      // keyCertSign and cRLSign.
      extension(oids.keyUsage, bitString(Uint8Array.of(0x06), 1), true),
      extension(oids.basicConstraints, sequence(boolean(true)), true),
      extension(oids.subjectKeyIdentifier, octetString(keyIdentifier(spki))),
    ],
  });
  return { certificatePem: toPem("CERTIFICATE", certificate), key };
}

/** Creates a self-signed server certificate that no client trusts. */
export function createSelfSigned(commonName: string, nowMs: number, key: KeyObject): string {
  const name = distinguishedName([[oids.commonName, commonName]]);
  const certificate = signCertificate(key, {
    serial: serialNumber(),
    issuer: name,
    subject: name,
    notBeforeMs: nowMs - leafBackdateMs,
    notAfterMs: nowMs + rootValidityMs,
    publicKey: encodePublicKey(key),
    extensions: [extension(oids.basicConstraints, sequence(), true)],
  });
  return toPem("CERTIFICATE", certificate);
}

/**
 * Creates a certificate signing request (CSR). The subject is empty because the CA sets it. A node's request has no
 * DNS names either.
 */
export function createCertificateRequest(key: KeyObject, dnsNames: readonly string[] = []): string {
  const names = sequence(alternativeNames(dnsNames));
  const attributes =
    dnsNames.length === 0 ? [] : [sequence(objectIdentifier(oids.extensionRequest), set(names))];
  const info = sequence(
    integer(Uint8Array.of(0)),
    sequence(),
    decodeDer(encodePublicKey(key)),
    contextTag(0, attributes),
  );
  return toPem("CERTIFICATE REQUEST", encodeDer(signed(key, info)));
}

/** Returns the public key of a CSR, or undefined if the CSR is malformed or its signature is invalid. */
export function readCertificateRequest(pem: string): KeyObject | undefined {
  const der = fromPem("CERTIFICATE REQUEST", pem);
  if (der === undefined) return undefined;
  try {
    const [info, , signature] = childrenOf(decodeDer(der));
    const spki = childrenOf(info)[2];
    if (info === undefined || spki === undefined) return undefined;
    const publicKey = createPublicKey({
      key: Buffer.from(encodeDer(spki)),
      format: "der",
      type: "spki",
    });
    // The first byte of a bit string is the number of unused bits.
    const bytes = contentOf(signature).subarray(1);
    if (!isStrongKey(publicKey)) return undefined;
    const isGenuine = verify(
      "sha256",
      encodeDer(info),
      { key: publicKey, dsaEncoding: "der" },
      bytes,
    );
    return isGenuine ? publicKey : undefined;
  } catch {
    // The input is untrusted, and every parse error means that it is not a valid CSR.
    return undefined;
  }
}

/** The curves allowed in a CSR, which are those that Go's TLS accepts. */
const curves: ReadonlySet<string> = new Set(["prime256v1", "secp384r1", "secp521r1"]);
/** The upper limit bounds the time that an untrusted CSR can consume. */
const rsaBitsMin = 2048;
const rsaBitsMax = 8192;

/** Whether the other nodes would accept a certificate for this key. */
export function isStrongKey({
  asymmetricKeyType,
  asymmetricKeyDetails: details = {},
}: KeyObject): boolean {
  const { namedCurve = "", modulusLength = 0 } = details;
  if (asymmetricKeyType === "ec") return curves.has(namedCurve);
  return asymmetricKeyType === "rsa" && modulusLength >= rsaBitsMin && modulusLength <= rsaBitsMax;
}

/** Issues a node certificate in PEM format. */
export function issueLeaf(options: LeafOptions): string {
  const { nodeId, role } = options.subject;
  const names = [role, nodeId, ...(role === "swarm-manager" ? [rootCommonName] : [])];
  return issue(options, names, [oids.serverAuthentication, oids.clientAuthentication]);
}

/** Issues a certificate for DNS names and IP addresses that a client cannot use. */
export function issueServerLeaf(options: LeafOptions, names: readonly string[]): string {
  return issue(options, names, [oids.serverAuthentication]);
}

function issue(options: LeafOptions, names: readonly string[], usages: readonly string[]): string {
  const { authority, publicKey, subject, nowMs, validityMs } = options;
  const { nodeId, role, organization } = subject;
  const { name: issuer, keyIdentifier: issuerKey } = readIssuer(authority.certificatePem);
  const spki = encodePublicKey(publicKey);
  const certificate = signCertificate(authority.key, {
    serial: serialNumber(),
    issuer,
    subject: distinguishedName([
      [oids.organization, organization],
      [oids.organizationalUnit, role],
      [oids.commonName, nodeId],
    ]),
    notBeforeMs: nowMs - leafBackdateMs,
    notAfterMs: nowMs + validityMs,
    publicKey: spki,
    extensions: [
      // digitalSignature and keyEncipherment.
      extension(oids.keyUsage, bitString(Uint8Array.of(0xa0), 5), true),
      extension(oids.extendedKeyUsage, sequence(...usages.map(objectIdentifier))),
      extension(oids.basicConstraints, sequence(), true),
      extension(oids.subjectKeyIdentifier, octetString(keyIdentifier(spki))),
      extension(oids.authorityKeyIdentifier, sequence(contextTag(0, issuerKey))),
      alternativeNames(names),
    ],
  });
  return toPem("CERTIFICATE", certificate);
}

/**
 * Reissues the root `certificatePem` under `authority`, with the same name, key and validity period. Peers that trust
 * only `authority` then also trust certificates signed by that root.
 */
export function crossSign(authority: Authority, certificatePem: string): string {
  const issuer = readIssuer(authority.certificatePem);
  const fields = fieldsOf(certificatePem);
  const [version, serial, , , validity, subject, spki] = fields;
  if (!version || !serial || !validity || !subject || !spki) throw notX509();
  // OpenSSL treats a certificate as self-signed if issuer and subject are equal, as they are for two roots of one
  // swarm, unless this extension identifies a different key.
  const ownExtensions = extensionsOf(fields).filter(
    (item) => extensionId(item) !== oids.authorityKeyIdentifier,
  );
  const extensions = [
    ...ownExtensions,
    extension(oids.authorityKeyIdentifier, sequence(contextTag(0, issuer.keyIdentifier))),
  ];
  const content = sequence(
    version,
    serial,
    algorithmOf(authority.key),
    issuer.name,
    validity,
    subject,
    spki,
    contextTag(3, [sequence(...extensions)]),
  );
  return toPem("CERTIFICATE", encodeDer(signed(authority.key, content)));
}

interface CertificateFields {
  readonly serial: Uint8Array;
  readonly issuer: Asn1;
  readonly subject: Asn1;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** SubjectPublicKeyInfo, DER. */
  readonly publicKey: Uint8Array;
  readonly extensions: readonly Asn1[];
}

function signCertificate(key: KeyObject, fields: CertificateFields): Uint8Array {
  const version3 = contextTag(0, [integer(Uint8Array.of(2))]);
  const toBeSigned = sequence(
    version3,
    integer(fields.serial),
    algorithmOf(key),
    fields.issuer,
    sequence(time(fields.notBeforeMs), time(fields.notAfterMs)),
    fields.subject,
    decodeDer(fields.publicKey),
    contextTag(3, [sequence(...fields.extensions)]),
  );
  return encodeDer(signed(key, toBeSigned));
}

/** The structure shared by certificates and CSRs: content, algorithm and signature. */
function signed(key: KeyObject, content: Asn1): Asn1 {
  const signature = sign("sha256", encodeDer(content), { key, dsaEncoding: "der" });
  return sequence(content, algorithmOf(key), bitString(signature));
}

/** Returns the signature algorithm for a key. Generated keys use ECDSA; an imported root CA may use RSA. */
function algorithmOf({ asymmetricKeyType }: KeyObject): Asn1 {
  return asymmetricKeyType === "rsa"
    ? sequence(objectIdentifier(oids.sha256WithRsa), asNull())
    : sequence(objectIdentifier(oids.ecdsaWithSha256));
}

function extension(oid: string, value: Asn1, isCritical = false): Asn1 {
  const content = octetString(encodeDer(value));
  return isCritical
    ? sequence(objectIdentifier(oid), boolean(true), content)
    : sequence(objectIdentifier(oid), content);
}

function distinguishedName(parts: readonly (readonly [string, string])[]): Asn1 {
  return sequence(
    ...parts.map(([oid, text]) => set(sequence(objectIdentifier(oid), printableString(text)))),
  );
}

function encodePublicKey(key: KeyObject): Uint8Array {
  const publicKey = key.type === "private" ? createPublicKey(key) : key;
  return publicKey.export({ type: "spki", format: "der" });
}

/** 20 random bytes; the top bit is clear so that the number is positive. */
function serialNumber(): Uint8Array {
  const bytes = randomBytes(20);
  bytes[0] = (bytes[0] ?? 0) & 0x7f;
  return bytes;
}

function alternativeNames(hosts: readonly string[]): Asn1 {
  const names = hosts.map((host) => {
    const address = parseAddress(host);
    if (address === undefined) return contextTag(2, Buffer.from(host, "ascii"));
    const bytes = Buffer.from(address.toString(16).padStart(32, "0"), "hex");
    return contextTag(7, host.includes(":") ? bytes : bytes.subarray(12));
  });
  return extension(oids.subjectAlternativeName, sequence(...names));
}
