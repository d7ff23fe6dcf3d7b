// The recorded duration of each slow test file, and a sequencer that starts the slowest files first: a slow file that
// starts last would leave the other workers idle.
import { readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";

const root = join(import.meta.dirname, "../..");
const durationsPath = join(root, "test/durations.json");
/** Quicker files do not affect the order. */
const recordedSecondsMin = 5;

/** Seconds by path. */
export type Durations = Readonly<Record<string, number>>;

export function toTestPath(moduleId: string): string {
  return relative(root, moduleId);
}

export function readDurations(): Durations {
  return JSON.parse(readFileSync(durationsPath, "utf8"));
}

/** Replaces the durations of the files in `measured`, and keeps the others. */
export function recordDurations(measured: Durations): void {
  const entries = Object.entries({ ...readDurations(), ...measured })
    .filter(([, seconds]) => seconds >= recordedSecondsMin)
    .sort(([left], [right]) => left.localeCompare(right));
  writeFileSync(durationsPath, `${JSON.stringify(Object.fromEntries(entries), undefined, 2)}\n`);
}

export class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const durations = readDurations();
    // Vitest reuses a worker only for consecutive files of a project without isolation, so those keep their order.
    const seconds = ({ moduleId, project }: TestSpecification): number =>
      project.config.isolate ? (durations[toTestPath(moduleId)] ?? 0) : 0;
    return (await super.sort(files)).sort((left, right) => seconds(right) - seconds(left));
  }
}
