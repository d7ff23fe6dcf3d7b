import { createSecureContext, type SecureContext } from "node:tls";
import type { ServerIdentity } from "./server-identity.ts";

const contexts = new WeakMap<ServerIdentity, { rootPem: string; context: SecureContext }>();

/** Returns a cached TLS context, because parsing the certificates and key is a third of a client's cost of connecting. */
export function clientContextOf(identity: ServerIdentity, rootPem: string): SecureContext {
  const known = contexts.get(identity);
  if (known?.rootPem === rootPem) return known.context;
  const { certificatePem: cert, keyPem: key } = identity;
  const context = createSecureContext({ cert, key, ca: rootPem, minVersion: "TLSv1.2" });
  contexts.set(identity, { rootPem, context });
  return context;
}
