import type { DeepPartial, Service, Task, UpdateStatusUpdateState } from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aService, aTask, testEpoch } from "../../testing/builders.ts";
import { toTimestamp } from "../lib/time.ts";
import { MemoryStore } from "../store/memory-store.ts";
import { replaceSpec, rollBack } from "./service-versions.ts";

function specOf(image: string, rest: DeepPartial<Service["spec"]> = {}): Service["spec"] {
  return aService({ spec: { task: { container: { image } }, ...rest } }).spec;
}

/** A service that was updated from `good` to `next`, with this outcome. */
function updated(state?: UpdateStatusUpdateState, init: DeepPartial<Service> = {}): Service {
  return aService({
    spec: specOf("next"),
    specVersion: { index: 2 },
    previousSpec: specOf("good"),
    previousSpecVersion: { index: 1 },
    updateStatus: state && { state, message: "so it went" },
    ...init,
  });
}

/** A moment at which the service has these tasks. */
function aMoment(...tasks: readonly Task[]): Parameters<typeof rollBack>[1] {
  const store = new MemoryStore({ encodeAction: () => new Uint8Array() });
  const written = store.transact(
    { index: 1, now: testEpoch },
    (tx) => tasks.every((task) => tx.create("task", task).ok),
    () => true,
  );
  if (!written.ok || written.proposal === undefined) return { view: store.view(), now: testEpoch };
  store.commit(written.proposal);
  return { view: store.view(), now: testEpoch };
}

function aRunning(ageMs: number, init: DeepPartial<Task> = {}): Task {
  const appliedAt = toTimestamp(testEpoch - ageMs);
  const spec = { container: { image: "next" } };
  return aTask({ spec, status: { state: "RUNNING", appliedAt }, ...init });
}

const moment = aMoment();
const third = { spec: specOf("third"), specVersion: { index: 3 } };
const imageOf = (spec: Service["spec"] | undefined): string | undefined =>
  spec?.task.container?.image;

/** The image to go back to after another change. */
function keptBy(service: Service, at = moment): string | undefined {
  const { previousSpec, previousSpecVersion } = replaceSpec(service, third, at);
  expect(previousSpecVersion?.index).toBe(imageOf(previousSpec) === "next" ? 2 : 1);
  return imageOf(previousSpec);
}

describe("a change of a service", () => {
  test.each(["COMPLETED", "ROLLBACK_COMPLETED"] as const)("keeps a version that is %s", (state) => {
    expect(keptBy(updated(state))).toBe("next");
  });

  test.each(["UPDATING", "PAUSED", "ROLLBACK_STARTED", "ROLLBACK_PAUSED"] as const)(
    "skips a version that is %s",
    (state) => {
      expect(keptBy(updated(state))).toBe("good");
    },
  );

  test("keeps a version without a status whose task spec equals the previous one", () => {
    const spec = specOf("good", { replicated: { replicas: 7 } });
    const { previousSpec } = replaceSpec(updated(undefined, { spec }), third, moment);
    expect(previousSpec).toEqual(spec);
  });

  test("keeps a version without a status only if one of its tasks has run for a while", () => {
    const service = updated();
    expect(keptBy(service)).toBe("good");
    expect(keptBy(service, aMoment(aRunning(4_999)))).toBe("good");
    expect(keptBy(service, aMoment(aRunning(5_000)))).toBe("next");
    const old = aRunning(9_000, { spec: { container: { image: "good" } } });
    expect(keptBy(service, aMoment(old))).toBe("good");
    const monitor = { seconds: 10, nanos: 0 };
    const slow = updated(undefined, { spec: specOf("next", { update: { monitor } }) });
    expect(keptBy(slow, aMoment(aRunning(5_000)))).toBe("good");
  });

  test("keeps a job's version only if one of its tasks has completed", () => {
    const job = { replicated: undefined, replicatedJob: { maxConcurrent: 1, totalCompletions: 1 } };
    const run = { jobIteration: { index: 4 } };
    const service = updated(undefined, { spec: specOf("next", job), jobStatus: run });
    expect(keptBy(service, aMoment(aRunning(9_000, run)))).toBe("good");
    const done = aTask({ status: { state: "COMPLETE" }, ...run });
    expect(keptBy(service, aMoment(done))).toBe("next");
  });
});

describe("a rollback", () => {
  test("swaps two known-good versions", () => {
    const back = rollBack(updated("COMPLETED"), moment);
    expect([back.spec, back.previousSpec].map(imageOf)).toEqual(["good", "next"]);
  });

  test("from a failed version is idempotent", () => {
    const back = rollBack(updated("PAUSED"), moment);
    expect([back.spec, back.previousSpec].map(imageOf)).toEqual(["good", "good"]);
    expect(back.specVersion).toEqual({ index: 1 });
    expect(back.updateStatus?.state).toBe("ROLLBACK_STARTED");
  });
});

describe("a paused update", () => {
  const paused = updated("PAUSED");
  const stateAfter = (spec: Service["spec"]): string | undefined =>
    replaceSpec(paused, { spec, specVersion: { index: 3 } }, moment).updateStatus?.state;

  test("stays paused when only the number of replicas changes", () => {
    expect(stateAfter(specOf("next", { replicated: { replicas: 9 } }))).toBe("PAUSED");
  });

  test("resumes when the same spec or any other change is submitted", () => {
    expect(stateAfter(paused.spec)).toBeUndefined();
    const both = { replicated: { replicas: 9 }, update: { order: "START_FIRST" } } as const;
    expect(stateAfter(specOf("next", both))).toBeUndefined();
  });
});
