// Releases of a stack against a model: hooks, canaries, pauses, secret updates, pruned images, lost nodes and rollbacks.
// To investigate a failure, set these variables:
//   SWARMKIT_TEST_SEEDS   the sequences, as FIRST+COUNT
//   SWARMKIT_MODEL_RULES  the rules to check, separated by commas
//   SWARMKIT_MODEL_KINDS  the kinds of steps to generate besides releases, separated by commas
//   SWARMKIT_MODEL_STEPS  steps to run instead of generated ones, separated by semicolons
import { expect, test } from "vitest";
import { generateSteps } from "./release-model.ts";
import { type Rule, rules } from "./release-model-oracle.ts";
import { ReleaseWorld } from "./release-model-world.ts";

const { env } = process;
const [from = 0, count = 0] = (env.SWARMKIT_TEST_SEEDS ?? "1+50").split("+").map(Number);
const checked = env.SWARMKIT_MODEL_RULES?.split(",") ?? rules;
const kinds = env.SWARMKIT_MODEL_KINDS?.split(",");
const given = env.SWARMKIT_MODEL_STEPS?.split(/; */);

interface Failure {
  readonly rule: Rule;
  readonly seed: number;
  readonly problem: string;
}

/** Removes steps, then services and then single changes, for as long as the rule is violated in the same way. */
async function shrink(all: readonly string[], { problem, rule, seed }: Failure): Promise<string> {
  const kindOf = (text = "") => text.replace(/[\d.]/g, "");
  let steps = all;
  const attempt = async (fewer: readonly string[]): Promise<void> => {
    if (fewer.join() === steps.join()) return;
    const { violations } = (await new ReleaseWorld(seed).play(fewer, rule)).oracle;
    if (kindOf(violations.get(rule)) === kindOf(problem)) steps = fewer;
  };
  const without = (pattern: string) => steps.map((it) => it.replace(new RegExp(pattern, "g"), ""));
  const { stepCount } = await new ReleaseWorld(seed).play(steps, rule);
  steps = steps.slice(0, stepCount);
  for (let length = 0; length !== steps.length;) {
    length = steps.length;
    for (let index = length - 1; index >= 0; index -= 1) await attempt(steps.toSpliced(index, 1));
    const text = steps.join(" ");
    for (const name of new Set(text.match(/\w+(?=\.)/g)))
      await attempt(without(`(?<=^deploy.*) ${name}\\b\\S*`));
    for (const key of new Set(text.match(/(?<=\.)\w+/g))) await attempt(without(`\\.${key}=\\S*`));
  }
  for (let index = 0; index < steps.length; index += 1) {
    const words = () => [...new Set(steps[index].split(/ +/))];
    for (const word of words()[0] === "deploy" ? words().slice(1) : []) {
      const fewer = words().filter((other) => other !== word);
      await attempt(steps.with(index, fewer.join(" ")));
    }
  }
  const { transcript } = await new ReleaseWorld(seed).play(steps, rule);
  return `seed ${seed}, reduced to: ${steps.join("; ")}\n${transcript.join("\n")}`;
}

test(`${count} random sequences of releases from seed ${from} keep the old version serving`, async () => {
  const exercised = new Set<Rule>();
  const failures: Failure[] = [];
  const stepsOf = (seed: number) => given ?? generateSteps(seed, kinds);
  for (let seed = from; seed < from + (given ? 1 : count); seed += 1) {
    const { oracle } = await new ReleaseWorld(seed).play(stepsOf(seed));
    for (const rule of oracle.exercised) exercised.add(rule);
    for (const [rule, problem] of oracle.violations)
      if (checked.includes(rule)) failures.push({ rule, seed, problem });
  }
  for (const [rule, all] of Map.groupBy(failures, (failure) => failure.rule)) {
    const list = all.map(({ problem, seed }) => `seed ${seed}: ${problem}`).join("\n");
    const reduced = await shrink(stepsOf(all[0].seed), all[0]);
    expect.soft(all.length, `${rule}\n${list}\n${reduced}\n`).toBe(0);
  }
  // A rule that never applies finds nothing.
  if (count >= 40 && !given && !kinds) expect(exercised).toEqual(new Set(rules));
});

// Random sequences reach some of these situations only rarely.
test.each([
  [
    "a failed hook keeps a global service on the nodes that the new version excludes",
    "deploy agent; wait 3; deploy agent.hook=fail agent.avoid=node-1",
  ],
  [
    "a dependent waits for the hook",
    "deploy web worker.needs=web; wait 3; deploy web.hook=slow-fail worker",
  ],
  [
    "a resume does not release a part of a failed deployment",
    "deploy web agent; deploy web.hook=slow agent.hook=fail; resume web",
  ],
  [
    "a new secret does not end a pause",
    "deploy web.replicas=4; wait 3; deploy -d web; pause web; update secret",
  ],
  [
    "the images of the last good deployment survive two failed ones",
    "deploy db web.needs=db; deploy db.image=1 web.hook=fail; wait 8; deploy db.image=2 web; wait 8; prune",
  ],
  [
    "a global service's canary runs on a node that the new version allows",
    "deploy agent; wait 3; deploy agent.canary=1 agent.avoid=node-1; promote",
  ],
  ["a deployment notices a lost node", "deploy db.sticky=1; wait 3; power-off db; deploy"],
  [
    "a lost dependency does not block a failover",
    "deploy db.sticky=1 db.avoid=node-2 web.needs=db web.replicas=1 web.avoid=node-2; wait 3; power-off web; power-on; power-off db",
  ],
])("%s", async (_, steps) => {
  const { oracle, transcript } = await new ReleaseWorld(1).play(steps.split("; "));
  expect([...oracle.violations], transcript.join("\n")).toEqual([]);
});
