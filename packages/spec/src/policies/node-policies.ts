// The policies of a node. They apply to one drain: the leader removes them when the node becomes active or paused again.
import { definePolicy, type Policy } from "./policy.ts";
import { booleanType, durationType } from "./types.ts";

export const drainDeadlinePolicy: Policy<number> = definePolicy({
  name: "drain-deadline",
  flag: "deadline",
  title: "Drain Deadline",
  summary: "stop the remaining tasks this long after the drain began (default 10m)",
  type: durationType,
  default: 10 * 60_000,
});

export const moveVolumesPolicy: Policy<boolean> = definePolicy({
  name: "drain-move-volumes",
  flag: "moveVolumes",
  title: "Drain Moves Volumes",
  summary: "move local volumes together with their tasks",
  type: booleanType,
  default: false,
  leaderFeature: "stateful",
});

export const nodePolicies: readonly Policy[] = [drainDeadlinePolicy, moveVolumesPolicy];
