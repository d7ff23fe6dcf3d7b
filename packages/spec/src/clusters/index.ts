// Clustered applications, and the identity of a replica. The swarm's own `Cluster` object is unrelated.

export { clusterPolicy, keepIdentityPolicy } from "../policies/member-policies.ts";
export {
  findHostname,
  findIdentity,
  findIdentityKey,
  hashData,
  hasOwnData,
  type Identity,
  identityRecords,
  keepsIdentity,
  newIdentity,
  toMemberName,
} from "./identity.ts";
export { clusterOf, findMemberServices, isClusterMember, listClusters } from "./members.ts";
export {
  adviseOnLostMember,
  breaksMajority,
  drainedFrom,
  explainStranded,
  listMembers,
  listStranded,
  type Member,
  noFreeHost,
} from "./places.ts";
