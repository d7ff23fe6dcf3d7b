// Users, roles and keys.
export { findGrantFault, findNameFault } from "./check-grant.ts";
export {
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
  bindToKey,
  findRuleFault,
  githubIssuer,
  gitlabIssuer,
  isSecureUrl,
  loginKinds,
  swarmAudience,
} from "./login-rule.ts";
export {
  type GrantHolder,
  type KeyRecord,
  keyRecords,
  type LoginRuleRecord,
  loginRuleRecords,
  userRecords,
} from "./records.ts";
export { type RetiredRoot, retiredRootRecords, usersServerRole } from "./server-trust.ts";
export { findWebOrigin, webName, webVariables } from "./web-service.ts";
