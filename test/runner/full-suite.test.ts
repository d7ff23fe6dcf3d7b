import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import { describeSuite, runWithRerun } from "../../scripts/test/full-suite.ts";
import { ResultStore } from "../../scripts/test/result-store.ts";
import { runJob, runJobs } from "../../scripts/test/run-jobs.ts";
import { summarize } from "../../scripts/test/summary.ts";

function createDirectory() {
  const directory = mkdtempSync(join(tmpdir(), "swarmkit-runner-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

const shell = (name, script) => ({ name, stage: "quick", command: ["sh", "-c", script] });
const skipping = (name, isOptional) => {
  const line = JSON.stringify({ what: name, reason: "a reason", isOptional });
  return shell(name, `echo '${line}' >> "$SWARMKIT_TEST_SKIP_LOG"`);
};

function runAndStore(jobs, store) {
  return runWithRerun(jobs, async (job) => {
    const result = await runJob(job);
    store.add(result);
    return result;
  });
}

test("a job is passed, flaky, failed or incomplete, and only the first two count for a release", async () => {
  const directory = createDirectory();
  const store = new ResultStore(join(directory, "results"));
  const complete = [
    shell("stable", "true"),
    shell("unstable", `[ -e ${directory}/ran ] || { touch ${directory}/ran; exit 1; }`),
    skipping("optional", true),
  ];
  const jobs = [...complete, shell("broken", "kill -9 $$"), skipping("required", false)];
  const results = await runAndStore(jobs, store);
  expect(jobs.map((job) => store.describe(job))).toEqual([
    "passed",
    "flaky",
    "passed",
    "failed",
    "incomplete",
  ]);
  expect(summarize(results)).toMatch(/SKIPPED: a reason\n.*FAILED: broken.*4 passed, 1 failed$/s);
  expect(describeSuite(jobs, store)).toMatch(/^FLAKY: unstable .*\n2 of 5 jobs .* have not passed/);
  expect(describeSuite(complete, store)).toMatch(/^FLAKY: unstable .*\n.*has passed.*1 flaky/);
});

test("a job that failed in an earlier run of the same tree is flaky when it passes", async () => {
  const directory = createDirectory();
  await runAndStore([shell("job", "false")], new ResultStore(directory));
  await runAndStore([shell("job", "true")], new ResultStore(directory));
  expect(new ResultStore(directory).describe(shell("job"))).toBe("flaky");
  expect(new ResultStore(directory).describe({ ...shell("job"), variant: "other" })).toBe(
    "not run",
  );
});

test("a test that is skipped without a reason makes its job incomplete", async () => {
  const store = new ResultStore(createDirectory());
  const job = shell("silent", "echo '      Tests  3 passed | 1 skipped (4)'");
  await runAndStore([job], store);
  expect(store.describe(job)).toBe("incomplete");
});

test("a job whose result is corrupt has not run", () => {
  const directory = createDirectory();
  writeFileSync(join(directory, "job.json"), "{");
  expect(new ResultStore(directory).describe(shell("job"))).toBe("not run");
});

test("a result outlasts a change of the documents that its job does not read", async () => {
  const directory = createDirectory();
  const jobs = [
    { ...shell("tidy", "true") },
    { ...shell("tutorial", "true"), file: "test/gate/shop.test.ts" },
    { ...shell("other", "true"), file: "test/e2e/restore.test.ts" },
  ];
  const storeFor = (tutorial, readme) =>
    new ResultStore(
      directory,
      new Map(Object.entries({ "docs/tutorial.md": tutorial, "README.md": readme })),
    );
  const passedWith = (...hashes) => jobs.map((job) => storeFor(...hashes).hasPassed(job));
  await runAndStore(jobs, storeFor("a", "a"));
  expect(passedWith("a", "a")).toEqual([true, true, true]);
  expect(passedWith("a", "b")).toEqual([false, true, true]);
  expect(passedWith("b", "a")).toEqual([false, false, true]);
});

test("a change of a test file keeps the results of the other files", async () => {
  const directory = createDirectory();
  const files = ["test/gate/shop.test.ts", "test/e2e/restore.test.ts"];
  const jobs = [shell("tidy", "true"), ...files.map((file) => ({ ...shell(file, "true"), file }))];
  const storeFor = (...hashes) =>
    new ResultStore(directory, new Map(files.map((file, index) => [file, hashes[index]])));
  await runAndStore(jobs, storeFor("a", "a"));
  expect(jobs.map((job) => storeFor("b", "a").hasPassed(job))).toEqual([false, false, true]);
});

test("stages do not overlap, but simulations run beside one exclusive job at a time", async () => {
  const cores = availableParallelism();
  const jobs = ["simulation", "exclusive", "swarm", "quick"].flatMap((stage) =>
    Array.from({ length: 2 * cores }, (_, index) => ({ name: `${stage} ${index}`, stage })),
  );
  const running = new Set();
  const widths = {};
  const mixes = new Set();
  await runJobs(jobs, async (job) => {
    running.add(job);
    const stages = [...running].map(({ stage }) => stage);
    const same = stages.filter((stage) => stage === job.stage).length;
    widths[job.stage] = Math.max(widths[job.stage] ?? 0, same);
    if (same < stages.length) mixes.add([...new Set(stages)].sort().join("+"));
    await setImmediate();
    running.delete(job);
    return { job };
  });
  // Swarms run one at a time if they have to share the machine's engine.
  const swarm = expect.toBeOneOf([1, Math.floor(1.5 * cores)]);
  expect(widths).toMatchObject({ quick: cores, swarm, exclusive: 1 });
  expect(Object.keys(widths).slice(0, 3)).toEqual(["quick", "swarm", "exclusive"]);
  expect([...mixes]).toEqual(cores === 1 ? [] : ["exclusive+simulation"]);
});

test("a release is refused without a complete pass", async () => {
  const directory = createDirectory();
  const words = ["run", "release", "--", "--only=npm", `--output=${directory}/dist`];
  const environment = { ...process.env, XDG_CACHE_HOME: directory };
  const { status, stderr } = await run("npm", words, { environment });
  expect(status).toBe(1);
  expect(stderr).toMatch(/have not passed on this tree.*npm run package|needs a git checkout/s);
});
