export {
  type HostFault,
  type HostFaultKind,
  hostFailurePrefix,
  hostFaultKinds,
  hostFaultsOf,
  isEngineFault,
  isHostFailure,
  withHostFaults,
} from "./host-faults.ts";
