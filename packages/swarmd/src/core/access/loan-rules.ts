// A deployer reaches a host's paths and devices only through the loans of its stack.
import type { Mount } from "@swarmkit/proto/types";
import {
  type Borrower,
  type Device,
  findLoanFault,
  type HostUse,
  toDeviceUse,
  toMountUse,
} from "@swarmkit/spec/loans";
import { type FieldRule, type Place, problem } from "./field-rules.ts";

/** A field of a service's or a task's spec. A loan depends on where the whole spec can run. */
export interface BorrowerPlace extends Place {
  readonly borrower: Omit<Borrower, "stack">;
}

export const checkBind: FieldRule<Mount, BorrowerPlace> = (mount, place) =>
  checkUse(toMountUse(mount), place);

export const checkDevices: FieldRule<readonly Device[], BorrowerPlace> = (devices, place) =>
  devices.flatMap((device) => checkUse(toDeviceUse(device), place));

const checkUse: FieldRule<HostUse, BorrowerPlace> = (use, place) => {
  const { borrower, stack, view } = place;
  const fault = findLoanFault(view, { ...borrower, stack }, use);
  return fault === undefined ? [] : problem(place, fault);
};
