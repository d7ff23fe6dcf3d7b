export {
  type HostFault,
  type HostFaultKind,
  hostFailurePrefix,
  hostFaultKinds,
  hostFaultsOf,
  isEngineFault,
  isHostFailure,
  isNetworkFault,
  withHostFaults,
  withoutHostFaults,
} from "./host-faults.ts";
export {
  type Admission,
  isDisabling,
  isNodeInvalid,
  isNodeLost,
  judgeFitness,
  outageMessages,
  takesTasks,
} from "./judge-fitness.ts";
export {
  endedTaskIdsOf,
  parseStopReason,
  type StopReason,
  slowRestartMessage,
  stopReasonOf,
  withStopReport,
} from "./stops.ts";
