import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type LeaseInput, Leases } from "./leases.ts";

const durationMs = 10_000;
const taskId = "task";
const stepMs = 50;

interface Response {
  readonly kind: "granted" | "refused" | "failed" | "lost";
  readonly steps: number;
}

const aResponse = (stepsMax: number): fc.Arbitrary<Response> =>
  fc.record({
    kind: fc.constantFrom("granted", "refused", "failed", "lost"),
    steps: fc.integer({ min: 1, max: stepsMax }),
  });

/** Runs one minute against managers that give these responses in turn, and checks every effect. */
function run(responses: readonly Response[]): { requests: number; hasExpired: boolean } {
  const leases = new Leases();
  const inbox: [number, LeaseInput][] = [[0, { type: "want", taskId }]];
  const result = { requests: 0, hasExpired: false };
  let until = Infinity;
  for (let now = 0; now < 60_000; now += stepMs) {
    const inputs = inbox.filter(([at]) => at === now).map(([, input]) => input);
    if ((leases.nextDeadline() ?? Infinity) <= now) inputs.push({ type: "tick" });
    const steps = inputs.flatMap((input) => leases.step(input, now).map((it) => ({ input, it })));
    for (const { input, it } of steps) {
      expect(result.hasExpired).toBe(false);
      expect(it.type === "expire").toBe(now === until);
      if (it.type === "expire") result.hasExpired = true;
      else if (it.type === "extend") {
        expect(input).toMatchObject({ sentAt: it.until - durationMs, grants: [{ taskId }] });
        until = it.until;
      } else inbox.push(...respond(responses[result.requests++ % responses.length], now));
    }
  }
  expect(result.hasExpired).toBe(until < 60_000);
  return result;
}

function respond(response: Response | undefined, sentAt: number): [number, LeaseInput][] {
  if (response === undefined || response.kind === "lost") return [];
  const grants = response.kind === "granted" ? [{ taskId, durationMs }] : [];
  const type = response.kind === "failed" ? "failed" : "answered";
  return [[sentAt + response.steps * stepMs, { type, sentAt, grants }]];
}

test("a lease counts from its request, expires on time and is never revived", async () => {
  const responses = fc.array(aResponse(300), { maxLength: 30, size: "max" });
  await fc.assert(fc.property(responses, (all) => void run(all)));
});

test("one slow manager out of five keeps a lease", async () => {
  const others = fc.array(aResponse(60), { maxLength: 4 });
  await fc.assert(
    fc.property(others, (it) => !run([...it, { kind: "granted", steps: 60 }]).hasExpired),
  );
});

test("a node renews five times per lease, and at most four times a second after failures", () => {
  expect(run([{ kind: "granted", steps: 1 }]).requests).toBe(30);
  expect(run([{ kind: "failed", steps: 1 }]).requests).toBe(240);
});

test("a restarted node renews only the leases that have not expired", () => {
  const leases = new Leases();
  expect(leases.step({ type: "want", taskId, until: 5 }, 5)).toEqual([{ type: "expire", taskId }]);
  expect(leases.step({ type: "want", taskId: "b", until: 6 }, 5)).toMatchObject([
    { taskIds: ["b"] },
  ]);
});

test("a release is repeated until a manager responds, and is final", () => {
  const leases = new Leases();
  const request = [{ taskIds: [], releasedTaskIds: [taskId] }];
  leases.step({ type: "want", taskId }, 0);
  expect(leases.step({ type: "release", taskId }, 0)).toMatchObject(request);
  const grants = [{ taskId, durationMs }];
  expect(leases.step({ type: "answered", sentAt: 0, grants }, 1)).toEqual([]);
  expect(leases.step({ type: "want", taskId }, 2)).toEqual([{ type: "expire", taskId }]);
  expect(leases.step({ type: "tick" }, 1000)).toMatchObject(request);
  leases.step({ type: "answered", sentAt: 1000, grants: [] }, 1001);
  expect(leases.nextDeadline()).toBeUndefined();
});

test.each([true, false])("retries scale with the rest of the lease (failures: %s)", (fails) => {
  const listTimes = (jitter: number): readonly number[] => {
    const leases = new Leases(jitter);
    const times: number[] = [];
    for (let now = 0; now < 60_000; now = leases.nextDeadline() ?? Infinity) {
      expect(leases.step({ type: "want", taskId, until: 60_000 }, now)).toHaveLength(1);
      if (fails) leases.step({ type: "failed", sentAt: now }, now);
      times.push(now);
    }
    return times;
  };
  expect(listTimes(0)[1]).not.toBe(listTimes(0.5)[1]);
  for (const times of [0, 0.5, 1].map(listTimes)) {
    expect(times.filter((at) => at < 10_000).length).toBeLessThan(5);
    expect(times.at(-1)).toBeGreaterThanOrEqual(59_000);
  }
});
