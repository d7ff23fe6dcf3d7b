// The rules that judge a change, and how their findings reach a client.
export { formatFinding } from "../text/wire-texts.ts";
export { listNewPaths, type NewPath } from "./distant-data.ts";
export {
  admissionFeature,
  readFindings,
  readIntent,
  toIntent,
  withFindings,
  withIntent,
} from "./extension-fields.ts";
export { findHandovers } from "./handovers.ts";
export { adviseProtection, unmarkAdvice } from "./lost-anonymous.ts";
export { targetOf } from "./mounted-data.ts";
export { listNewPorts, type NewPort } from "./new-ports.ts";
export { findOwnFileRisks, listOwnData } from "./own-files.ts";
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
export { describeAnonymousLoss, namePlannedTasks } from "./task-rules.ts";
export { listUnusedData, type UnusedData } from "./unused-data.ts";
export { isUnprotected, unprotectedRisk } from "./volume-rules.ts";
