// The rules that judge a change, and how their findings reach a client.
export { formatFinding } from "../text/wire-texts.ts";
export { listNewPaths, type NewPath } from "./data/distant-data.ts";
export { findHandovers } from "./data/handovers.ts";
export { adviseProtection, unmarkAdvice } from "./data/lost-anonymous.ts";
export { targetOf } from "./data/mounted-data.ts";
export { listNewPorts, type NewPort } from "./data/new-ports.ts";
export { findOwnFileRisks, listOwnData } from "./data/own-files.ts";
export { describeAnonymousLoss, namePlannedTasks } from "./data/task-rules.ts";
export { listUnusedData, type UnusedData } from "./data/unused-data.ts";
export { isUnprotected, unprotectedRisk } from "./data/volume-rules.ts";
export {
  admissionFeature,
  readFindings,
  readIntent,
  toIntent,
  withFindings,
  withIntent,
} from "./extension-fields.ts";
export {
  type AdmissionFacts,
  type AdmittedChange,
  type AdmittedRpc,
  type FindObstacles,
  findProposedHome,
  type HeldPort,
  type MovedRoute,
  type Obstacle,
  type PathAnswer,
  type Proposal,
  type ProposedVariable,
  toAdmittedChange,
} from "./proposal.ts";
export { explainLostImage, restoresPushedImage } from "./release-rules.ts";
export { type ReviewFinding, reviewChanges, reviewInSteps } from "./review.ts";
export { combineLimits, readRightsLimit, withRightsLimit } from "./rights-limit.ts";
export { adviseAcceptance, adviseConsent, nameRisk } from "./risks.ts";
export { listMovedRoutes } from "./route-ports.ts";
export { findDownProxies } from "./route-rules.ts";
export { admissionRules } from "./rule-table.ts";
export { checkLeaderNeeds, checkServiceSettings } from "./setting-rules.ts";
