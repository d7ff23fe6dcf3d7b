// The jobs of the gate and of the full suite. A job is one process that needs about one core.
import type { UnpackedEngine } from "../lib/debian/debian-engine.ts";
import { staticChecks } from "./static-checks.ts";
import {
  backupSequencesTest,
  bothEnginesTests,
  exclusiveTests,
  gateTests,
  listSwarmTests,
  newestEngineTests,
  seedsTest,
  slowSimTests,
  volumeSequencesTest,
} from "./test-groups.ts";

/**
 * Stages run in this order, so that the simulator and the compiler never compete with a swarm and its real timeouts.
 * Exclusive jobs run one at a time.
 */
export const stages = ["quick", "swarm", "exclusive"] as const;

export interface Job {
  /** The key in test/durations.json. */
  readonly name: string;
  /** Distinguishes jobs of one name whose results do not stand for each other. */
  readonly variant?: string;
  readonly stage: (typeof stages)[number];
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** The test file, if the job runs only one. */
  readonly file?: string;
  readonly needsNewestEngine?: boolean;
  /** Printed after a failure. */
  readonly remedy?: string;
}

const seedJobCount = 4;
const seedsPerJob = 250;
const volumeSequenceCount = 500;
const backupSequenceCount = 200;

export function describeJob({ name, variant }: Job): string {
  return variant === undefined ? name : `${name} (${variant})`;
}

export function listGateJobs(): readonly Job[] {
  return [...listQuickJobs(), ...gateTests.map(toSwarmJob)];
}

/** Each commit has its own simulator seeds, so that the project keeps exploring new runs. */
export function listFullJobs(commit: string): readonly Job[] {
  const firstSeed = Number.parseInt(commit.slice(0, 7), 16);
  const seeds = Array.from({ length: seedJobCount }, (_, index) => {
    const range = `${firstSeed + index * seedsPerJob}+${seedsPerJob}`;
    return toSeedsJob(`seeds ${index + 1}/${seedJobCount}`, seedsTest, range);
  });
  seeds.push(
    toSeedsJob("volume sequences", volumeSequencesTest, `${firstSeed}+${volumeSequenceCount}`),
    toSeedsJob("backup sequences", backupSequencesTest, `${firstSeed}+${backupSequenceCount}`),
  );
  const swarms = listSwarmTests().map(
    (file): Job => ({ ...toSwarmJob(file), needsNewestEngine: newestEngineTests.includes(file) }),
  );
  const repeated = bothEnginesTests.map(
    (file): Job => ({
      ...toSwarmJob(file),
      name: `${file} on the newest engine`,
      needsNewestEngine: true,
    }),
  );
  return [...listQuickJobs(), ...seeds, ...slowSimTests.map(toFileJob), ...swarms, ...repeated];
}

/** The steps of a swarm test share one swarm, so the steps after a failure would only time out. */
export function toSwarmJob(file: string): Job {
  const stage = exclusiveTests.includes(file) ? "exclusive" : "swarm";
  return { name: file, file, stage, command: vitest("--bail=1", file) };
}

/** Tests start the first dockerd in PATH. */
export function onEngine(job: Job, { path }: UnpackedEngine): Job {
  return { ...job, environment: { ...job.environment, PATH: `${path}:${process.env["PATH"]}` } };
}

function listQuickJobs(): readonly Job[] {
  const projects = ["unit", "io", "tidy", "sim"].map((name) => ({
    name,
    command: vitest(`--project=${name}`),
  }));
  return [...staticChecks, ...projects].map((job) => ({ ...job, stage: "quick" }));
}

function toFileJob(file: string): Job {
  return { name: file, file, stage: "quick", command: vitest(file) };
}

function toSeedsJob(name: string, file: string, range: string): Job {
  return { ...toFileJob(file), name, variant: range, environment: { SWARMKIT_TEST_SEEDS: range } };
}

function vitest(...selection: readonly string[]): readonly string[] {
  return ["vitest", "run", "--maxWorkers=1", ...selection];
}
