// `stack deploy` against a model: random sequences of valid and invalid files, interruptions and concurrent deployments.
// SWARMKIT_MODEL_SEED and SWARMKIT_MODEL_RUNS explore beyond the fixed sequences.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Command, DeployWorld, type Result } from "./deploy-world.ts";
import {
  aFile,
  type FileModel,
  findMismatches,
  isBroken,
  isInvalid,
  toFiles,
} from "./stack-model.ts";

type Step =
  | { readonly kind: "deploy"; readonly file: FileModel }
  /** The retry button: the last file once more. */
  | { readonly kind: "repeat" }
  | { readonly kind: "interrupt"; readonly file: FileModel; readonly afterRequests: number }
  /** Without a second file, both deploy the same one. */
  | { readonly kind: "race"; readonly file: FileModel; readonly other: FileModel | undefined }
  | { readonly kind: "idle"; readonly seconds: number };

const aStep: fc.Arbitrary<Step> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant("deploy"), file: aFile }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant("repeat") }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant("interrupt"),
      file: aFile,
      afterRequests: fc.integer({ min: 3, max: 16 }),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant("race"),
      file: aFile,
      other: fc.option(aFile, { nil: undefined, freq: 3 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("idle"), seconds: fc.nat(8) }) },
);

/** How often each kind of outcome was seen, so that the test cannot pass by never meeting one. */
const seen = new Map<string, number>();

function note(outcome: string): void {
  seen.set(outcome, (seen.get(outcome) ?? 0) + 1);
}

function toCommand(verb: string, file: FileModel): Command {
  return { line: `stack ${verb} ${file.prunes ? "--prune " : ""}shop`, files: toFiles(file) };
}

function describeRun({ exitCode, stdout, stderr }: Result): string {
  return `exit code ${exitCode}\n${stdout}${stderr}`;
}

/** The swarms whose last deployment has run alone and succeeded. */
const settled = new WeakSet<DeployWorld>();

async function deployAlone(world: DeployWorld, file: FileModel): Promise<void> {
  const mustRefuse = isInvalid(file, world.view);
  const diff = await world.run(toCommand("diff", file));
  const result = await world.run(toCommand("deploy", file));
  const output = describeRun(result);
  note(`exit ${result.exitCode}`);
  expect(diff.writes).toEqual([]);
  if (mustRefuse) {
    expect([diff.exitCode, result.exitCode], output).toEqual([1, 1]);
    expect(result.stderr).toMatch(/^Error: compose\.yaml:\d+:\d+: /m);
    expect(result.writes, output).toEqual([]);
    return;
  }
  const isEmpty = diff.stdout === "Stack shop is up to date\n";
  if (isEmpty) note("empty diff");
  // A deployment that fails stops before the rest of its plan.
  if (!isEmpty && result.exitCode === 0) expect(result.writes, output).not.toEqual([]);
  // The history may still lack the outcome of a deployment that was interrupted or has failed.
  const allowed = settled.has(world) ? [[]] : [[], ["UpdateResource"]];
  if (isEmpty) expect(allowed, output).toContainEqual(result.writes);
  if (result.exitCode === 0) settled.add(world);
  else settled.delete(world);
  if (isBroken(file)) {
    expect([7, 8], output).toContain(result.exitCode);
    return;
  }
  expect(result.exitCode, output).toBe(0);
  expect(findMismatches(file, world.view), output).toEqual([]);
  const after = await world.run(toCommand("diff", file));
  expect(after.stdout, output).toBe("Stack shop is up to date\n");
}

/** The other deployment may change the swarm between this one's last look and its exit. */
async function deployTogether(world: DeployWorld, files: readonly FileModel[]): Promise<void> {
  const mustSucceed = files.every((one) => one === files[0] && !isInvalid(one, world.view));
  const hasMatched = files.map(() => false);
  const results = await world.runTogether(
    files.map((file, index) => ({
      ...toCommand("deploy", file),
      observe: () => {
        hasMatched[index] ||= findMismatches({ ...file, prunes: false }, world.view).length === 0;
      },
    })),
  );
  const output = results.map(describeRun).join("\n");
  for (const [index, { exitCode, writes }] of results.entries()) {
    const file = files[index] as FileModel;
    note(`race ${exitCode}`);
    expect(isBroken(file) ? [1, 5, 7, 8] : [0, 1, 5, 7, 8], output).toContain(exitCode);
    if (exitCode === 0) expect(hasMatched[index], output).toBe(true);
    if (exitCode === 1) expect(writes, output).toEqual([]);
    if (mustSucceed && !isBroken(file)) expect(exitCode, output).toBe(0);
  }
  const winners = files.filter((_, index) => results[index]?.exitCode === 0);
  // The newer one may find that its file has become invalid, for example because the older one has taken its port.
  const hasFailed = ({ exitCode, stderr }: Result): boolean =>
    (exitCode !== 0 && exitCode !== 5) || stderr.includes("stopped partway");
  if (results.some(hasFailed)) return;
  // One of them wins, and the stack is not left as a mixture.
  const isMatched = winners.some((file) => findMismatches(file, world.view).length === 0);
  expect(isMatched, output).toBe(true);
}

async function runSteps(seed: number, first: FileModel, steps: readonly Step[]): Promise<void> {
  const world = new DeployWorld(seed);
  let last = first;
  await deployAlone(world, first);
  for (const step of steps) {
    if ("file" in step) last = step.file;
    if (step.kind === "race" || step.kind === "interrupt") settled.delete(world);
    if (step.kind === "idle") world.advance(step.seconds * 1000);
    else if (step.kind === "race") await deployTogether(world, [last, step.other ?? last]);
    else if (step.kind !== "interrupt") await deployAlone(world, last);
    else {
      const isKilled: Command["isKilled"] = (_, requests) => requests > step.afterRequests;
      const { exitCode, writes } = await world.run({ ...toCommand("deploy", last), isKilled });
      if (exitCode === undefined && writes.length > 0) note("interrupted partway");
    }
  }
}

test("deployments match their files, or report a failure", async () => {
  const { SWARMKIT_MODEL_SEED = "1", SWARMKIT_MODEL_RUNS = "80" } = process.env;
  const steps = fc.array(aStep, { maxLength: 8, size: "max" });
  await fc.assert(fc.property(fc.nat(), aFile, steps, runSteps), {
    seed: Number(SWARMKIT_MODEL_SEED),
    numRuns: Number(SWARMKIT_MODEL_RUNS),
  });
  const outcomes = ["exit 0", "exit 1", "exit 7", "exit 8", "race 0", "race 5"];
  for (const outcome of [...outcomes, "empty diff", "interrupted partway"]) {
    expect(seen.get(outcome) ?? 0, outcome).toBeGreaterThan(0);
  }
});
