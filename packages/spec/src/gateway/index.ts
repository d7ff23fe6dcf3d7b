// The gateway: HTTPS by host name.
export { parseAddressRange } from "../policies/address-ranges.ts";
export { supportsExtendedRoutes } from "../policies/mixed-managers.ts";
export type { ResponseHeader } from "../policies/route-values.ts";
export {
  formatRoute,
  isExtendedRoute,
  isRestrictedRoute,
  isWildcardHost,
  listExtendedOptions,
  listRouteOptions,
  parseHostName,
  parseListedRoute,
  parseRoute,
  parseRouteHost,
  type Route,
  routeKey,
  wildcardOf,
} from "../policies/routes-type.ts";
export { routesPolicy } from "../policies/service-policies.ts";
export { findAuthenticatorFault } from "./authenticators.ts";
export {
  type GatewayPorts,
  gatewayDirectory,
  gatewayIpv6Name,
  gatewayLabels,
  gatewayName,
  gatewayPortsOf,
  gatewayTargetPorts,
  gatewayUserId,
  isGateway,
  isGatewayTask,
  responderPort,
} from "./gateway-service.ts";
export { isIsolated, isolationFeature, supportsIsolation, withIsolation } from "./isolation.ts";
export {
  defaultClientConnectionsMax,
  defaultReadTimeoutMs,
  readClientConnectionsMax,
  readSiteSettings,
  upgradeArguments,
  withSiteSettings,
} from "./proxy-settings.ts";
export {
  type AcmeRecord,
  acmeKey,
  acmeRecords,
  type CertificateRecord,
  certificateKey,
  certificateRecords,
  noAcme,
  noCertificate,
  renewalTime,
} from "./records.ts";
export { routesOf, withGatewayNetwork } from "./routes.ts";
