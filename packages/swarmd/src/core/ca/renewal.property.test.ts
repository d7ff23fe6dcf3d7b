// Random promotions and demotions while certificates are on their way: whatever the order, a node ends up with
// the role that the swarm wants, soon after the last change, and asks no more from then on.
import type { NodeRole } from "@swarmkit/proto/types";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Millis } from "../lib/time.ts";
import {
  type CertificateFacts,
  coalesceMs,
  RenewalSchedule,
  renewalBackoffMsMin,
} from "./renewal.ts";

const day: Millis = 24 * 3_600_000;
/** The manager's, from the request to the certificate; and of a message, from the change to the node. */
const delayMs = { answer: 3000, news: 1000 };
/** Two renewals that were put off once each. */
const settlingMs = 2 * (renewalBackoffMsMin + coalesceMs + 2 * delayMs.answer);

const delay = (most: Millis): fc.Arbitrary<Millis> => fc.integer({ min: 0, max: most });
const changes = fc.array(fc.record({ afterMs: delay(4000), newsMs: delay(delayMs.news) }), {
  minLength: 1,
  maxLength: 8,
});
const answers = fc.iterator(
  fc.record({ issueMs: delay(delayMs.answer), returnMs: delay(delayMs.answer) }),
  { minLength: Number.POSITIVE_INFINITY },
);

test("a node converges on the last role that the swarm assigned", async () => {
  await fc.assert(
    fc.property(changes, answers, (history, delays) => {
      const swarm = new RoleHistory(history);
      const schedule = new RenewalSchedule(certificate("WORKER"), { prng: () => 0.5 });
      let role: NodeRole = "WORKER";
      let now: Millis = 0;
      // The shell asks one thing at a time, and hears news meanwhile.
      for (const { issueMs, returnMs } of delays) {
        now = swarm.tell(schedule, now, () => schedule.nextDeadline());
        if (now > day) break;
        const issued = now + issueMs;
        role = swarm.roleAt(issued);
        now = swarm.tell(schedule, now, () => issued + returnMs);
        schedule.issued(certificate(role), now);
        expect(now).toBeLessThan(swarm.settledAt + settlingMs);
      }
      expect(role).toBe(swarm.roleAt(day));
    }),
  );
});

interface Change {
  readonly afterMs: Millis;
  readonly newsMs: Millis;
}

/** The node's role in the store, which changes with each entry, and the messages about it, in their order. */
class RoleHistory {
  readonly #changes: readonly {
    readonly role: NodeRole;
    readonly at: Millis;
    readonly toldAt: Millis;
  }[];
  #told = 0;

  constructor(history: readonly Change[]) {
    let at: Millis = 0;
    let toldAt: Millis = 0;
    this.#changes = history.map(({ afterMs, newsMs }, index) => {
      at += afterMs;
      toldAt = Math.max(toldAt, at + newsMs);
      return { role: index % 2 === 0 ? "MANAGER" : "WORKER", at, toldAt };
    });
  }

  /** When the last message arrives. */
  get settledAt(): Millis {
    return this.#changes.at(-1)?.toldAt ?? 0;
  }

  roleAt(now: Millis): NodeRole {
    return this.#changes.findLast(({ at }) => at <= now)?.role ?? "WORKER";
  }

  /** Delivers what arrives before `end`, which may change with it; the time after that. */
  tell(schedule: RenewalSchedule, from: Millis, end: () => Millis): Millis {
    for (;;) {
      const next = this.#changes[this.#told];
      if (next === undefined || next.toldAt > Math.max(from, end())) return Math.max(from, end());
      schedule.expectRole(next.role, true, next.toldAt);
      this.#told += 1;
    }
  }
}

function certificate(role: NodeRole): CertificateFacts {
  return { role, notBefore: 0, notAfter: 90 * day };
}
