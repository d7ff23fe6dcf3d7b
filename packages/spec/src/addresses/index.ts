export {
  doBlocksOverlap,
  formatAddress,
  isIpAddress,
  parseAddress,
  parseAddressBlock,
} from "../ip-address.ts";
// The names that earlier releases exported.
export { chooseIpv6Subnet, findIpv6, ipv6SubnetOf, isIpv6, toIpv4, toIpv6 } from "../ipv6.ts";
export { supportsLanNetworks } from "../policies/mixed-managers.ts";
export { hasLanDriver, hasSwarmAddresses, isLanNetwork } from "./lan-networks.ts";
