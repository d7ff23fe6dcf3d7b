// One run of the soak test: sets up the shop, performs operations, and checks the invariants after each.
import { join } from "node:path";
import { describeError, say } from "../../scripts/lib/base/run.ts";
import { Pebble } from "../lib/apps/pebble.ts";
import { untilConverged, untilNone } from "./convergence.ts";
import { FloatingIp } from "./floating-ip.ts";
import { Lab } from "./lab.ts";
import { Ledger } from "./ledger.ts";
import { findLeftovers } from "./leftovers.ts";
import { OpenPage } from "./open-page.ts";
import type { Operation, World } from "./operation.ts";
import { untilWorkers } from "./planned.ts";
import { floatingIp } from "./requests.ts";
import { Samples } from "./samples.ts";
import { deal } from "./schedule.ts";
import { Shop, shopHost } from "./shop.ts";
import { checkWrites, stores } from "./stores.ts";
import { Traffic } from "./traffic.ts";
import { Webhook } from "./webhook.ts";

export interface SoakPlan {
  readonly seed: number;
  readonly minutes: number;
  readonly operations: readonly (readonly [name: string, operation: Operation])[];
  readonly holds: boolean;
}

export async function startWorld(
  output: string,
  cleanUp: (step: () => unknown) => void,
): Promise<World> {
  const lab = await Lab.start(output, cleanUp);
  say(`Control socket: ${lab.control.socketPath}`);
  const page = await OpenPage.start(lab.witness.node, cleanUp);
  const pebble = await Pebble.start(lab.machines, lab.witness.engine.address);
  cleanUp(() => pebble.stop());
  const shop = new Shop(lab, pebble);
  await shop.install();
  const ledger = new Ledger(lab);
  await ledger.install();
  await untilConverged(lab);
  await untilNone(() => shop.readCertificates().then(() => []));
  const words = [
    shopHost,
    pebble.path("root.pem"),
    ...lab.hosts.flatMap(({ engine }) => [floatingIp, engine.address]),
  ];
  const traffic = new Traffic(
    await lab.machines.launcherOutside(),
    words,
    join(output, "failed-requests.log"),
  );
  cleanUp(() => traffic.stop());
  const webhook = new Webhook(lab, pebble.address);
  await webhook.start(cleanUp);
  const floating = new FloatingIp(lab, traffic, cleanUp);
  return { lab, shop, traffic, floating, ledger, page, webhook };
}

/** Returns the number of violations. Throws if the swarm does not recover, because nothing more could be learned. */
export async function soak(world: World, plan: SoakPlan): Promise<number> {
  const { lab, shop, traffic, floating, ledger, page, webhook } = world;
  const samples = new Samples(world);
  const endMs = performance.now() + plan.minutes * 60_000;
  let violations = 0;
  let count = 0;
  const verify = async (...steps: readonly (() => unknown)[]): Promise<void> => {
    for (const step of steps) {
      try {
        await step();
      } catch (error) {
        if (plan.holds) throw error;
        violations += 1;
        say(`VIOLATION: ${describeError(error)}`);
      }
    }
  };
  const writeChecks = [
    ...stores.map((store) => () => checkWrites(world, store)),
    () => ledger.check(),
  ];
  for (const { card, deck, choose } of deal(plan.operations, plan.seed)) {
    if (deck > 1 && performance.now() >= endMs) break;
    const [name, operation] = card;
    const { requestCount, excusedCount } = traffic;
    count += 1;
    say(`${new Date().toISOString().slice(11, 19)} #${count} ${name}`);
    await verify(async () => say(`  ${await operation(world, choose)}`));
    await untilConverged(lab);
    await verify(
      () => traffic.untilSteady(),
      ...writeChecks,
      () => shop.removeOldCopies(),
      () => untilNone(() => findLeftovers(lab)),
      () => page.check(),
      () => samples.take(),
      () => floating.check(),
      () => traffic.check(),
    );
    say(
      `  ${traffic.requestCount - requestCount} requests, ${traffic.excusedCount - excusedCount} excused failures`,
    );
  }
  await verify(
    () => untilWorkers(lab, 1),
    () => webhook.untilHealthy(),
  );
  await traffic.stop();
  await verify(
    ...writeChecks,
    () => traffic.check(),
    () => floating.check(),
    () => webhook.checkOrder(),
    () => samples.check(),
  );
  say(
    `${count} operations, ${traffic.requestCount} requests, ${traffic.excusedCount} excused failures, ${traffic.writes.order.size} orders, ${traffic.writes.file.size} files, ${ledger.writerCount} fenced writers, ${violations} violations`,
  );
  return violations;
}
