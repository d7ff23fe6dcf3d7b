// Fills a manager with many services through the Control API. No node satisfies their constraints, so their tasks stay
// PENDING.
import { say, waitUntil } from "../../lib/base/run.ts";
import type { Control } from "../control.ts";
import { connect, type Managers } from "../managers.ts";

export const services = 10_000;
const replicas = 10;
export const tasks = services * replicas;
const writers = 64;
const fillTimeoutMs = 600_000;

export async function fillStore({ swarm }: Managers, signal: AbortSignal): Promise<void> {
  const control = connect(swarm.manager);
  const start = performance.now();
  try {
    let made = 0;
    const runOne = async (): Promise<void> => {
      while (made < services) {
        signal.throwIfAborted();
        made += 1;
        await createPending(control, `filled-${String(made).padStart(6, "0")}`);
      }
    };
    await Promise.all(Array.from({ length: writers }, runOne));
    const createdMs = performance.now() - start;
    const check = async (): Promise<true | undefined> =>
      (await control.countPending()) === tasks ? true : undefined;
    await waitUntil(check, { what: "all tasks to be PENDING", timeoutMs: fillTimeoutMs, signal });
    const [created, pending] = [createdMs, performance.now() - start].map((ms) =>
      (ms / 1000).toFixed(1),
    );
    say(`${services} services after ${created} s, their tasks PENDING after ${pending} s`);
  } finally {
    control.close();
  }
}

async function createPending(control: Control, name: string): Promise<void> {
  await control.createService({
    annotations: { name },
    task: {
      container: { image: "none" },
      placement: { constraints: ["node.labels.place==nowhere"] },
    },
    replicated: { replicas },
  });
}
