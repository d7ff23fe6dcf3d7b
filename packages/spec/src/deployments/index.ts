// What the leader and swarmctl both know about the deployments of stacks.
export { findDownNodes, judgeServices, monitorMs } from "./outcome.ts";
export {
  type DeploymentRecord,
  deploymentLeaseMs,
  findOwnRevision,
  isUnfinished,
  keptNamesMax,
  listStackRevisions,
  noDeployment,
} from "./records.ts";
export {
  canReplaceAtomically,
  deploymentsFeature,
  replaceIds,
  sharesStorage,
  transactionChangesMax,
} from "./transactions.ts";
