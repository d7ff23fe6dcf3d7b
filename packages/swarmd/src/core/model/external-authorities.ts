// External CAs, which sign node certificates instead of the managers.
import type { Cluster, ExternalCA } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";
import { normalizePem } from "./pem.ts";
import { signingRootOf } from "./root-certificate.ts";

/**
 * Returns the external CAs that sign under the root `wanted`. An entry without a certificate belongs to the current
 * root, since older clients never set one.
 */
export function findAuthoritiesOf(
  wanted: Uint8Array,
  externalCas: readonly ExternalCA[],
  currentRoot: Uint8Array,
): readonly ExternalCA[] {
  const root = normalizePem(wanted);
  return externalCas.filter(({ caCert, protocol }) => {
    const own = caCert.length === 0 ? currentRoot : caCert;
    return protocol === "CFSSL" && isEqual(normalizePem(own), root);
  });
}

/** Returns the signing URLs to try, in order. Empty if the managers sign certificates themselves. */
export function signingUrlsOf({ rootCa, spec }: Cluster): readonly string[] {
  const { externalCas } = spec.caConfig;
  if (externalCas.length === 0) return [];
  return findAuthoritiesOf(signingRootOf(rootCa), externalCas, rootCa.caCert).map(({ url }) => url);
}
