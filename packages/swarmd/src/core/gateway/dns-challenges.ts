// Remembers each TXT record from before it is set until it has been deleted. A challenge is an internal secret, because
// it has a copy of its provider's credentials: the swarm's provider may change before the record is deleted.
import { backOffDelayMs } from "@swarmkit/spec";
import { acmeRecords } from "@swarmkit/spec/gateway";
import type { Millis } from "../lib/time.ts";
import { putInternalSecret, readInternalSecret } from "../records/internal-secrets.ts";
import type { ReadView, StoreEvent, WriteTransaction } from "../store/types.ts";
import type { DnsProvider } from "./dns-settings.ts";

const prefix = `${acmeRecords.namePrefix}dns-challenge/`;
const retryDelays = { firstMs: 60_000, maxMs: 4 * 3_600_000, factor: 4 };
/** How long the leader keeps trying to delete a record. */
const lifetimeMs: Millis = 24 * 3_600_000;

/** The names have no trailing dot. */
export interface TxtRecord {
  readonly name: string;
  readonly zone: string;
  readonly value: string;
}

export interface DnsChallenge extends TxtRecord {
  readonly id: string;
  readonly host: string;
  readonly provider: DnsProvider;
  /** In wall-clock time. A deletion that fails after this time is not repeated. */
  readonly expiresAt: Millis;
}

/** A CA can repeat a value in a later order, so the ID includes the revision of the settings. */
export function putChallenge(
  tx: WriteTransaction,
  facts: Omit<DnsChallenge, "expiresAt" | "id">,
  { now, revision }: { readonly now: Millis; readonly revision: number },
): DnsChallenge {
  const id = `${prefix}${revision}/${facts.name}/${facts.value}`;
  const challenge = { ...facts, id, expiresAt: now + lifetimeMs };
  putInternalSecret(tx, id, JSON.stringify(challenge));
  return challenge;
}

export function listChallenges(view: ReadView): readonly DnsChallenge[] {
  return view
    .find("secret", { by: "name-prefix", prefix })
    .map(({ id }) => JSON.parse(readInternalSecret(view, id) ?? "") as DnsChallenge);
}

export function isChallengeEvent(event: StoreEvent): boolean {
  return event.table === "secret" && event.object.id.startsWith(prefix);
}

/** Decides when to delete each record. The schedule is not stored, so a new leader tries every record at once. */
export class CleanupSchedule {
  readonly #failures = new Map<string, { readonly count: number; readonly at: Millis }>();

  /** Returns the challenge that is due first. Its time may be in the past. */
  next(challenges: readonly DnsChallenge[]): { challenge: DnsChallenge; at: Millis } | undefined {
    return challenges
      .map((challenge) => ({ challenge, at: this.#failures.get(challenge.id)?.at ?? 0 }))
      .sort((left, right) => left.at - right.at)[0];
  }

  postpone(id: string, now: Millis): void {
    const count = this.#failures.get(id)?.count ?? 0;
    this.#failures.set(id, { count: count + 1, at: now + backOffDelayMs(retryDelays, count) });
  }

  /** Makes a record due as soon as its order has ended. */
  forget(id: string): void {
    this.#failures.delete(id);
  }
}
