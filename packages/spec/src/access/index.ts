// Users, roles and keys.
export { findGrantFault, findNameFault } from "./check-grant.ts";
export {
  combineGrants,
  type Grant,
  type GrantFields,
  noGrantFields,
  type Role,
  readGrant,
  roles,
  rootAuthor,
  toGrantFields,
} from "./grant.ts";
export {
  hiddenText,
  maskAnnotations,
  maskLabels,
  maskServiceSpec,
  maskTaskSpec,
  withoutOptions,
  withoutValues,
} from "./hidden-values.ts";
export {
  bindToKey,
  findRuleFault,
  githubIssuer,
  gitlabIssuer,
  isSameIssuer,
  isSecureUrl,
  loginKinds,
  parseRedirect,
  swarmAudience,
} from "./login-rule.ts";
export {
  exposesBackups,
  formatOffboardCommand,
  newOffboarding,
  type OffboardingRecord,
  offboardingRecords,
} from "./offboarding.ts";
export {
  expiryNoticeMs,
  type GrantHolder,
  type KeyRecord,
  keyRecords,
  type LoginRuleRecord,
  loginRuleRecords,
  noProvenance,
  type Provenance,
  userRecords,
} from "./records.ts";
export { type RetiredRoot, retiredRootRecords, usersServerRole } from "./server-trust.ts";
export { findWebOrigin, webName, webVariables } from "./web-service.ts";
