// Decides whether a server is a manager of the swarm. Its name does not matter, so any address may lead to it. OpenSSL
// is not asked, because it mistakes some cross-signed roots for self-signed certificates.
import { X509Certificate } from "node:crypto";
import { usersServerRole } from "@swarmkit/spec/access";

/** More than a manager sends, which is one certificate for each CA rotation that it remembers. */
const chainLengthMax = 16;
/** A manager whose swarm has an external CA presents its node certificate. */
const managerRoles = [`OU=${usersServerRole}`, "OU=swarm-manager"];

/** Returns the certificates that a server sent, given the first. */
export function listChain(leaf: X509Certificate | undefined): readonly X509Certificate[] {
  const chain: X509Certificate[] = [];
  for (let next = leaf; next && chain.length < chainLengthMax; next = next.issuerCertificate)
    chain.push(next);
  return chain;
}

/** Returns why the server must not be trusted. */
export function findServerFlaw(
  [leaf, ...others]: readonly X509Certificate[],
  ca: string,
  nowMs: number,
): string | undefined {
  const path = leaf && findPath(leaf, others, readCertificates(ca));
  if (leaf === undefined || path === undefined)
    return "its certificate was not issued by the swarm's root CA";
  if (!leaf.subject.split("\n").some((field) => managerRoles.includes(field)))
    return "its certificate is not a manager's";
  const late = path.find(
    ({ validFromDate, validToDate }) => nowMs < +validFromDate || nowMs >= +validToDate,
  );
  if (late === undefined) return undefined;
  return `this host's clock reads ${new Date(nowMs).toISOString()}, and its certificate is valid from ${late.validFrom} to ${late.validTo}`;
}

function findPath(
  certificate: X509Certificate,
  others: readonly X509Certificate[],
  roots: readonly X509Certificate[],
): readonly X509Certificate[] | undefined {
  const isIssuer = ({ ca, publicKey }: X509Certificate): boolean =>
    ca && certificate.verify(publicKey);
  const root = roots.find(isIssuer);
  if (root !== undefined) return [certificate, root];
  const issuer = others.find(isIssuer);
  const rest = others.filter((other) => other !== issuer);
  const path = issuer && findPath(issuer, rest, roots);
  return path && [certificate, ...path];
}

/** Returns nothing for a malformed bundle, so that no server is trusted. */
export function readCertificates(pem: string): readonly X509Certificate[] {
  try {
    const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
    return blocks.map((block) => new X509Certificate(block));
  } catch {
    return [];
  }
}
