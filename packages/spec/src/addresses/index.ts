export {
  doBlocksOverlap,
  formatAddress,
  isIpAddress,
  parseAddress,
  parseAddressBlock,
} from "../ip-address.ts";
// The names that earlier releases exported.
export {
  chooseIpv6Subnet,
  chooseIpv6Subnet as chooseVersion6Subnet,
  findIpv6,
  findIpv6 as findVersion6,
  ipv6SubnetOf,
  ipv6SubnetOf as version6SubnetOf,
  isIpv6,
  isIpv6 as isVersion6,
  toIpv4,
  toIpv4 as toVersion4,
  toIpv6,
  toIpv6 as toVersion6,
} from "../ipv6.ts";
export { lanNetworksFeature, supportsLanNetworks } from "../policies/mixed-managers.ts";
export { hasLanDriver, hasSwarmAddresses, isLanNetwork } from "./lan-networks.ts";
