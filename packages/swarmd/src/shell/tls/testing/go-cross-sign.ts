// Cross-signs a new CA certificate as SwarmKit managers do during a rotation: without an authority key identifier,
// although both CAs have the same name.
import { sign } from "node:crypto";
import { extensionId, extensionsOf, fieldsOf, oids } from "../certificate-fields.ts";
import {
  bitString,
  childrenOf,
  contextTag,
  decodeDer,
  encodeDer,
  fromPem,
  sequence,
  toPem,
} from "../der.ts";
import { type Authority, crossSign } from "../x509.ts";

export function crossSignAsGo(authority: Authority, certificatePem: string): string {
  const ours = crossSign(authority, certificatePem);
  const fields = fieldsOf(ours);
  const extensions = extensionsOf(fields).filter(
    (item) => extensionId(item) !== oids.authorityKeyIdentifier,
  );
  const content = sequence(...fields.slice(0, -1), contextTag(3, [sequence(...extensions)]));
  const algorithm = childrenOf(decodeDer(fromPem("CERTIFICATE", ours) as Uint8Array))[1];
  if (algorithm === undefined) throw new Error("the certificate has no signature algorithm");
  const key = { key: authority.key, dsaEncoding: "der" } as const;
  const signature = sign("sha256", encodeDer(content), key);
  return toPem("CERTIFICATE", encodeDer(sequence(content, algorithm, bitString(signature))));
}
