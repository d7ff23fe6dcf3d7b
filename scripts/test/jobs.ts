// The jobs of the gate and of the full suite. A job is one process that needs about one core.
import type { UnpackedEngine } from "../lib/debian/debian-engine.ts";
import { staticChecks } from "./static-checks.ts";
import {
  backupSequencesTest,
  exclusiveTests,
  fullSeedRanges,
  gateTests,
  listSwarmTests,
  type SharedProject,
  seedsTest,
  slowTests,
  volumeSequencesTest,
} from "./test-groups.ts";

/**
 * Stages run in this order, so that the compiler never competes with a swarm and its real timeouts. Exclusive jobs run
 * one at a time, and simulations use the cores that they leave idle, at the lowest priority.
 */
export type Stage = "quick" | "swarm" | "exclusive" | "simulation";

export interface Job {
  readonly name: string;
  /** The gate uses another engine and runs fewer jobs at once, so its durations are recorded separately. */
  readonly isOfGate?: boolean;
  /** Whether the job only repeats another with more seeds, which `--changed` omits. */
  readonly isExtraSample?: boolean;
  /** Distinguishes jobs of one name whose results do not stand for each other. */
  readonly variant?: string;
  readonly stage: Stage;
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** The test file, if the job runs only one. */
  readonly file?: string;
  /** The Vitest project, if the job runs all of it. */
  readonly project?: SharedProject;
  /** Printed after a failure. */
  readonly remedy?: string;
}

/** Outside the gate, many swarm tests wait for failure detection or for a schedule, and leave their core idle. */
export function countSwarmsPerCore(jobs: readonly Job[]): number {
  return jobs.some(({ isOfGate }) => isOfGate) ? 1 : 1.5;
}

const seedJobCount = 4;
const seedsPerJob = 250;
const volumeJobCount = 2;
const backupSequenceCount = 200;

export function describeJob({ name, variant }: Job): string {
  return variant === undefined ? name : `${name} (${variant})`;
}

export function listGateJobs(): readonly Job[] {
  return [...listQuickJobs(), ...gateTests.map(toSwarmJob)].map((job) => ({
    ...job,
    isOfGate: true,
  }));
}

/** Each version of the code has its own simulator seeds, so that the project keeps exploring new runs. */
export function listFullJobs(codeHash: string): readonly Job[] {
  const firstSeed = Number.parseInt(codeHash.slice(0, 7), 16);
  const split = (name: string, file: string, jobCount: number): readonly Job[] =>
    Array.from({ length: jobCount }, (_, index) => {
      const range = `${firstSeed + index * seedsPerJob}+${seedsPerJob}`;
      const job = toSeedsJob(`${name} ${index + 1}/${jobCount}`, file, range);
      return { ...job, isExtraSample: index > 0 };
    });
  const seeds = [
    ...split("seeds", seedsTest, seedJobCount),
    ...split("volume sequences", volumeSequencesTest, volumeJobCount),
    toSeedsJob("backup sequences", backupSequencesTest, `${firstSeed}+${backupSequenceCount}`),
  ];
  for (const [file, range] of Object.entries(fullSeedRanges))
    seeds.push({ ...toSeedsJob(file, file, range), isExtraSample: true });
  const swarms = listSwarmTests().map(toSwarmJob);
  const quick = listQuickJobs().map((job) =>
    job.project === "sim" ? { ...job, command: [...job.command, "--project=cases"] } : job,
  );
  return [...quick, ...seeds, ...slowTests.map(toFileJob), ...swarms];
}

/** The steps of a swarm test share one swarm, so the steps after a failure would only time out. */
export function toSwarmJob(file: string): Job {
  const stage = exclusiveTests.includes(file) ? "exclusive" : "swarm";
  return { name: file, file, stage, command: vitest("--bail=1", file) };
}

export function usesEngine({ stage }: Job): boolean {
  return stage === "swarm" || stage === "exclusive";
}

/** Tests start the first dockerd in PATH. */
export function onEngine(job: Job, { path }: UnpackedEngine): Job {
  return { ...job, environment: { ...job.environment, PATH: `${path}:${process.env["PATH"]}` } };
}

function listQuickJobs(): readonly Job[] {
  const toJob = (project: SharedProject, workers: number, ...prefix: readonly string[]): Job => ({
    name: project,
    project,
    stage: "quick",
    command: [...prefix, "vitest", "run", `--maxWorkers=${workers}`, `--project=${project}`],
  });
  return [
    ...staticChecks.map((check): Job => ({ ...check, stage: "quick" })),
    toJob("unit", 1),
    // The I/O tests spend much of their time waiting, and would otherwise finish last.
    toJob("io", 2),
    toJob("tidy", 1),
    // The simulations have no real timeouts, so they take whatever the other jobs leave idle.
    toJob("sim", 2, "nice", "-n", "19"),
  ];
}

function toFileJob(file: string): Job {
  return { name: file, file, stage: "simulation", command: ["nice", "-n", "19", ...vitest(file)] };
}

function toSeedsJob(name: string, file: string, range: string): Job {
  return { ...toFileJob(file), name, variant: range, environment: { SWARMKIT_TEST_SEEDS: range } };
}

function vitest(...selection: readonly string[]): readonly string[] {
  return ["vitest", "run", "--maxWorkers=1", ...selection];
}
