export {
  type NetworkProblem,
  type NetworkProblems,
  networkProblemOf,
  networkProblemsMax,
  networkProblemsOf,
  portLimitProblem,
  withNetworkProblems,
} from "./network-problems.ts";
export {
  advertisedAddressOf,
  chosenDataPathOf,
  dataPathAddressOf,
  hostSubnetsOf,
  withNodeAddresses,
} from "./node-addresses.ts";
export {
  defaultPort,
  encryptedPort,
  findOptionFault,
  hasVersion4,
  isEncrypted,
  mtuOnPath,
  overlayMtu,
  overlayPort,
  tunnelPort,
  type Underlay,
  version4Option,
  vxlanBytes,
} from "./options.ts";
export { type PathFault, pathFaultsOf, withPathFaults } from "./path-faults.ts";
export { type NetworkProgram, neededPrograms, packagesOf } from "./programs.ts";
export { isSticky } from "./sticky.ts";
export { type TakenPorts, takenPortsOf, withTakenPorts } from "./taken-ports.ts";
export { canEncrypt, tunnelKeyOf, withTunnelKey } from "./tunnel-key.ts";
export { networkHindranceOf, withNetworkHindrance } from "./unsupported-reason.ts";
