// Summarizes services in a crash loop, which is easy to miss among the rows of a task list.

import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { describeLoop, type Failures, findFailures, placeOf } from "@swarmkit/spec/problems";
import { newestFirst } from "../time.ts";

interface Loop extends Failures {
  readonly task: Task;
}

/** Returns one line per crashing service, about the slot with the most failures. */
export function describeCrashLoops(tasks: readonly Task[], nowMs: number): readonly string[] {
  const services = Map.groupBy(tasks, ({ serviceId }) => serviceId);
  return [...services.values()].flatMap((ofService) => {
    const loops = [...Map.groupBy(ofService, placeOf).values()].flatMap((places) =>
      findLoop(places, nowMs),
    );
    const [worst] = loops.sort((left, right) => right.count - left.count);
    if (worst === undefined) return [];
    const { name } = worst.task.serviceAnnotations;
    const place = worst.task.slot === 0 ? name : `${name}.${worst.task.slot}`;
    const remedy = `run 'swarmctl task why ${name}' for details`;
    return [`${place} ${describeLoop(worst, nowMs)}: ${remedy}`];
  });
}

function findLoop(places: readonly Task[], nowMs: number): readonly Loop[] {
  const wanted = places.filter(isWanted);
  const [newest] = wanted.sort(newestFirst);
  const failures = newest && findFailures(newest, places, nowMs);
  return newest === undefined || failures === undefined || failures.count < 2
    ? []
    : [{ ...failures, task: newest }];
}
