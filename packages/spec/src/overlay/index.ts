export { addressPoolPolicy, subnetSizePolicy } from "../policies/address-pool-policies.ts";
export {
  type AddressPools,
  addressPoolsOf,
  type DefaultPools,
  exhaustedPoolsReason,
  findFreeSubnet,
  findPoolFault,
  findPoolOverlap,
  type HostNetwork,
  hasAddressPools,
  toDefaultPools,
} from "./address-pools.ts";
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
  isBehindNat,
  knownAddressesOf,
  privateAddressOf,
  withNodeAddresses,
} from "./node-addresses.ts";
// The name that earlier releases exported.
export {
  defaultPort,
  encryptedPort,
  hasVersion4,
  ipv4Option,
  isEncrypted,
  mtuOnPath,
  mtuProbePort,
  overlayMtu,
  overlayPort,
  tunnelPort,
  vxlanBytes,
  wireGuardBytes,
  withEncryption,
} from "./options.ts";
export { type PathFault, pathFaultsOf, withPathFaults } from "./path-faults.ts";
export { type NetworkProgram, neededPrograms, packagesOf } from "./programs.ts";
export { findPublicPath, type PublicPath } from "./public-paths.ts";
export { isSticky } from "./sticky.ts";
export { encryptsNetworks, findEncryptionNeed } from "./swarm-encryption.ts";
export { type Listener, type TakenPorts, takenPortsOf, withTakenPorts } from "./taken-ports.ts";
export { tunnelAddressOf, tunnelSubnet } from "./tunnel-address.ts";
export { canEncrypt, tunnelKeyOf, withTunnelKey } from "./tunnel-key.ts";
export { networkHindranceOf, withNetworkHindrance } from "./unsupported-reason.ts";
