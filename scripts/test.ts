// Runs everything that must pass before a change lands: the static checks, then every test that this machine can run.
// `--install` first installs the missing Debian packages; all other arguments go to Vitest.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { buildPrograms } from "./build.ts";
import { runStaticChecks } from "./check.ts";
import { testWithNewestEngine } from "./engines.ts";
import { say } from "./lib/base/run.ts";
import { skipLogVariable } from "./lib/base/skip.ts";
import { installPackages } from "./lib/debian/debian-packages.ts";
import { findMissingPackages, testPrograms } from "./lib/debian/test-programs.ts";
import { runVitest, testWithEngine } from "./test/engine-tests.ts";
import { failureLogVariable } from "./test/failure-summary.ts";
import { summarizeSkips } from "./test/skip-summary.ts";
import { bothEnginesTests, newestEnginePathVariable } from "./test/test-groups.ts";

const isCi = process.env["CI"] === "true";
const mayInstall = process.argv.includes("--install");
const vitest = process.argv.slice(2).filter((argument) => argument !== "--install");

async function testAll(): Promise<boolean> {
  const missing = findMissingPackages(testPrograms);
  const installing = mayInstall && missing.length > 0 ? installPackages(missing) : undefined;
  const [isClean] = await Promise.all([runStaticChecks(), installing]);
  if (!isClean) return false;
  await buildPrograms();
  const passed = await withSummary(
    vitest.length === 0 ? testEveryProject : () => testOneEngine(vitest),
  );
  if (!mayInstall && missing.length > 0) {
    say("To run the tests that need missing packages, run `npm test -- --install` as root, or:");
    say(`  apt-get install ${missing.join(" ")}`);
  }
  return passed;
}

async function testEveryProject(): Promise<boolean> {
  const others = ["--project=!seeds"];
  const results = await Promise.all([
    runVitest(["--project=seeds"]),
    isCi ? testBothEngines(others) : testOneEngine(others),
  ]);
  return results.every(Boolean);
}

function testOneEngine(selection: readonly string[]): Promise<boolean> {
  return testWithEngine({ vitest: selection, isOptional: !isCi, mayShare: true });
}

function testBothEngines(selection: readonly string[]): Promise<boolean> {
  return testWithNewestEngine((enginePath) => {
    if (enginePath !== undefined) process.env[newestEnginePathVariable] = enginePath;
    return testOneEngine(selection);
  }, bothEnginesTests);
}

async function withSummary(test: () => Promise<boolean>): Promise<boolean> {
  const directory = mkdtempSync(join(tmpdir(), "swarmkit-summary-"));
  const skips = join(directory, "skips.jsonl");
  const failures = join(directory, "failures.txt");
  for (const log of [skips, failures]) writeFileSync(log, "");
  process.env[skipLogVariable] = skips;
  process.env[failureLogVariable] = failures;
  try {
    return await test();
  } finally {
    say(summarizeSkips(readFileSync(skips, "utf8")));
    process.stdout.write(readFileSync(failures));
    rmSync(directory, { recursive: true });
  }
}

// At the default priority every swarmd would raise its own, and starve the tests that drive it.
setPriority(1);
const passed = await testAll();
say(`${passed ? "Passed" : "FAILED"} after ${Math.round(process.uptime())} s.`);
process.exitCode = passed ? 0 : 1;
