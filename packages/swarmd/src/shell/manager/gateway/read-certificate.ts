// Checks that the proxy can serve a certificate, and rewrites it in canonical PEM. No other text from the input reaches
// the proxy's configuration, and no error quotes the key.
import { createHash, createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { parseHostName } from "@swarmkit/spec/gateway";
import type { ParsedCertificate } from "../../../core/gateway/certificate-store.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { exportKey } from "../../tls/export-key.ts";

const pemLengthMax = 64 * 1024;
/** The curves that Go's TLS stack signs with. */
const curves: ReadonlySet<string> = new Set(["prime256v1", "secp384r1", "secp521r1"]);
/** The extended key usages serverAuth and anyExtendedKeyUsage. */
const serverUsages: ReadonlySet<string> = new Set(["1.3.6.1.5.5.7.3.1", "2.5.29.37.0"]);

export interface CheckedCertificate {
  readonly certificate: ParsedCertificate;
  readonly warnings: readonly string[];
}

export function readCertificate(
  { chainPem, keyPem }: { readonly chainPem: string; readonly keyPem: string },
  now: Millis,
): Outcome<CheckedCertificate> {
  const all = readCertificates(chainPem);
  if (!all.ok) return all;
  const key = readKey(keyPem);
  if (!key.ok) return key;
  const [leaf] = all.value
    .filter((candidate) => candidate.checkPrivateKey(key.value))
    .sort((left, right) => Date.parse(right.validTo) - Date.parse(left.validTo));
  if (leaf === undefined) return invalid("the key does not belong to the certificate");
  const hosts = readDnsNames(leaf);
  if (hosts.length === 0) {
    return invalid("the certificate has no DNS name in subjectAltName, so browsers reject it");
  }
  if (leaf.keyUsage?.some((usage) => serverUsages.has(usage)) === false) {
    return invalid("the certificate is not for servers: its extended key usage lacks serverAuth");
  }
  const [notBefore, notAfter] = [Date.parse(leaf.validFrom), Date.parse(leaf.validTo)];
  if (notAfter <= now) {
    return invalid(`the certificate expired at ${new Date(notAfter).toISOString()}`);
  }
  const chain = buildChain(leaf, all.value);
  const canonical = chain.map(String).join("");
  const isAlone = chain.length === 1 && leaf.issuer !== leaf.subject;
  const warning =
    "the file has no intermediate certificate: unless a root signed it directly, clients need the full chain";
  const certificate = {
    chainPem: canonical,
    chainDigest: createHash("sha256").update(canonical).digest("hex"),
    keyPem: exportKey(key.value),
    fingerprint: leaf.fingerprint256.replaceAll(":", "").toLowerCase(),
    hosts: hosts.join(","),
    issuer: /^CN=(.*)$/m.exec(leaf.issuer)?.[1] ?? leaf.issuer?.replaceAll("\n", ", ") ?? "",
    notBefore,
    notAfter,
  };
  return succeed({ certificate, warnings: isAlone ? [warning] : [] });
}

export function readCertificates(pem: string): Outcome<readonly X509Certificate[]> {
  if (pem.length > pemLengthMax) return invalid("the certificate file is larger than 64 KiB");
  const blocks = findBlocks(pem, "CERTIFICATE");
  if (blocks.length === 0) return invalid("the certificate file has no PEM certificate");
  try {
    return succeed(blocks.map((block) => new X509Certificate(block)));
  } catch {
    return invalid("the certificate file has a damaged certificate");
  }
}

function readKey(pem: string): Outcome<KeyObject> {
  if (pem.length > pemLengthMax) return invalid("the key file is larger than 64 KiB");
  if (/BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED/.test(pem)) {
    return invalid("the key has a passphrase: remove it with openssl pkey");
  }
  const [block] = findBlocks(pem, "(?:RSA |EC )?PRIVATE KEY");
  if (block === undefined) return invalid("no PEM private key was found: pass its file with --key");
  let key: KeyObject;
  try {
    key = createPrivateKey(block);
  } catch {
    return invalid("the key file has a damaged key");
  }
  const { modulusLength = 0, namedCurve = "" } = key.asymmetricKeyDetails ?? {};
  const isUsable = key.asymmetricKeyType === "rsa" ? modulusLength >= 2048 : curves.has(namedCurve);
  const remedy = "use RSA with at least 2048 bits, or ECDSA with P-256, P-384 or P-521";
  return isUsable ? succeed(key) : invalid(`the key's type or size is not supported: ${remedy}`);
}

/** Tolerates any line endings, indentation, and text between the blocks. */
function findBlocks(text: string, label: string): readonly string[] {
  const pattern = new RegExp(`-----BEGIN (${label})-----([^-]*)-----END \\1-----`, "g");
  return [...text.matchAll(pattern)].map(
    ([, name, body = ""]) =>
      `-----BEGIN ${name}-----\n${body.trim().replace(/\s+/g, "\n")}\n-----END ${name}-----\n`,
  );
}

/** Node quotes a name that contains a comma, so splitting is safe. */
function readDnsNames({ subjectAltName = "" }: X509Certificate): readonly string[] {
  const names = subjectAltName.split(", ").flatMap((entry) => {
    const [, wildcard = "", name = ""] = /^DNS:(\*\.)?(.*)$/.exec(entry) ?? [];
    const host = parseHostName(name);
    return host.ok ? [wildcard + host.value] : [];
  });
  return [...new Set(names)];
}

function buildChain(
  leaf: X509Certificate,
  all: readonly X509Certificate[],
): readonly X509Certificate[] {
  const chain = [leaf];
  for (let last = leaf; last.issuer !== last.subject;) {
    const issuer = all.find((other) => !chain.includes(other) && last.checkIssued(other));
    if (issuer === undefined) break;
    chain.push(issuer);
    last = issuer;
  }
  return chain;
}

function invalid(message: string): Refusal {
  return refuse("invalid-argument", message);
}
