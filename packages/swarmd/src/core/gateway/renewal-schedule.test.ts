import { noCertificate } from "@swarmkit/spec/gateway";
import { expect, test } from "vitest";
import { type CheckResult, RenewalSchedule } from "./renewal-schedule.ts";

const info = { start: 1, end: 2, explanationUrl: "" };
const answered = (retryAfterMs?: number): CheckResult => ({ kind: "answered", info, retryAfterMs });
const outage = (retryAfterMs?: number): CheckResult => ({
  kind: "outage",
  reason: "",
  retryAfterMs,
});
const certificates = (length: number) =>
  Array.from({ length }, (_, index) => ({ ...noCertificate, fingerprint: `${index}` }));

/** Returns the first checks as `CERTIFICATE@SECONDS`. */
function simulate(size: number, checks: number, answer: (fingerprint: string) => CheckResult) {
  const schedule = new RenewalSchedule();
  return Array.from({ length: checks }, () => {
    schedule.watch(certificates(size));
    const { at, certificate } = schedule.next() ?? expect.unreachable();
    schedule.record(certificate, answer(certificate.fingerprint), at);
    return `${certificate.fingerprint}@${at / 1000}`;
  }).join(" ");
}

test.each([
  [undefined, 21_600],
  [0, 60],
  [3_600_000, 3600],
  [Number.POSITIVE_INFINITY, 86_400],
])("a Retry-After of %s ms repeats the check after %i s", (retryAfterMs, seconds) => {
  expect(simulate(1, 2, () => answered(retryAfterMs))).toBe(`0@0 0@${seconds}`);
});

test("certificates that exceed one interval are checked in rotation, a second apart", () => {
  const turns = Array.from({ length: 200 }, (_, second) => `${second % 100}@${second}`);
  expect(simulate(100, 200, () => answered(0))).toBe(turns.join(" "));
});

test("an outage pauses all checks, and is retried with a back-off", () => {
  expect(simulate(100, 3, () => outage())).toBe("0@0 1@60 2@120");
  expect(simulate(100, 3, () => outage(600_000))).toBe("0@0 1@600 2@1200");
  expect(simulate(1, 4, () => outage())).toBe("0@0 0@60 0@180 0@420");
  expect(simulate(1, 12, () => outage())).toMatch(/ 0@30660 0@52260 0@73860$/);
});

test("a certificate that the CA does not know does not delay the others", () => {
  const answer = (id: string) =>
    id === "0" ? { kind: "refused" as const, reason: "" } : answered();
  expect(simulate(2, 4, answer)).toBe("0@0 1@1 0@21600 1@21601");
});

test("a CA without renewal information is asked four times a day", () => {
  expect(simulate(100, 3, () => ({ kind: "unsupported" }))).toBe("0@0 1@21600 2@43200");
});

test("a certificate that is replaced during its check is not checked again", () => {
  const schedule = new RenewalSchedule();
  schedule.watch([noCertificate]);
  schedule.watch([]);
  schedule.record(noCertificate, answered(), 0);
  expect(schedule.next()).toBeUndefined();
});
