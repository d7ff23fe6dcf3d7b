// Adds a one-off task to the small swarm. The task completes when the client attaches to it.
import type { Handlers } from "./fake-client.ts";
import { frame, smallSwarm } from "./small-swarm.ts";

export function smallOneOffs(): Handlers {
  const job = { serviceId: "one-off" };
  let state: "STARTING" | "COMPLETE" = "STARTING";
  return {
    ...smallSwarm,
    RunOneOff: () => job,
    DebugTask: () => job,
    RenewOneOff: () => job,
    EndOneOff: () => job,
    ListTasks: (request) =>
      request.filters?.serviceIds.includes(job.serviceId)
        ? { tasks: [{ id: "t1", desiredState: "COMPLETE", status: { state } }] }
        : (smallSwarm.ListTasks?.(request) ?? {}),
    callEngine: () => {
      state = "COMPLETE";
      return { status: 101, body: frame("uid=0(root)\n") };
    },
  };
}
