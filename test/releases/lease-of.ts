import { DeploymentLease } from "../../packages/swarmctl/src/stack/apply/deployment-lease.ts";

/** The lease of a deployment that takes no time. */
export function leaseOf(client, stack, intent) {
  const pause = (_, signal) => new Promise((resolve) => signal.addEventListener("abort", resolve));
  const context = { client, now: () => 0, pause, signal: new AbortController().signal };
  return new DeploymentLease(context, {
    stack,
    intent,
    cause: "deploy",
    startedMs: 0,
    pending: [],
  });
}
