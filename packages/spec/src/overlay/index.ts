export { networkHindranceOf, withNetworkHindrance } from "./hindrance.ts";
export {
  type NetworkProblem,
  type NetworkProblems,
  networkProblemsMax,
  networkProblemsOf,
  withNetworkProblems,
} from "./network-problems.ts";
export {
  defaultPort,
  encryptedPort,
  findOptionFault,
  hasVersion4,
  isEncrypted,
  overlayMtu,
  overlayPort,
  version4Option,
} from "./options.ts";
export { type PathFault, pathFaultsOf, withPathFaults } from "./path-faults.ts";
export { type NetworkProgram, neededPrograms, packagesOf } from "./programs.ts";
export { isSticky } from "./sticky.ts";
export { type TakenPorts, takenPortsOf, withTakenPorts } from "./taken-ports.ts";
export { canEncrypt, tunnelKeyOf, withTunnelKey } from "./tunnel-key.ts";
