import { beforeEach, describe, expect, test } from "vitest";
import { createPrng } from "../lib/prng.ts";
import {
  type CertificateFacts,
  coalesceMs,
  RenewalSchedule,
  renewalBackoffMsMax,
  renewalBackoffMsMin,
  renewalPauseMsMin,
  renewalTime,
} from "./renewal.ts";

const day = 24 * 3_600_000;
const now = 40 * day;
const worker: CertificateFacts = { role: "WORKER", notBefore: 0, notAfter: 90 * day };
const manager: CertificateFacts = { ...worker, role: "MANAGER" };
const half = (): number => 0.5;
/** Where `half` puts the renewal: amid 50 % and 80 %. */
const byAge = 90 * day * 0.65;

describe("the renewal time", () => {
  test.each([
    [0, 45],
    [0.5, 58.5],
    [1, 72],
  ])("with a random value of %d is after %d of 90 days", (draw, days) => {
    expect(renewalTime(worker, () => draw)).toBe(days * day);
  });

  test("differs between the nodes of a swarm, and stays between the two bounds", () => {
    const prng = createPrng(1);
    const times = Array.from({ length: 100 }, () => renewalTime(worker, prng));
    expect(new Set(times).size).toBe(100);
    expect(Math.min(...times)).toBeGreaterThanOrEqual(45 * day);
    expect(Math.max(...times)).toBeLessThanOrEqual(72 * day);
  });

  test("of a certificate that is valid for minutes is at half its lifetime", () => {
    expect(renewalTime({ ...worker, notAfter: 100_000 }, half)).toBe(50_000);
  });
});

describe("the schedule", () => {
  let schedule: RenewalSchedule;

  beforeEach(() => {
    schedule = new RenewalSchedule(worker, { prng: half });
  });

  test("follows the certificate's age by default", () => {
    expect(schedule.nextDeadline()).toBe(byAge);
  });

  test("pauses between renewals when clock skew makes a new certificate look old", () => {
    const hour = 3_600_000;
    schedule.issued({ ...worker, notBefore: now - 1.7 * hour, notAfter: now + 0.3 * hour }, now);
    expect(schedule.nextDeadline()).toBe(now + renewalPauseMsMin);
  });

  test("renews promptly, and only once, when forced", () => {
    schedule.force(now);
    schedule.force(now + 100);
    expect(schedule.nextDeadline()).toBe(now + coalesceMs);
    schedule.issued(worker, now + 600);
    expect(schedule.nextDeadline()).toBe(byAge);
  });

  test("renews promptly when the desired role is ready to be issued", () => {
    schedule.expectRole("MANAGER", true, now);
    expect(schedule.nextDeadline()).toBe(now + coalesceMs);
    schedule.issued(manager, now + 600);
    expect(schedule.nextDeadline()).toBe(byAge);
  });

  test("polls at the back-off interval until the role is granted", () => {
    schedule.expectRole("MANAGER", false, now);
    expect(schedule.nextDeadline()).toBe(now + renewalBackoffMsMin);
    schedule.expectRole("MANAGER", true, now + 1000);
    expect(schedule.nextDeadline()).toBe(now + 1000 + coalesceMs);
  });

  test("retries with back-off until the certificate has the role", () => {
    schedule.expectRole("MANAGER", true, now);
    const delays = [1, 2, 3, 4, 5, 6].map(() => {
      schedule.issued(worker, now);
      return schedule.nextDeadline() - now;
    });
    expect(delays).toEqual([5000, 25_000, 125_000, 625_000, 3_125_000, renewalBackoffMsMax]);
    schedule.issued(manager, now);
    expect(schedule.nextDeadline()).toBe(byAge);
  });

  test("retries with back-off after failures", () => {
    schedule.force(now);
    schedule.failed(now);
    expect(schedule.nextDeadline()).toBe(now + 5000);
    schedule.failed(now);
    expect(schedule.nextDeadline()).toBe(now + 25_000);
    schedule.issued(worker, now);
    schedule.failed(now);
    expect(schedule.nextDeadline()).toBe(now + 5000);
  });

  test("ignores a repeated role notification", () => {
    schedule.expectRole("MANAGER", true, now);
    schedule.issued(worker, now);
    schedule.expectRole("MANAGER", true, now);
    expect(schedule.nextDeadline()).toBe(now + renewalBackoffMsMin);
  });

  test("forgets a role that is no longer desired", () => {
    schedule.expectRole("MANAGER", false, now);
    schedule.expectRole("WORKER", true, now);
    expect(schedule.nextDeadline()).toBe(byAge);
  });

  test("renews again when a certificate has a role that was revoked meanwhile", () => {
    schedule.expectRole("MANAGER", true, now);
    // The certificate for a manager is on its way.
    schedule.expectRole("WORKER", true, now + 600);
    schedule.issued(manager, now + 700);
    expect(schedule.nextDeadline()).toBe(now + 700 + coalesceMs);
    schedule.issued(worker, now + 1300);
    expect(schedule.nextDeadline()).toBe(byAge);
  });

  test("a role update does not postpone a scheduled renewal", () => {
    schedule.force(now);
    schedule.expectRole("MANAGER", false, now);
    expect(schedule.nextDeadline()).toBe(now + coalesceMs);
  });
});
