// Explains what is wrong in a swarm and what to do, in the words that the CLI, the UIs and notifications share.

export { excerptsMax, keepCause } from "../text/excerpts.ts";
export { judgeFloatingIp } from "./detect/detect-floating-ip.ts";
export { receiverProblemId } from "./detect/detect-receivers.ts";
export { detectors, type Examined, examine, findProblems, listSubjects } from "./detectors.ts";
export {
  Excerpt,
  excerptWaitMsMax,
  findFailedContainer,
  findQuotedTask,
  toExcerptRequest,
} from "./excerpt.ts";
export { describeProblems, formatMoment } from "./explain-certificates.ts";
export {
  awaitsChoice,
  describeBackupTime,
  explainAwaitedVolume,
  hasLostData,
  listCreatedVolumes,
} from "./explain-data.ts";
export {
  adviseAfter,
  adviseOnHostData,
  describeEnd,
  describeLoop,
  type Failures,
  findFailures,
  isPortTaken,
  shortenPortError,
  suggestSetting,
  suggestStartPeriod,
} from "./explain-failure.ts";
export { adviseOnFeatures, meetsOwnConstraints } from "./explain-features.ts";
export { explainFault, explainSilence } from "./explain-fitness.ts";
export type { PendingCheck } from "./explain-health-check.ts";
export { supportsOverlays } from "./explain-networks.ts";
export { explainNowhere } from "./explain-nowhere.ts";
export { explainFull, explainOverlaps } from "./explain-subnets.ts";
export {
  chooseTask,
  explainTask,
  findExplainingTask,
  type TaskExplanation,
  type TaskFacts,
} from "./explain-task.ts";
export { adviseOnPause, hasUpdateFailed, isPausedByFailure } from "./explain-update.ts";
export { isPending, membershipOf } from "./membership.ts";
export { type AddressCount, findNetworkUse, type NetworkUse } from "./network-members.ts";
export { explainUnmoved } from "./node-problem.ts";
export { findPredecessor, placeOf, type TasksByPlace, wasAlive } from "./predecessor.ts";
export { type Problem, readProblem, toProblem, toProblemList, warning } from "./problem.ts";
export { parseReason, type Reason } from "./reason.ts";
export {
  adviseRefusedStop,
  describeRefusedStop,
  explainRefusedStop,
  explainUnmountedDatabase,
  readUnmountedDatabase,
} from "./refused-stop.ts";
export {
  findHealth,
  type Health,
  hasSurvivor,
  healthOrder,
  type ServiceCounts,
  toCounts,
} from "./service-health.ts";
export {
  isNeeded,
  type SlotCounts,
  type SlotField,
  type SlotState,
  toSlotState,
} from "./slot-state.ts";
export { latestTask, servingTask } from "./slot-task.ts";
export { type SwarmFacts, toSwarmFacts } from "./swarm-facts.ts";
export { describeTakenPort, findPortProblems, findTakenPorts } from "./taken-ports.ts";
export { isActive, nameTask, phaseOf, placeName, type TaskPhase } from "./task-phase.ts";
export { adviseWayBack, chooseWayBack, type Release, type WayBack } from "./way-back.ts";
