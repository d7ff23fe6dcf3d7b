// The paths and devices of hosts that administrators lend to stacks. docs/inside/security.md explains the rules.
export type { Device } from "../policies/devices-type.ts";
export {
  type Borrower,
  findLoan,
  findLoanFault,
  findOnlyNode,
  proposeLoan,
} from "./borrowers.ts";
export { followPath, type Route } from "./follow-path.ts";
export {
  type HostUse,
  hostUseKinds,
  listHostPaths,
  listHostUses,
  toDeviceUse,
  toMountUse,
} from "./host-uses.ts";
export {
  admitsLinks,
  everyNode,
  findLentNode,
  formatLendCommand,
  formatLoan,
  isHostUseKind,
  type Loan,
  type LoanTerms,
  listLoans,
  loansMax,
  mayBeOn,
  namesOneHost,
  parseLoan,
  readConstraints,
  readLoan,
  toLoanClaim,
} from "./loans.ts";
export { findObstacle } from "./nesting.ts";
export { givesRoot } from "./root-access.ts";
