// The gateway: HTTPS by host name.
export {
  formatRoute,
  parseHostName,
  parseRoute,
  type Route,
  routeKey,
} from "../policies/routes-type.ts";
export { routesPolicy } from "../policies/service-policies.ts";
export {
  type GatewayPorts,
  gatewayDirectory,
  gatewayLabels,
  gatewayName,
  gatewayPortsOf,
  gatewayTargetPorts,
  gatewayUserId,
  isGateway,
  isGatewayTask,
} from "./gateway-service.ts";
export { isIsolated, isolationFeature, supportsIsolation, withIsolation } from "./isolation.ts";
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
