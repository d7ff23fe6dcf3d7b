// The soak test: `pnpm soak --seed N [--minutes M] [--only a,b] [--hold]`. See docs/inside/soak.md.
import { mkdirSync, mkdtempSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { buildPrograms } from "../../scripts/build.ts";
import { describeError, say } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor, hostPrograms } from "../../scripts/lib/debian/test-programs.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { hasShopProgramsFor } from "../lib/apps/shop-images.ts";
import { faults } from "./faults.ts";
import { planned } from "./planned.ts";
import { type SoakPlan, soak, startWorld } from "./soak.ts";

const what = "the soak test";
const cleanUpSteps: (() => unknown)[] = [];
const interrupted = Promise.withResolvers<never>();

function readPlan(): SoakPlan {
  const { values } = parseArgs({
    options: {
      seed: { type: "string", default: "" },
      minutes: { type: "string", default: "120" },
      only: { type: "string" },
      hold: { type: "boolean", default: false },
    },
  });
  for (const flag of ["seed", "minutes"] as const) {
    if (!/^\d+$/.test(values[flag])) throw new Error(`--${flag} needs a whole number`);
  }
  const all = new Map(Object.entries({ ...planned, ...faults }));
  const names = [...all.keys()];
  const operations = (values.only?.split(",") ?? names).map((name) => {
    const operation = all.get(name);
    if (operation === undefined)
      throw new Error(`unknown operation "${name}": choose from ${names.join(", ")}`);
    return [name, operation] as const;
  });
  return {
    seed: Number(values.seed),
    minutes: Number(values.minutes),
    operations,
    holds: values.hold,
  };
}

/** Replaces other handlers, because Playwright's would exit before the hosts' disks are unmounted. */
function handleSignals(): void {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process
      .removeAllListeners(signal)
      .on(signal, () => interrupted.reject(new Error("interrupted")));
  }
}

function fail(error: unknown): void {
  say(`error: ${describeError(error)}`);
  process.exitCode = 1;
}

async function main(): Promise<void> {
  const plan = readPlan();
  const isPossible =
    hasNetworkLabFor(what) &&
    hasProgramsFor(what, [
      ...hostPrograms,
      "bindfs",
      "chromium",
      "keepalived",
      "restic",
      "rsync",
    ]) &&
    hasShopProgramsFor(what);
  if (!isPossible) throw new Error(`this machine cannot run ${what}`);
  await buildPrograms();
  mkdirSync(".tmp/soak", { recursive: true });
  const output = mkdtempSync(resolve(`.tmp/soak/seed-${plan.seed}-`));
  say(`Logs and samples: ${output} (process ${process.pid})`);
  try {
    const world = await startWorld(output, (step) => {
      cleanUpSteps.push(step);
      handleSignals();
    });
    if ((await soak(world, plan)) > 0) throw new Error(`seed ${plan.seed} failed`);
    say(`Seed ${plan.seed} passed.`);
  } catch (error) {
    fail(error);
    if (!plan.holds) return;
    say("The swarm keeps running. Press Ctrl-C to remove it.");
    await interrupted.promise;
  }
}

await Promise.race([main(), interrupted.promise]).catch(fail);
while (cleanUpSteps.length > 0) await Promise.resolve().then(cleanUpSteps.pop()).catch(fail);
// An interrupted operation may still be waiting.
process.exit();
