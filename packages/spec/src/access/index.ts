// Users, roles and keys.
export {
  type Grant,
  type GrantFields,
  type Role,
  readGrant,
  roles,
  toGrantFields,
} from "./grant.ts";
export {
  type GrantHolder,
  type KeyRecord,
  keyRecords,
  type LoginRuleRecord,
  loginRuleRecords,
  type UserRecord,
  userRecords,
} from "./records.ts";
