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
  projectFilesBytesMax,
} from "./records.ts";
export {
  keepsProject,
  listSecretsBeyond,
  readSecretHistories,
  type SecretVersion,
  secretHistoriesName,
  toSecretVersion,
} from "./replaced-secrets.ts";
export {
  canReplaceAtomically,
  deploymentsFeature,
  replaceIds,
  sharesStorage,
  transactionChangesMax,
} from "./transactions.ts";
