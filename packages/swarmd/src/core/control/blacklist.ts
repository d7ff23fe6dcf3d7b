import type { Cluster } from "@swarmkit/proto/types";
import { expiryGraceOf } from "@swarmkit/spec";
import { fromTimestamp, type Millis } from "../lib/time.ts";

/** How long a removed node stays blacklisted after its certificate has expired and can no longer be renewed. */
const expiredCertificateGraceMs: Millis = 7 * 24 * 3_600_000;

/** Returns the blacklist without the entries whose certificates can no longer be used. */
export function pruneBlacklist(
  certificates: Cluster["blacklistedCertificates"],
  { spec }: Cluster,
  now: Millis,
): Cluster["blacklistedCertificates"] {
  const keptMs = expiredCertificateGraceMs + expiryGraceOf(spec);
  const kept = Object.entries(certificates).filter(
    ([, { expiry }]) => expiry === undefined || fromTimestamp(expiry) + keptMs >= now,
  );
  return Object.fromEntries(kept);
}
