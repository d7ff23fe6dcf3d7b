// Prepares the machine for the swarm tests, outside their time limits.
import { say } from "../lib/base/run.ts";
import { installPackages } from "../lib/debian/debian-packages.ts";
import { findMissingPackages, testPrograms } from "../lib/debian/test-programs.ts";
import { type JobResult, runJob } from "./run-jobs.ts";
import { node } from "./static-checks.ts";

export async function installTestPackages(): Promise<void> {
  const missing = findMissingPackages(testPrograms);
  if (missing.length > 0) await installPackages(missing);
}

/** Downloads and builds the images, hosts and programs of the gate, unless they are cached. */
export function fillCaches(): Promise<JobResult> {
  return runJob({ name: "caches", stage: "quick", command: [...node, "test/gate/fill-caches.ts"] });
}

export function suggestPackages(command: string): void {
  const missing = findMissingPackages(testPrograms);
  if (missing.length === 0) return;
  say(`To run the tests that need missing packages, run \`${command} -- --install\` as root, or:`);
  say(`  apt-get install ${missing.join(" ")}`);
}
