// The paths and devices of hosts that administrators lend to stacks. docs/inside/security.md explains the rules.
export type { Device } from "../policies/devices-type.ts";
export {
  type Borrower,
  findLoan,
  findLoanFault,
  findOnlyNode,
  mayBeOn,
  proposeLoan,
} from "./borrowers.ts";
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
  canRedirect,
  everyNode,
  formatLendCommand,
  formatLoan,
  isHostUseKind,
  type Loan,
  type LoanTerms,
  listLoans,
  loansMax,
  namesOneHost,
  parseLoan,
  toLoanClaim,
} from "./loans.ts";
export { givesRoot } from "./root-access.ts";
