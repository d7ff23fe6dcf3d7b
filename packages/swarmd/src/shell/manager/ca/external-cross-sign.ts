// Has a new CA certificate cross-signed by an external CA that holds the current CA key.

import { X509Certificate } from "node:crypto";
import { isIssuedUnder } from "../../tls/certificate-chain.ts";
import {
  extensionId,
  extensionsOf,
  fieldsOf,
  oids,
  readNames,
  readSubject,
} from "../../tls/certificate-fields.ts";
import { childrenOf, contentOf } from "../../tls/der.ts";
import type { ServerIdentity } from "../../tls/server-identity.ts";
import { type Authority, createCertificateRequest } from "../../tls/x509.ts";
import { requestSignature, type SignatureOutcome } from "./external-authority.ts";

/** The signing profile for CA certificates, named as in SwarmKit. */
const authorityProfile = "CA";

/** `identity` trusts the current CA, under which the result must be valid. */
export async function crossSignExternally(
  urls: readonly string[],
  next: Authority,
  identity: ServerIdentity,
): Promise<SignatureOutcome> {
  const { CN = "", ...names } = readNames(new X509Certificate(next.certificatePem));
  const order = {
    certificateRequestPem: createCertificateRequest(next.key),
    hosts: [],
    subject: { commonName: CN, names: [names] },
    profile: authorityProfile,
    // cfssl ignores extensions in a CSR. Without this one it would issue a leaf certificate.
    extensions: readBasicConstraints(next.certificatePem),
  };
  const answer = await requestSignature(urls, order, identity);
  if (answer.kind !== "signed") return answer;
  const flaw = findFlaw(answer.certificatePem, next.certificatePem, identity.rootPem);
  if (flaw === undefined) return answer;
  return { kind: "refused", reason: `the external CA returned a certificate that ${flaw}` };
}

/** Node certificates name the new CA as their issuer, so the cross-signed certificate must have its subject and key. */
function findFlaw(pem: string, nextPem: string, rootPem: string): string | undefined {
  if (!isIssuedUnder(pem, rootPem)) return "was not issued by the current CA";
  if (!new X509Certificate(pem).ca)
    return `is not a CA certificate: check the signing profile ${authorityProfile}`;
  const [own, wanted] = [readSubject(pem), readSubject(nextPem)];
  const isSame =
    Buffer.compare(own.name, wanted.name) === 0 &&
    Buffer.compare(own.publicKey, wanted.publicKey) === 0;
  return isSame ? undefined : "does not match the subject and key of the new CA";
}

function readBasicConstraints(
  certificatePem: string,
): readonly { readonly id: string; readonly isCritical: boolean; readonly value: Uint8Array }[] {
  const id = oids.basicConstraints;
  return extensionsOf(fieldsOf(certificatePem))
    .filter((item) => extensionId(item) === id)
    .map((item) => {
      const parts = childrenOf(item);
      return { id, isCritical: parts.length === 3, value: contentOf(parts.at(-1)) };
    });
}
