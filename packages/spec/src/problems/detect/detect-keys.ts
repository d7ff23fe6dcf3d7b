// Added users who are about to lose their access. Logins renew their own keys.

import { expiryNoticeMs, keyRecords, userRecords } from "../../access/records.ts";
import { findResources, listRecords } from "../../swarm-state.ts";
import { advise } from "../../text/action.ts";
import { type Verdicts, warning } from "../problem.ts";
import type { SwarmFacts } from "../swarm-facts.ts";

export function detectExpiringKeys({ nowMs, state }: SwarmFacts): Verdicts<"key-expiring"> {
  // A swarm can have thousands of logins' keys, which are not worth parsing.
  const added = findResources(state, keyRecords)
    .filter(({ annotations }) => annotations.labels["rule"] === "")
    .map(keyRecords.read)
    .filter(({ isRevoked, origin }) => origin === "added" && !isRevoked);
  const byHolder = Map.groupBy(added, ({ holderId }) => holderId);
  return [...listRecords(state, userRecords)].flatMap(([name, { id }]) => {
    const keys = byHolder.get(id) ?? [];
    const [last] = keys.toSorted((left, right) => right.expiresAt - left.expiresAt);
    if (last === undefined || keys.some(({ expiresAt }) => expiresAt === 0)) return [];
    const leftMs = last.expiresAt - nowMs;
    // The problem outlasts the key, so that the expiry is not announced as a recovery.
    if (Math.abs(leftMs) > expiryNoticeMs(last.expiresAt - last.createdAt)) return [];
    const title = `The key of user ${name} ${leftMs > 0 ? "expires soon" : "has expired"}`;
    return warning("key-expiring", "user", name, title, {
      why: "the user has no key that lasts longer; 'swarmctl user ls' shows the expiry",
      ...advise(
        { kind: "add-key", name },
        (it) => `run ${it} and replace the credential, or 'swarmctl user revoke ${name}'`,
      ),
    });
  });
}
